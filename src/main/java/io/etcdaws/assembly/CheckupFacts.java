package io.etcdaws.assembly;

import io.etcdaws.aws.AwsFailure;
import io.etcdaws.aws.AwsGroupSource;
import io.etcdaws.aws.BlockingCall;
import io.etcdaws.aws.CallListener;
import io.etcdaws.config.Settings;
import io.etcdaws.etcd.CredentialFiles;
import io.etcdaws.etcd.Credentials;
import io.etcdaws.etcd.CredentialsException;
import io.etcdaws.etcd.EtcdException;
import io.etcdaws.etcd.MaintenanceClient;
import io.etcdaws.etcd.MemberMetrics;
import io.etcdaws.model.Address;
import io.etcdaws.model.Condition;
import io.etcdaws.model.MemberId;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.Transition;
import io.etcdaws.rules.doctor.Checkup;
import java.io.IOException;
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
import org.apache.pekko.actor.typed.ActorSystem;

/** Collects what a checkup needs besides the observation. Blocks. */
public record CheckupFacts(Settings settings, ActorSystem<?> system, MaintenanceClient client) {

    /** The conditions are those of periodic mode, if it answers. */
    public Checkup.Facts of(Observation seen, BackupFacts backup, Optional<List<Condition>> open)
            throws CredentialsException {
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
        Optional<Map<Transition, String>> missingHooks = Optional.empty();
        Optional<String> denied = Optional.empty();
        AwsGroupSource group = AwsGroupSource.create(system, settings.aws(), CallListener.NONE);
        try {
            missingHooks = Optional.of(BlockingCall.await(
                    settings.aws(),
                    () -> group.actions().missingHooks(seen.self(), seen.group().name())));
            if (backup.triesToWrite()) {
                // A heartbeat only delays an action that is under way.
                for (Transition transition : Transition.values()) {
                    BlockingCall.await(
                            settings.aws(),
                            () -> group.actions().hold(seen.self(), seen.group().name(), transition));
                }
            }
        } catch (AwsFailure e) {
            denied = Optional.of(String.valueOf(e.getMessage()));
        } finally {
            group.close();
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
                backup.of(seen),
                open);
    }

    /** The metrics of the etcd at an address; empty if it does not report them. */
    private Optional<MemberMetrics> metrics(Address address) {
        try {
            return Optional.of(
                    EtcdException.await(client.metrics(settings.etcd().endpoint(address))));
        } catch (EtcdException e) {
            return Optional.empty();
        }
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
}
