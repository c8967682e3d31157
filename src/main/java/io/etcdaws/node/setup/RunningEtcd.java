package io.etcdaws.node.setup;

import com.google.gson.JsonParseException;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.rules.setup.EtcdRestartKind;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SystemdUnits;
import io.etcdaws.node.rules.setup.TlsMode;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.Json;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Looks at the process of etcd, which is 0 if there is none. Changes nothing. */
public record RunningEtcd(SetupHost host, long process) {
    private static final String DATABASE = "/member/snap/db";

    static RunningEtcd on(SetupHost host) throws IOException {
        return new RunningEtcd(host, host.systemd().etcdProcess());
    }

    /** etcd's user chooses what the process runs, so that is only compared, and never copied or run. */
    public boolean runs(Path program) throws IOException {
        try {
            return Files.mismatch(host.path("/proc/" + process + "/exe"), program) < 0;
        } catch (NoSuchFileException | AccessDeniedException _) {
            return false;
        }
    }

    /** Where root has installed the program that runs. */
    Optional<String> origin() throws IOException {
        for (String file : List.of(installedPath(host), NodePaths.PREVIOUS_ETCD)) {
            if (runs(host.path(file))
                    && EtcdUserPermissions.of(host.machine()).accessTo(file).isEmpty()) {
                return Optional.of(file);
            }
        }
        return Optional.empty();
    }

    /** The page {@code /version}. */
    record Versions(@Nullable String etcdserver, @Nullable String etcdcluster) {}

    /** Empty if etcd does not tell. */
    static Optional<EtcdVersion> version(SetupHost host, TlsMode tls, Function<Versions, @Nullable String> field) {
        try {
            return Optional.ofNullable(field.apply(Json.read(host.cloud().etcdVersions(tls), Versions.class)))
                    .flatMap(RunningEtcd::minorVersionIn);
        } catch (IOException | JsonParseException _) {
            return Optional.empty();
        }
    }

    /** The real path of the data directory that the process has open. */
    public Optional<String> dataDirectory() {
        return openDatabase().map(file -> file.substring(0, file.length() - DATABASE.length()));
    }

    private Optional<String> openDatabase() {
        try (DirectoryStream<Path> open = Files.newDirectoryStream(host.path("/proc/" + process + "/fd"))) {
            for (Path descriptor : open) {
                Optional<String> database = targetOf(descriptor).filter(file -> file.endsWith(DATABASE));
                if (database.isPresent()) {
                    return database;
                }
            }
            return Optional.empty();
        } catch (IOException | DirectoryIteratorException _) {
            return Optional.empty(); // etcd does not run.
        }
    }

    private static Optional<String> targetOf(Path descriptor) {
        try {
            return Optional.of(Files.readSymbolicLink(descriptor).toString());
        } catch (IOException _) {
            return Optional.empty(); // etcd has just closed it.
        }
    }

    /** Where etcd is installed, or will be: the release, or else the package of the distribution. */
    public static String installedPath(SetupHost host) {
        return !Files.exists(host.path(NodePaths.ETCD)) && Files.exists(host.path(NodePaths.PACKAGED_ETCD))
                ? NodePaths.PACKAGED_ETCD
                : NodePaths.ETCD;
    }

    EtcdRestartKind planRestart(Optional<Path> newEtcd, boolean settingsChange, TlsMode tls, String data)
            throws IOException, CommandFailedException {
        if (process == 0) {
            // The snapshot and the rollback both require a running etcd.
            if (newEtcd.isPresent() && new EtcdDataSearch(host).hasMember(data)) {
                throw SetupHost.failure(
                        ProblemText.unchanged("etcd does not run on this node"),
                        Fix.of("start it before you upgrade it", ExternalCommand.START_ETCD.here())
                                .then("if it must stay stopped, leave out --restart-etcd"));
            }
            return EtcdRestartKind.of(Optional.empty());
        }
        Path next = newEtcd.orElse(host.path(installedPath(host)));
        Optional<Instant> written = settingsChange
                ? Optional.empty()
                : Optional.of(Files.getLastModifiedTime(host.path(NodePaths.ETCD_SETTINGS))
                        .toInstant());
        EtcdRestartKind restart = EtcdRestartKind.of(Optional.of(
                new EtcdRestartKind.Running(runs(next), host.systemd().started(SystemdUnits.ETCD), written)));
        if (restart == EtcdRestartKind.FOR_VERSION) {
            if (newEtcd.isEmpty()) {
                EtcdUserPermissions.of(host.machine()).requireNoAccess(installedPath(host));
            }
            // The private directory may not allow programs to run. The check is repeated when the program is installed.
            if (newEtcd.isEmpty() || run(next).succeeded()) {
                requireNotTooOld(next, tls);
            } else {
                host.say("cannot run the new etcd in " + host.work()
                        + ", so its version is only checked when it is installed, before etcd stops");
            }
        }
        return restart;
    }

    /** Refuses a program that could not take the place of this process. Only warns if etcd does not tell the cluster's version. */
    void requireNotTooOld(Path next, TlsMode tls) throws IOException, CommandFailedException {
        ProgramRunner.Result printed = run(next);
        Optional<EtcdVersion> version = EtcdVersion.printedIn(printed.output()).map(EtcdVersion::parse);
        if (version.isEmpty()) {
            throw SetupHost.failure(
                    ProblemText.unchanged(next + " does not tell its version (exit code " + printed.exitCode() + ")"),
                    Fix.of(
                            "use another release of etcd. To install this one without a restart, leave out --restart-etcd"));
        }
        Optional<EtcdVersion> cluster = version(host, tls, Versions::etcdcluster);
        if (cluster.isEmpty()) {
            host.say("warning: etcd does not tell the version of its cluster, so it is unknown whether etcd "
                    + version.get() + " can run there");
            return;
        }
        SetupHost.refuse(EtcdRestartKind.whyTooOld(version.get(), cluster.get()));
    }

    /** etcd 3.4 needs the variable on arm64, even to print its version. */
    private ProgramRunner.Result run(Path etcd) throws IOException {
        return host.programs().run(List.of(etcd.toString(), "--version"), Map.of("ETCD_UNSUPPORTED_ARCH", "arm64"));
    }

    private static Optional<EtcdVersion> minorVersionIn(String text) {
        return Pattern.compile("^(\\d+\\.\\d+)")
                .matcher(text)
                .results()
                .findFirst()
                .map((MatchResult found) -> EtcdVersion.parse(found.group(1)));
    }
}
