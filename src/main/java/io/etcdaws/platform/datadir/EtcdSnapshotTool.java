package io.etcdaws.platform.datadir;

import com.google.gson.JsonParser;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.files.LocalResourceException;
import io.etcdaws.platform.os.ChildProcess;
import io.etcdaws.platform.os.ProgramLocator;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The program of etcd's release that reads and restores snapshots: {@code etcdutl}, or else {@code etcdctl} before etcd 3.6. */
public record EtcdSnapshotTool(Path program, Runner runner) {
    public static final String HOW_TO_GET =
            "Put etcd and its tools from https://github.com/etcd-io/etcd/releases on the PATH, in the version of the cluster";

    /** The tool's own verdict about the pages of a database. */
    private static final String FINDS_DAMAGE = "integrity check failed";

    /** Runs a command line to its end. */
    public interface Runner {
        ChildProcess.Ended run(List<String> command) throws IOException;
    }

    /** Finds the tool only when it is needed. */
    public interface Finder {
        EtcdSnapshotTool find() throws CommandFailedException;
    }

    EtcdSnapshotTool(Path program, Duration limit) {
        this(
                program,
                command -> ChildProcess.start(process(command))
                        .guarded()
                        .await(limit, "Check the disk and the memory of this node, or use another node"));
    }

    /** The limit is enough for a large database on a slow disk. */
    public EtcdSnapshotTool(Path program) {
        this(program, Duration.ofHours(1));
    }

    /** The identity of a restored member. The token is that of its cluster. */
    public record NewMember(String name, String peerUrl, String token) {}

    /** Fails unless the program can restore a snapshot. An etcdctl that does not tell its version is tried. */
    public static EtcdSnapshotTool find() throws CommandFailedException {
        Optional<Problem> problem = findProblem().filter(it -> !it.equals(MissingEtcdutlAdvice.UNKNOWN_ETCDCTL));
        if (problem.isPresent()) {
            throw new CommandFailedException(ExitCode.CONFIGURATION, problem.get());
        }
        return new EtcdSnapshotTool(ProgramLocator.find("etcdutl")
                .or(() -> ProgramLocator.find("etcdctl"))
                .orElseThrow());
    }

    /** Why this machine cannot restore a snapshot, or may be unable to. */
    public static Optional<Problem> findProblem() {
        if (ProgramLocator.find("etcdutl").isPresent()) {
            return Optional.empty();
        }
        return ProgramLocator.find("etcdctl")
                .map(etcdctl -> MissingEtcdutlAdvice.missingBeside(versionOf(etcdctl)))
                .orElse(Optional.of(MissingEtcdutlAdvice.NO_TOOL));
    }

    private static Optional<String> versionOf(Path etcdctl) {
        try {
            return EtcdVersion.printedIn(new EtcdSnapshotTool(etcdctl, Duration.ofSeconds(30)).run(List.of("version")));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /**
     * The revision of a database that no etcd uses. Also checks its structure.
     *
     * @throws DamagedSnapshotException only with evidence from the database. After any other failure, the check could not run
     */
    public long revision(String name, Path database) throws IOException {
        String said;
        try {
            said = run(List.of("snapshot", "status", database.toAbsolutePath().toString(), "--write-out=json"));
        } catch (EtcdProgramException | LocalResourceException e) {
            // The tool crashes on most damage, but it can also crash on a good database.
            String reason = e instanceof EtcdProgramException failed ? failed.reason() : String.valueOf(e.getMessage());
            if (reason.contains(FINDS_DAMAGE) || hasInvalidPage(database)) {
                throw new DamagedSnapshotException(name, "its database does not pass the check (" + reason + ")");
            }
            throw e;
        }
        long lastChange = JsonParser.parseString(said.substring(said.lastIndexOf("{\"hash\"")))
                .getAsJsonObject()
                .get("revision")
                .getAsLong();
        // The tool does not count a last change that a compaction has removed.
        try (DatabaseFile file = new DatabaseFile(database)) {
            return Math.max(lastChange, file.compacted());
        }
    }

    private static boolean hasInvalidPage(Path database) throws IOException {
        try (DatabaseFile file = new DatabaseFile(database)) {
            file.bytesInUse("key", (_, _) -> true);
            return false;
        } catch (DamagedSnapshotException _) {
            return true;
        }
    }

    /**
     * Restores a snapshot as a cluster of one member.
     *
     * @param target the data directory, which must not exist
     * @param revisionsAhead by how much the revision is raised
     */
    public void restore(Path snapshot, Path target, NewMember member, long revisionsAhead) throws IOException {
        List<String> command = command(snapshot, target, member, "");
        if (raisesRevisions()) {
            command.addAll(List.of("--bump-revision=" + revisionsAhead, "--mark-compacted"));
        }
        run(command);
    }

    /** Whether clients that watch, such as Kubernetes, notice after a restore that their data is old, and read it again. */
    public boolean raisesRevisions() throws IOException {
        return run(List.of("snapshot", "restore", "--help")).contains("--bump-revision");
    }

    /** Restores a snapshot for inspection, without changing its revisions. */
    public void restoreToCompare(Path snapshot, Path target, NewMember member) throws IOException {
        run(command(snapshot, target, member, ""));
    }

    /** Restores a snapshot as one of two members. Nothing can listen on the port of the other. */
    public void restoreWithoutQuorum(Path snapshot, Path target) throws IOException {
        run(command(
                snapshot,
                target,
                new NewMember("scratch", "http://127.0.0.1:2380", "scratch"),
                ",absent=http://127.0.0.1:0"));
    }

    /** Frees the unused space in the database of a data directory that no etcd uses. */
    public void defragment(Path dataDirectory) throws IOException {
        run(List.of("defrag", "--data-dir=" + dataDirectory.toAbsolutePath()));
    }

    /** The checksum of each snapshot was verified when it was fetched. */
    private static List<String> command(Path snapshot, Path target, NewMember member, String otherMembers) {
        return new ArrayList<>(List.of(
                "snapshot",
                "restore",
                snapshot.toAbsolutePath().toString(),
                "--data-dir=" + target.toAbsolutePath(),
                "--name=" + member.name(),
                "--initial-cluster=" + member.name() + "=" + member.peerUrl() + otherMembers,
                "--initial-advertise-peer-urls=" + member.peerUrl(),
                "--initial-cluster-token=" + member.token(),
                "--skip-hash-check"));
    }

    private String run(List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(program.toString()));
        command.addAll(arguments);
        ChildProcess.Ended ended = runner.run(command);
        String said = ended.output().strip();
        if (ended.exitCode() == 0) {
            return said;
        }
        throw EtcdProgramException.of(program + " failed", ended.exitCode(), said);
    }

    /** A program of etcd's release. It must not read the settings of the member on this node. */
    public static ProcessBuilder process(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        // etcd 3.4 needs it on arm64, and only its unit may have it. On a supported machine it has no effect.
        String architecture = builder.environment().getOrDefault("ETCD_UNSUPPORTED_ARCH", "arm64");
        builder.environment().keySet().removeIf(name -> name.startsWith("ETCD"));
        builder.environment().put("ETCDCTL_API", "3");
        builder.environment().put("ETCD_UNSUPPORTED_ARCH", architecture);
        return builder;
    }
}
