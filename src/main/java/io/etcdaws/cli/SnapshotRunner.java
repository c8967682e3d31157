package io.etcdaws.cli;

import io.etcdaws.cli.CommandLineParser.ManageSnapshots;
import io.etcdaws.cli.Invocation.OutputFormat;
import io.etcdaws.etcd.CredentialsException;
import io.etcdaws.etcd.MemberSnapshot;
import io.etcdaws.membership.Observation;
import io.etcdaws.membership.SnapshotId;
import io.etcdaws.membership.Upgrade;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.reconcile.ExitCode;
import io.etcdaws.snapshot.Drill;
import io.etcdaws.snapshot.Snapshot;
import io.etcdaws.snapshot.SnapshotStore;
import io.etcdaws.snapshot.Snapshots;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/** Runs the commands that save, list, verify and delete snapshots. */
final class SnapshotRunner {
    enum Task {
        SAVE,
        LIST,
        VERIFY,
        PRUNE
    }

    private final Settings settings;
    private final PrintStream results;

    SnapshotRunner(Settings settings, PrintStream results) {
        this.settings = settings;
        this.results = results;
    }

    ExitCode run(ManageSnapshots command) throws IOException, CommandFailed, CredentialsException, Drill.Skipped {
        try (GroupObserver observer = new GroupObserver(settings)) {
            run(command, observer);
            return ExitCode.DONE;
        }
    }

    private void run(ManageSnapshots command, GroupObserver observer)
            throws IOException, CommandFailed, CredentialsException, Drill.Skipped {
        if (command.ifUpgrading() && !Upgrade.mayBeUnderWay(observer.look())) {
            results.println("no snapshot is needed: no other member has an older etcd");
            return;
        }
        Optional<String> target = command.target();
        Optional<URI> elsewhere = target.flatMap(SnapshotStores::location);
        if (command.task() == Task.SAVE && target.isPresent() && elsewhere.isEmpty()) {
            saveFile(Path.of(target.get()), observer);
            return;
        }
        URI location = elsewhere
                .or(() -> settings.snapshots().location())
                .orElseThrow(() -> new CommandFailed(
                        ExitCode.CONFIGURATION,
                        "etcd-aws.snapshot.location is not set (ETCD_AWS_SNAPSHOT_LOCATION): set it to "
                                + SnapshotStores.LOCATIONS));
        Observation seen = observer.look();
        try (SnapshotStore store = SnapshotStores.open(location, settings, seen, observer.system())) {
            Snapshots snapshots = Snapshots.of(store, seen.group().name());
            switch (command.task()) {
                case SAVE -> save(snapshots, observer, seen);
                case LIST -> list(snapshots, command.invocation().output());
                case VERIFY -> results.println(snapshots.drill(find(snapshots, target), observer.drill(), seen));
                case PRUNE -> snapshots.prune(snapshots.now(), id -> results.println("deleted " + id));
            }
        }
    }

    /** The snapshot of that name, or the newest. */
    private static Snapshot find(Snapshots snapshots, Optional<String> name) throws IOException, CommandFailed {
        Optional<SnapshotId> id = name.isPresent()
                ? SnapshotId.parse(name.get())
                : snapshots.list().stream().findFirst();
        Optional<Snapshot> found = id.isPresent() ? snapshots.find(id.get()) : Optional.empty();
        return found.orElseThrow(() -> new CommandFailed(
                ExitCode.CONFIGURATION,
                name.map(text -> "there is no snapshot " + text + "; see etcd-aws snapshot list")
                        .orElse("there is no snapshot yet; save one with etcd-aws snapshot save")));
    }

    private void saveFile(Path file, GroupObserver observer) throws IOException, CommandFailed, CredentialsException {
        try (MemberSnapshot member = observer.snapshot(observer.look().self().address())) {
            Snapshots.saveFile(member, file);
            results.println("saved " + file + ": revision " + member.revision());
        } catch (AccessDeniedException e) {
            throw new IOException(
                    "cannot write " + file.toAbsolutePath() + ": the user " + System.getProperty("user.name")
                            + " has no permission. Choose another directory, such as /var/tmp",
                    e);
        }
    }

    private void save(Snapshots snapshots, GroupObserver observer, Observation seen)
            throws IOException, CredentialsException {
        try (MemberSnapshot member = observer.snapshot(seen.self().address())) {
            Instant now = snapshots.now();
            Optional<Snapshot> saved = snapshots.save(member, now, now);
            results.println(
                    saved.map(it -> "saved " + line(it)).orElse("another node has saved a snapshot in this second"));
        }
    }

    private void list(Snapshots snapshots, OutputFormat format) throws IOException {
        for (SnapshotId id : snapshots.list()) {
            Optional<Snapshot> snapshot = snapshots.find(id);
            snapshot.ifPresent(it -> results.println(format == OutputFormat.JSON ? it.toJson() : line(it)));
        }
    }

    private static String line(Snapshot snapshot) {
        return snapshot.id() + "  revision " + snapshot.revision() + ", " + megabytes(snapshot.size()) + ", etcd "
                + snapshot.etcdVersion();
    }

    private static String megabytes(long bytes) {
        return String.format(Locale.ROOT, "%.1f MB", bytes / 1e6);
    }
}
