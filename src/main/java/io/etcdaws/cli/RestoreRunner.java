package io.etcdaws.cli;

import io.etcdaws.cli.CommandLineParser.RestoreSnapshot;
import io.etcdaws.etcd.CredentialsException;
import io.etcdaws.etcd.EtcdException;
import io.etcdaws.etcd.MemberSnapshot;
import io.etcdaws.membership.Address;
import io.etcdaws.membership.ClusterMark;
import io.etcdaws.membership.Observation;
import io.etcdaws.membership.PeerState;
import io.etcdaws.membership.Policy.Role;
import io.etcdaws.membership.Transition;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.reconcile.ExitCode;
import io.etcdaws.restore.Restore;
import io.etcdaws.restore.Site;
import io.etcdaws.snapshot.SnapshotStore;
import io.etcdaws.snapshot.Snapshots;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Restores a snapshot at the operator's terminal, with AWS, the peers and the store of snapshots. */
final class RestoreRunner implements Site, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RestoreRunner.class);

    private static final Duration PROBE = Duration.ofSeconds(2);

    private final GroupObserver observer;
    private final Settings settings;
    private final boolean confirmed;
    private final PrintStream results;
    private @Nullable SnapshotStore store;

    private RestoreRunner(Settings settings, boolean confirmed, PrintStream results) {
        this.observer = new GroupObserver(settings);
        this.settings = settings;
        this.confirmed = confirmed;
        this.results = results;
    }

    static ExitCode run(RestoreSnapshot command, Settings settings, PrintStream results)
            throws CommandFailed, IOException {
        if (settings.policy().role() == Role.PROXY) {
            throw new ConfigurationException("this machine is a proxy; restore a snapshot on a member");
        }
        try (RestoreRunner site = new RestoreRunner(settings, command.confirmed(), results)) {
            Restore.on(
                            site,
                            new Restore.Target(
                                    settings.peersFile().dataDirectory(),
                                    settings.dataDirectory().log(),
                                    settings.peersFile().path(),
                                    System.getenv().getOrDefault("PATH", ""),
                                    node -> settings.policy().peerUrl(node.address()),
                                    settings.policy().clusterToken()),
                            new Restore.Request(
                                    command.source(),
                                    command.until(),
                                    command.replace(),
                                    command.invocation().dryRun(),
                                    settings.reconcile().timeout()))
                    .run();
            return ExitCode.DONE;
        }
    }

    /** Also delays the termination of this instance if it waits at a hook. Periodic mode cannot, while a command decides about etcd. */
    @Override
    public Observation look() throws CommandFailed {
        Observation seen = observer.look();
        if (seen.waitsAt(Transition.TERMINATING)) {
            try {
                observer.ask(actions -> actions.hold(seen.self(), seen.group().name(), Transition.TERMINATING));
            } catch (CommandFailed e) {
                log.warn("cannot delay the termination of this instance: {}", e.getMessage());
            }
        }
        return seen;
    }

    @Override
    public void write(ClusterMark mark, Observation seen) throws CommandFailed {
        observer.ask(actions -> actions.record(seen.self(), seen.group().name(), mark.toString()));
    }

    @Override
    public PeerState ask(Address address) {
        try {
            return observer.client()
                    .probe(observer.endpoint(address), PROBE)
                    .toCompletableFuture()
                    .join();
        } catch (CredentialsException e) {
            log.debug("cannot ask {}", address, e);
            return new PeerState.Silent(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public OptionalLong revision(Address address) {
        try {
            return observer.client()
                    .revision(observer.endpoint(address))
                    .toCompletableFuture()
                    .join();
        } catch (CredentialsException | CompletionException e) {
            log.debug("{} does not report its revision", address, e);
            return OptionalLong.empty();
        }
    }

    @Override
    public Optional<Snapshots> snapshots(Observation seen) {
        SnapshotStore opened = store;
        if (opened == null && settings.snapshots().location().isPresent()) {
            opened = SnapshotStores.open(settings.snapshots().location().get(), settings, seen, observer.system());
            store = opened;
        }
        return Optional.ofNullable(opened)
                .map(it -> Snapshots.of(it, seen.group().name()));
    }

    @Override
    public void saveSnapshot(Address address, Observation seen, Optional<Path> otherwise)
            throws CommandFailed, IOException {
        Optional<Snapshots> snapshots = snapshots(seen);
        if (snapshots.isEmpty() && otherwise.isEmpty()) {
            return;
        }
        try (MemberSnapshot member = observer.snapshot(address)) {
            if (snapshots.isPresent()) {
                Instant now = snapshots.get().now();
                snapshots
                        .get()
                        .save(member, now, now)
                        .ifPresent(saved -> say("Saved a snapshot of the cluster: " + saved.id()));
            } else {
                Snapshots.saveFile(member, otherwise.get());
                say("Saved a snapshot of the cluster: " + otherwise.get());
            }
        } catch (CredentialsException | EtcdException e) {
            throw new CommandFailed(ExitCode.ETCD_REFUSED, "cannot save a snapshot of the cluster: " + e.getMessage());
        }
    }

    @Override
    public void say(String line) {
        results.println(line);
    }

    @Override
    public boolean confirm(String question) throws CommandFailed {
        if (confirmed) {
            return true;
        }
        results.print(question + " [y/N] ");
        results.flush();
        return answer().strip().toLowerCase(Locale.ROOT).matches("y(es)?");
    }

    private static String answer() throws CommandFailed {
        try {
            String answer = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
            if (answer != null) {
                return answer;
            }
        } catch (IOException e) {
            // As if there were no terminal.
        }
        throw new CommandFailed(
                ExitCode.CONFIGURATION,
                "cannot ask for confirmation without a terminal. Read the plan above, then add --yes. Nothing was changed");
    }

    @Override
    public void close() {
        if (store != null) {
            store.close();
        }
        observer.close();
    }
}
