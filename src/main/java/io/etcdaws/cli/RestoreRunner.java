package io.etcdaws.cli;

import io.etcdaws.etcd.CredentialsException;
import io.etcdaws.etcd.EtcdException;
import io.etcdaws.etcd.MemberSnapshot;
import io.etcdaws.model.Address;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.Policy.Role;
import io.etcdaws.model.Transition;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.reconcile.ExitCode;
import io.etcdaws.restore.EtcdTool;
import io.etcdaws.restore.Restore;
import io.etcdaws.restore.Site;
import io.etcdaws.snapshot.Snapshot;
import io.etcdaws.snapshot.Snapshots;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Restores a snapshot at the operator's terminal, with AWS, the peers and the store of snapshots. */
record RestoreRunner(Session session) implements Site {
    private static final Logger log = LoggerFactory.getLogger(RestoreRunner.class);

    private static final Duration PROBE = Duration.ofSeconds(2);

    ExitCode run() throws CommandFailed, IOException {
        Settings settings = session.settings;
        Invocation invocation = session.invocation;
        if (settings.policy().role() == Role.PROXY) {
            throw new ConfigurationException("this machine is a proxy; restore a snapshot on a member");
        }
        if (settings.dataDirectory().log().isPresent()) {
            throw new CommandFailed(
                    ExitCode.CONFIGURATION,
                    "etcd.wal-dir is set: a restore works only if etcd keeps its write-ahead log in its data directory");
        }
        if (!settings.dataDirectory().configured()) {
            throw new CommandFailed(
                    ExitCode.CONFIGURATION, "etcd.data-dir is not set; set it to etcd's data directory");
        }
        Restore.Target target = new Restore.Target(
                settings.dataDirectory().path(), settings.peersFile().path(), settings.policy());
        Restore.Request request = new Restore.Request(
                invocation.argument().orElse(""),
                invocation.value(Option.AT, Instant.class),
                invocation.has(Option.REPLACE),
                invocation.has(Option.DRY_RUN),
                settings.reconcile().timeout());
        new Restore(this, EtcdTool.find(), target, request).run();
        return ExitCode.DONE;
    }

    /** Also delays the termination of this instance if it waits at a hook. Periodic mode cannot, while a command decides about etcd. */
    @Override
    public Observation observe() throws CommandFailed {
        Observation seen = session.observe();
        if (seen.waitsAt(Transition.TERMINATING)) {
            try {
                session.callAws(
                        actions -> actions.hold(seen.self(), seen.group().name(), Transition.TERMINATING));
            } catch (CommandFailed e) {
                log.warn("cannot delay the termination of this instance: {}", e.getMessage());
            }
        }
        return seen;
    }

    @Override
    public void writeTag(ClusterTag tag, Observation seen) throws CommandFailed {
        session.callAws(actions -> actions.record(seen.self(), seen.group().name(), tag.toString()));
    }

    @Override
    public PeerState probe(Address address) {
        try {
            return EtcdException.await(session.client().probe(session.endpoint(address), PROBE));
        } catch (CredentialsException e) {
            log.debug("cannot ask {}", address, e);
            return new PeerState.Silent(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public OptionalLong revision(Address address) {
        try {
            return EtcdException.await(session.client().revision(session.endpoint(address)));
        } catch (CredentialsException | EtcdException e) {
            log.debug("{} does not report its revision", address, e);
            return OptionalLong.empty();
        }
    }

    @Override
    public Optional<Snapshots> snapshots(Observation seen) {
        return session.settings.snapshots().location().map(location -> session.snapshots(location, seen));
    }

    @Override
    public void saveSnapshot(Address address, Observation seen, Optional<Path> otherwise)
            throws CommandFailed, IOException {
        Optional<Snapshots> snapshots = snapshots(seen);
        if (snapshots.isEmpty() && otherwise.isEmpty()) {
            return;
        }
        try {
            if (snapshots.isPresent()) {
                Instant now = snapshots.get().now();
                Optional<Snapshot> saved = snapshots.get().saveFrom(() -> session.snapshot(address), now, now);
                saved.ifPresent(it -> say("Saved a snapshot of the cluster: " + it.id()));
            } else {
                try (MemberSnapshot member = session.snapshot(address)) {
                    Snapshots.saveFile(member, otherwise.get());
                }
                say("Saved a snapshot of the cluster: " + otherwise.get());
            }
        } catch (CredentialsException | EtcdException e) {
            throw new CommandFailed(ExitCode.ETCD_REFUSED, "cannot save a snapshot of the cluster: " + e.getMessage());
        }
    }

    @Override
    public void say(String line) {
        session.results.println(line);
    }

    @Override
    public boolean confirm(String question) throws CommandFailed {
        if (session.invocation.has(Option.YES)) {
            return true;
        }
        session.results.print(question + " [y/N] ");
        session.results.flush();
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
}
