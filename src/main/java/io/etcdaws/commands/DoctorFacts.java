package io.etcdaws.commands;

import io.etcdaws.cli.ClusterAccess;
import io.etcdaws.config.Settings;
import io.etcdaws.etcd.CredentialFiles;
import io.etcdaws.etcd.Credentials;
import io.etcdaws.etcd.CredentialsException;
import io.etcdaws.etcd.EtcdException;
import io.etcdaws.etcd.MemberMetrics;
import io.etcdaws.model.Address;
import io.etcdaws.model.MemberId;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.SeenCluster;
import io.etcdaws.model.SnapshotId;
import io.etcdaws.model.Transition;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.rules.backup.Backups;
import io.etcdaws.rules.backup.EarlierSnapshots;
import io.etcdaws.rules.backup.RecordingHealth;
import io.etcdaws.rules.backup.SnapshotPoint;
import io.etcdaws.rules.doctor.Checkup;
import io.etcdaws.snapshot.Snapshots;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeMap;

/** Collects what {@code doctor} checks besides the observation. */
record DoctorFacts(Settings settings, ClusterAccess cluster) {
    Checkup.Facts of(Observation seen) throws CredentialsException {
        Map<Address, MemberMetrics> metrics = new HashMap<>();
        Map<MemberId, Set<MemberId>> connections = new HashMap<>();
        List<Duration> clocksOff = new ArrayList<>();
        for (Map.Entry<Address, PeerState> peer : seen.peers().entrySet()) {
            // A silent address would take the whole timeout.
            if (peer.getValue() instanceof Serving serving) {
                Optional<MemberMetrics> told = metrics(peer.getKey());
                told.ifPresent(it -> {
                    metrics.put(peer.getKey(), it);
                    connections.put(serving.self(), it.connected());
                });
                if (!peer.getKey().equals(seen.self().address())) {
                    told.flatMap(MemberMetrics::at).ifPresent(at -> clocksOff.add(Duration.between(at, Instant.now())));
                }
            }
        }
        Map<String, Instant> certificates = new TreeMap<>();
        Credentials credentials = new CredentialFiles(settings.etcd()).load();
        credentials
                .expiries()
                .forEach(expiry -> certificates.merge(
                        expiry.file(), expiry.notAfter(), (one, other) -> one.isBefore(other) ? one : other));
        BackupsSeen backups = backups(seen);
        Map<Transition, String> missingHooks = Map.of();
        Optional<String> denied = Optional.empty();
        try {
            missingHooks = missingHooks(seen);
        } catch (CommandFailed e) {
            denied = Optional.of(String.valueOf(e.getMessage()));
        }
        return new Checkup.Facts(
                Instant.now(),
                denied,
                missingHooks,
                clocksOff.stream().max(Comparator.comparing(Duration::abs)),
                certificates,
                diskFree(),
                Optional.ofNullable(metrics.get(seen.self().address()))
                        .map(MemberMetrics::slowWrites)
                        .orElse(OptionalDouble.empty()),
                metrics.values().stream()
                        .flatMapToLong(it -> it.quota().stream())
                        .min(),
                connections,
                backups.backups(),
                backups.lastDrill(),
                backups.earlier(),
                backups.recording(),
                PeriodicStatus.fetch(settings).flatMap(PeriodicStatus::open));
    }

    /** The metrics of the etcd at an address; empty if it does not report them. */
    private Optional<MemberMetrics> metrics(Address address) throws CredentialsException {
        try {
            return Optional.of(EtcdException.await(cluster.client().metrics(cluster.endpoint(address))));
        } catch (EtcdException e) {
            return Optional.empty();
        }
    }

    /**
     * The configured lifecycle hooks that the group does not have. Also tries the calls about them: a heartbeat only delays an action
     * that is under way.
     */
    private Map<Transition, String> missingHooks(Observation seen) throws CommandFailed {
        String group = seen.group().name();
        return cluster.callAws(actions -> actions.hold(seen.self(), group, Transition.LAUNCHING)
                .thenCompose(done -> actions.hold(seen.self(), group, Transition.TERMINATING))
                .thenCompose(done -> actions.missingHooks(seen.self(), group)));
    }

    private OptionalDouble diskFree() {
        try {
            FileStore disk = Files.getFileStore(settings.dataDirectory().path());
            return OptionalDouble.of((double) disk.getUsableSpace() / disk.getTotalSpace());
        } catch (IOException e) {
            // The check of the data reports a directory that is missing or not readable.
            return OptionalDouble.empty();
        }
    }

    private record BackupsSeen(
            Backups backups,
            Optional<Instant> lastDrill,
            Optional<EarlierSnapshots> earlier,
            Optional<RecordingHealth> recording) {}

    private BackupsSeen backups(Observation seen) throws CredentialsException {
        Settings.SnapshotPart part = settings.snapshots();
        if (part.location().isEmpty()) {
            return new BackupsSeen(Backups.NOT_CONFIGURED, Optional.empty(), Optional.empty(), Optional.empty());
        }
        URI location = part.location().get();
        Optional<SnapshotPoint> newest = Optional.empty();
        Optional<Instant> lastDrill = Optional.empty();
        Optional<String> problem = Optional.empty();
        Optional<String> failedDrill = Optional.empty();
        Optional<EarlierSnapshots> earlier = Optional.empty();
        Optional<RecordingHealth> recording = Optional.empty();
        try {
            Snapshots snapshots = cluster.snapshots(location, seen);
            Instant now = snapshots.now(); // Also proves that this node may write.
            Optional<SeenCluster> serving = SeenCluster.in(seen);
            newest = snapshots.newest(
                    snapshots
                            .unmarked()
                            .filter(id -> serving.stream()
                                    .allMatch(it -> it.view().id().equals(id.cluster()))),
                    now);
            lastDrill = snapshots.lastDrilled().map(SnapshotId::at);
            failedDrill = snapshots.failedDrill();
            earlier = snapshots.earlier(serving.map(it -> it.view().id()), seen.tag(), now);
            if (newest.isPresent() && settings.changes().interval().isPresent()) {
                recording = new RecordingFacts(settings, cluster, Optional.of(seen))
                        .of(snapshots, newest.get().id().cluster());
            }
        } catch (IOException e) {
            problem = Optional.of(String.valueOf(e.getMessage()));
        }
        return new BackupsSeen(
                Backups.after(Instant.now(), part.interval(), location.toString(), newest, problem, failedDrill),
                lastDrill,
                earlier,
                recording);
    }
}
