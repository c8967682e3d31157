package io.etcdaws.cli;

import io.etcdaws.etcd.CredentialsException;
import io.etcdaws.etcd.MemberSnapshot;
import io.etcdaws.model.Observation;
import io.etcdaws.model.SnapshotId;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.reconcile.ExitCode;
import io.etcdaws.restore.LocalDrill;
import io.etcdaws.rules.doctor.Upgrade;
import io.etcdaws.snapshot.Catalog;
import io.etcdaws.snapshot.Drill;
import io.etcdaws.snapshot.Snapshot;
import io.etcdaws.snapshot.Snapshots;
import java.io.IOException;
import java.net.URI;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/** Runs the commands that save, list, verify and delete snapshots. */
final class SnapshotRunner {
    private SnapshotRunner() {}

    static ExitCode save(Session session) throws IOException, CommandFailed, CredentialsException {
        Optional<String> target = session.invocation.argument();
        if (session.invocation.has(Option.IF_UPGRADING) && !Upgrade.mayBeUnderWay(session.observe())) {
            session.results.println("no snapshot is needed: no other member has an older etcd");
        } else if (target.isPresent() && SnapshotStores.location(target.get()).isEmpty()) {
            saveFile(Path.of(target.get()), session);
        } else {
            saveInStore(location(session), session);
        }
        return ExitCode.DONE;
    }

    static ExitCode list(Session session) throws IOException, CommandFailed {
        Snapshots snapshots = session.snapshots(location(session), session.observe());
        boolean json = session.invocation.output() == OutputFormat.JSON;
        Catalog catalog = snapshots.catalog();
        catalog.readable().forEach(it -> session.results.println(json ? it.toJson() : line(it)));
        catalog.requireAllReadable();
        return ExitCode.DONE;
    }

    static ExitCode verify(Session session) throws IOException, CommandFailed, CredentialsException, Drill.Skipped {
        URI location = location(session);
        Observation seen = session.observe();
        Snapshots snapshots = session.snapshots(location, seen);
        Snapshot snapshot = find(snapshots, session.invocation.argument());
        Drill drill = new LocalDrill(session.client(), session::endpoint);
        session.results.println(snapshots.drill(snapshot, drill, seen));
        return ExitCode.DONE;
    }

    static ExitCode prune(Session session) throws IOException, CommandFailed {
        Snapshots snapshots = session.snapshots(location(session), session.observe());
        if (session.invocation.has(Option.DRY_RUN)) {
            snapshots.unneeded(snapshots.now()).forEach(id -> session.results.println("would delete " + id));
            session.results.println("nothing was changed");
            snapshots.catalog().requireAllReadable();
        } else {
            snapshots.prune(snapshots.now(), id -> session.results.println("deleted " + id));
        }
        return ExitCode.DONE;
    }

    private static URI location(Session session) throws CommandFailed {
        Optional<URI> named = session.invocation.argument().flatMap(SnapshotStores::location);
        String missing = "etcd-aws.snapshot.location is not set (ETCD_AWS_SNAPSHOT_LOCATION): set it to ";
        return named.or(session.settings.snapshots()::location)
                .orElseThrow(() -> new CommandFailed(ExitCode.CONFIGURATION, missing + SnapshotStores.LOCATIONS));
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

    private static void saveFile(Path file, Session session) throws IOException, CommandFailed, CredentialsException {
        try (MemberSnapshot member = session.snapshot(session.observe().self().address())) {
            Snapshots.saveFile(member, file);
            session.results.println("saved " + file + ": revision " + member.revision());
        } catch (AccessDeniedException e) {
            throw new IOException(
                    "cannot write " + file.toAbsolutePath() + ": the user " + System.getProperty("user.name")
                            + " has no permission. Choose another directory, such as /var/tmp",
                    e);
        }
    }

    private static void saveInStore(URI location, Session session)
            throws IOException, CommandFailed, CredentialsException {
        Observation seen = session.observe();
        Snapshots snapshots = session.snapshots(location, seen);
        Instant now = snapshots.now();
        Optional<Snapshot> saved =
                snapshots.saveFrom(() -> session.snapshot(seen.self().address()), now, now);
        session.results.println(
                saved.map(it -> "saved " + line(it)).orElse("another node has saved a snapshot in this second"));
    }

    private static String line(Snapshot snapshot) {
        String size = String.format(Locale.ROOT, "%.1f MB", snapshot.size() / 1e6);
        return snapshot.id() + "  revision " + snapshot.revision() + ", " + size + ", etcd " + snapshot.etcdVersion();
    }
}
