package io.etcdaws.commands;

import io.etcdaws.cli.Session;
import io.etcdaws.etcd.CredentialsException;
import io.etcdaws.etcd.EtcdException;
import io.etcdaws.etcd.MemberSnapshot;
import io.etcdaws.model.Address;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.Transition;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.reconcile.ExitCode;
import io.etcdaws.restore.Site;
import io.etcdaws.snapshot.Snapshot;
import io.etcdaws.snapshot.Snapshots;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a restore the operator's terminal, AWS, the peers and the store of snapshots. */
record RestoreSite(Session session, boolean confirmed) implements Site {
    private static final Logger log = LoggerFactory.getLogger(RestoreSite.class);

    private static final Duration PROBE = Duration.ofSeconds(2);

    /** Also delays the termination of this instance if it waits at a hook. Periodic mode cannot, while a command decides about etcd. */
    @Override
    public Observation observe() throws CommandFailed {
        Observation seen = session.cluster().observe();
        if (seen.waitsAt(Transition.TERMINATING)) {
            try {
                session.cluster()
                        .callAws(actions ->
                                actions.hold(seen.self(), seen.group().name(), Transition.TERMINATING));
            } catch (CommandFailed e) {
                log.warn("cannot delay the termination of this instance: {}", e.getMessage());
            }
        }
        return seen;
    }

    @Override
    public void writeTag(ClusterTag tag, Observation seen) throws CommandFailed {
        session.cluster()
                .callAws(actions -> actions.record(seen.self(), seen.group().name(), tag.toString()));
    }

    @Override
    public PeerState probe(Address address) {
        try {
            return EtcdException.await(
                    session.cluster().client().probe(session.cluster().endpoint(address), PROBE));
        } catch (CredentialsException e) {
            log.debug("cannot ask {}", address, e);
            return new PeerState.Silent(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public OptionalLong revision(Address address) {
        try {
            return EtcdException.await(
                    session.cluster().client().revision(session.cluster().endpoint(address)));
        } catch (CredentialsException | EtcdException e) {
            log.debug("{} does not report its revision", address, e);
            return OptionalLong.empty();
        }
    }

    @Override
    public Optional<Snapshots> snapshots(Observation seen) {
        return session.settings()
                .snapshots()
                .location()
                .map(location -> session.cluster().snapshots(location, seen));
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
                Optional<Snapshot> saved =
                        snapshots.get().saveFrom(() -> session.cluster().snapshot(address), now, now);
                saved.ifPresent(it -> say("Saved a snapshot of the cluster: " + it.id()));
            } else {
                try (MemberSnapshot member = session.cluster().snapshot(address)) {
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
        session.say(line);
    }

    @Override
    public boolean confirm(String question) throws CommandFailed {
        return confirmed || session.confirm(question);
    }
}
