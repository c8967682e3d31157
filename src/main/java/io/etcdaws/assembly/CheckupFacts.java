package io.etcdaws.assembly;

import io.etcdaws.aws.AwsFailure;
import io.etcdaws.aws.AwsGroupSource;
import io.etcdaws.aws.BlockingCall;
import io.etcdaws.aws.CallListener;
import io.etcdaws.config.Settings;
import io.etcdaws.etcd.CredentialFiles;
import io.etcdaws.etcd.Credentials;
import io.etcdaws.etcd.CredentialsException;
import io.etcdaws.etcd.MaintenanceClient;
import io.etcdaws.etcd.MemberMetrics;
import io.etcdaws.model.Address;
import io.etcdaws.model.Condition;
import io.etcdaws.model.MemberId;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.Transition;
import io.etcdaws.os.Threads;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;

/** Collects what a checkup needs besides the observation. Blocks. */
public record CheckupFacts(Settings settings, ActorSystem<?> system, MaintenanceClient client) {

    /** The conditions are those of periodic mode, if it answers. The patience is for the metrics of all members together. */
    public Checkup.Facts of(Observation seen, BackupFacts backup, Optional<List<Condition>> open, Duration patience)
            throws CredentialsException {
        Map<Address, MemberMetrics> metrics = new HashMap<>();
        Map<MemberId, Set<MemberId>> connections = new HashMap<>();
        List<Duration> clocksOff = new ArrayList<>();
        for (Answer answer :
                askAll(seen.peers(), at -> client.metrics(settings.etcd().endpoint(at)), patience)) {
            metrics.put(answer.address(), answer.metrics());
            connections.put(answer.member(), answer.metrics().connected());
            if (!answer.address().equals(seen.self().address())) {
                answer.metrics().at().ifPresent(at -> clocksOff.add(Duration.between(at, answer.receivedAt())));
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

    record Answer(Address address, MemberId member, MemberMetrics metrics, Instant receivedAt) {}

    /** Asks the members that serve, all at once. Leaves out those that do not report their metrics in time. */
    static List<Answer> askAll(
            Map<Address, PeerState> peers, Function<Address, CompletionStage<MemberMetrics>> ask, Duration limit) {
        List<CompletableFuture<Answer>> calls = new ArrayList<>();
        peers.forEach((address, state) -> {
            if (state instanceof Serving serving) {
                calls.add(ask.apply(address)
                        .thenApply(it -> new Answer(address, serving.self(), it, Instant.now()))
                        .toCompletableFuture());
            }
        });
        Threads.endsWithin(CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)), limit);
        return calls.stream()
                .filter(it -> it.isDone() && !it.isCompletedExceptionally())
                .map(Threads::await)
                .toList();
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
