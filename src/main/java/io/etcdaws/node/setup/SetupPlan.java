package io.etcdaws.node.setup;

import io.etcdaws.node.Machine.Access;
import io.etcdaws.node.rules.setup.EtcdRestartKind;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.SystemdUnits;
import io.etcdaws.node.rules.setup.TlsMode;
import io.etcdaws.platform.cli.CommandReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What {@code setup} will do to this machine. */
public record SetupPlan(
        SetupOptions options,
        TlsMode tls,
        Software software,
        FileChanges changes,
        Optional<DataVolume.Mount> mount,
        SystemdUnits units,
        EtcdRestartKind restart) {
    /** The programs to install. */
    public record Software(boolean installsAgent, ProxySetup.Plan proxy, Optional<EtcdRelease> etcd) {}

    /**
     * The files to write, to copy and to remove.
     *
     * @param clock the files for the time service; each one's service restarts if it changes
     * @param stored the options for {@code --again}
     * @param files the settings and the units
     * @param copies the originals of the {@link KeyCopies}
     * @param unusedCopies the originals of the copies that the new settings do not name
     * @param setAside what the first release has left
     */
    public record FileChanges(
            List<ClockFile> clock,
            File stored,
            List<File> files,
            List<String> copies,
            List<String> unusedCopies,
            List<String> setAside) {}

    /** A file as it should be, whether it is different now, and in which settings. */
    public record File(String path, String content, Access access, boolean differs, List<String> settings) {
        /** Compares the content with the file on the machine. */
        static File of(SetupHost host, String path, String content, Access access) throws IOException {
            return new File(
                    path,
                    content,
                    access,
                    !host.machine().read(path).equals(Optional.of(content)),
                    new InstalledSettings(host).changesIn(path, content));
        }

        List<String> lines() {
            return differs
                    ? Stream.concat(Stream.of("write " + path), settings.stream())
                            .toList()
                    : List.of();
        }
    }

    record ClockFile(File file, String service) {}

    /** Without the content of files, which may have a password. */
    private record Shown(
            boolean installAgent,
            boolean installHaproxy,
            DataVolume.@Nullable Mount mount,
            @Nullable String installEtcd,
            TlsMode tls,
            List<String> write,
            List<String> settings,
            List<String> setAside,
            List<String> enable,
            List<String> disable,
            boolean start,
            EtcdRestartKind restartEtcd,
            @Nullable String signal) {}

    Optional<EtcdRelease> newRelease() {
        return software.etcd().filter(it -> it.newEtcd().isPresent());
    }

    public CommandReport describe(SetupHost host) {
        List<File> written = Stream.of(
                        changes.clock().stream().map(ClockFile::file),
                        Stream.of(changes.stored()),
                        changes.files().stream())
                .flatMap(part -> part.filter(File::differs))
                .toList();
        List<String> steps = new ArrayList<>();
        if (software.installsAgent()) {
            steps.add("install the Session Manager agent");
        }
        if (software.proxy().installs()) {
            steps.add("install the HAProxy of this distribution");
        }
        new SetupStepBuilder(host, this).changes().forEach(change -> steps.addAll(change.lines()));
        if (restart == EtcdRestartKind.NONE) {
            steps.add("not restart etcd");
        }
        return CommandReport.of(
                steps.stream().map(step -> "would " + step).toList(),
                new Shown(
                        software.installsAgent(),
                        software.proxy().installs(),
                        mount.orElse(null),
                        newRelease().map(EtcdRelease::source).orElse(null),
                        tls,
                        written.stream().map(File::path).toList(),
                        written.stream()
                                .flatMap(file -> file.settings().stream())
                                .toList(),
                        changes.setAside(),
                        units.enabled(),
                        Stream.concat(units.disabled().stream(), software.proxy().replaced().stream())
                                .toList(),
                        options.starts(),
                        restart,
                        options.signal().orElse(null)));
    }
}
