package io.etcdaws.membership.local;

import io.etcdaws.model.etcd.LocalEtcdEvidence.End;
import io.etcdaws.model.etcd.LocalEtcdEvidence.Unit;
import io.etcdaws.platform.os.SystemdQuery;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What systemd reports about etcd's unit.
 *
 * @param shown the output of {@code systemctl show}
 * @param logged systemd's recent messages about the unit. The unit itself forgets how etcd has ended as soon as the next start begins
 */
record EtcdUnitStatus(String shown, String logged) {
    private static final Pattern END = Pattern.compile(
            "Main process exited, code=(\\w+), status=(\\S+)(\\n.*result 'oom-kill')?|: (?:Deactivated successfully|Succeeded)\\.");

    /** Returns empty if systemd does not run, or if its etcd does not read this peers file. */
    static Optional<EtcdUnitStatus> read(Path peersFile) {
        String properties =
                "ExecStart,Environment,EnvironmentFiles,ActiveState,SubState,Result,ExecMainCode,ExecMainStatus,MemoryMax,MemoryLimit";
        String[] journal = {
            "journalctl", "--unit=etcd", "--identifier=systemd", "--boot", "--since=-10min", "--output=cat", "--quiet"
        };
        return SystemdQuery.answer(SystemdQuery.LIMIT, "systemctl", "show", "--property=" + properties, "etcd.service")
                .filter(shown -> EtcdUnit.among(shown, peersFile).isPresent())
                .map(shown -> new EtcdUnitStatus(
                        shown, SystemdQuery.answer(SystemdQuery.LIMIT, journal).orElse("")));
    }

    Unit unit() {
        OptionalLong limit = Stream.of("MemoryMax", "MemoryLimit")
                .map(this::valueOf)
                .filter(value -> value.matches("\\d{1,18}"))
                .mapToLong(Long::parseLong)
                .min();
        return new Unit(valueOf("ActiveState"), valueOf("SubState"), limit);
    }

    Optional<End> lastEnd() {
        List<End> ends =
                END.matcher(logged).results().map(EtcdUnitStatus::endOf).toList();
        if (ends.isEmpty()) {
            return shownEnd();
        }
        End last = ends.getLast();
        int times = 1;
        while (last.kind() != End.Kind.CLEAN
                && times < ends.size()
                && ends.get(ends.size() - 1 - times).equals(last)) {
            times++;
        }
        return Optional.of(new End(last.kind(), last.status(), times));
    }

    private static End endOf(MatchResult message) {
        return message.group(1) == null
                ? new End(End.Kind.CLEAN, "", 1)
                : failure(message.group(1).equals("exited"), message.group(2), message.group(3) != null);
    }

    /** The code is 0 until the process has ended, 1 for an exit, and higher for a signal. */
    private Optional<End> shownEnd() {
        String code = valueOf("ExecMainCode");
        String result = valueOf("Result");
        if (!code.matches("[1-9]")) {
            return Optional.empty();
        }
        return Optional.of(
                result.equals("success")
                        ? new End(End.Kind.CLEAN, "", 1)
                        : failure(code.equals("1"), valueOf("ExecMainStatus"), result.equals("oom-kill")));
    }

    private static End failure(boolean hasExited, String status, boolean isOutOfMemory) {
        if (hasExited) {
            return new End(End.Kind.EXIT_CODE, status, 1);
        }
        if (!status.matches("9(/KILL)?")) {
            return new End(End.Kind.SIGNAL, status, 1);
        }
        return new End(isOutOfMemory ? End.Kind.OUT_OF_MEMORY : End.Kind.KILLED, status, 1);
    }

    private String valueOf(String property) {
        return String.join("", EtcdUnit.valuesOf(property, shown));
    }
}
