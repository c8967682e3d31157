package io.etcdaws.health;

import io.etcdaws.backup.EarlierBackupSearch;
import io.etcdaws.backup.commands.RecordingHealthReader;
import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.restore.rules.OutsideMembers;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.health.rules.ClusterVerdict;
import io.etcdaws.health.rules.HealthCheckInput;
import io.etcdaws.health.rules.HealthChecks;
import io.etcdaws.health.rules.PeriodicModeState;
import io.etcdaws.health.rules.RootRoleCheck;
import io.etcdaws.health.rules.SameDataCheck;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.membership.compare.MemberHashComparer;
import io.etcdaws.membership.local.LocalEtcdEvidenceReader;
import io.etcdaws.membership.local.StoppedEtcdExaminer;
import io.etcdaws.membership.rules.FormClusterRules;
import io.etcdaws.membership.rules.comparison.MemberDataComparison;
import io.etcdaws.membership.rules.comparison.Witnesses;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.AwsCallListener;
import io.etcdaws.platform.aws.AwsGroupSource;
import io.etcdaws.platform.aws.BlockingAwsCall;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.etcd.client.MaintenanceClient;
import io.etcdaws.platform.etcd.client.MemberMetrics;
import io.etcdaws.platform.etcd.credentials.CredentialFiles;
import io.etcdaws.platform.etcd.credentials.Credentials;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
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

/** Collects the facts that {@code status}, {@code doctor} and the page show. It blocks. */
public record HealthCollector(
        Purpose purpose,
        Settings settings,
        ActorSystem<?> system,
        MaintenanceClient client,
        Function<URI, SnapshotStore> stores,
        BackupHealthReader.RecordingSource recording) {
    /** What a command shows while it observes and collects. */
    static final String PROGRESS = "Checking the members and the backup";

    private static final long HASHED_BYTES_PER_SECOND = 500_000_000;

    public enum Purpose {
        /** It must answer fast, so it trusts what periodic mode knows about the recording. */
        STATUS,
        /** It lists all recorded changes, and tests a member's permissions to write. */
        DOCTOR,
        PAGE
    }

    /** Collects for a command, which must also examine this node's data. */
    public static HealthCheckInput collect(
            Purpose purpose, CommandSession session, Observation observed, boolean fromOutside)
            throws CredentialsException {
        Settings settings = session.settings();
        Optional<PeriodicModeStatus> periodic = fromOutside ? Optional.empty() : PeriodicModeStatus.fetch(settings);
        PeriodicModeState state = periodic.map(PeriodicModeStatus::state)
                .orElseGet(() -> fromOutside ? PeriodicModeState.NOT_USED : PeriodicModeStatus.withoutAnswer(settings));
        ClusterAccess cluster = ClusterAccess.of(session);
        Observation seen =
                new StoppedEtcdExaminer(settings).addTo(withEarlierBackup(observed, session), settings.policy());
        RecordingHealthReader recording = new RecordingHealthReader(
                settings, cluster, Optional.of(seen), () -> periodic.flatMap(it -> it.health(settings)));
        HealthCollector collector = new HealthCollector(
                purpose,
                settings,
                session.system(),
                cluster.client(),
                BackupAccess.of(session)::presentStore,
                purpose == Purpose.STATUS
                        ? recording::briefly
                        : (snapshots, newest) ->
                                recording.of(snapshots, newest.id().cluster()));
        return collector.collect(seen, state);
    }

    /** The advice must come from the same evidence as the decisions of the rounds. */
    private static Observation withEarlierBackup(Observation seen, CommandSession session) {
        Settings settings = session.settings();
        return FormClusterRules.needsBackup(seen.group(), seen.peers(), seen.self(), settings.policy())
                ? seen.withEarlierBackup(
                        EarlierBackupSearch.of(settings, session.system()).read(seen.self(), seen.group()))
                : seen;
    }

    public HealthCheckInput collect(Observation observed, PeriodicModeState periodic) throws CredentialsException {
        Observation seen = new LocalEtcdEvidenceReader(settings).addTo(observed);
        boolean triesToWrite = purpose == Purpose.DOCTOR && settings.policy().role() == DecisionPolicy.Role.MEMBER;
        Duration patience = purpose == Purpose.STATUS
                ? settings.etcd().timeouts().probe()
                : settings.etcd().timeouts().change();
        Map<HostAddress, MemberMetrics> metrics = new HashMap<>();

        List<Duration> clocksOff = new ArrayList<>();
        List<Answer> answers =
                askAll(seen.peers(), at -> client.metrics(settings.etcd().endpoint(at)), patience);
        for (Answer answer : answers) {
            metrics.put(answer.address(), answer.metrics());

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
        Optional<Map<LifecycleTransition, String>> missingHooks = Optional.empty();
        Optional<String> denied = Optional.empty();
        AwsGroupSource group = AwsGroupSource.create(system, settings.aws(), AwsCallListener.NONE);
        try {
            missingHooks = Optional.of(BlockingAwsCall.await(
                    settings.aws(),
                    () -> group.actions().missingHooks(seen.self(), seen.group().name())));
            if (triesToWrite) {
                // A heartbeat only delays an action that is under way.
                for (LifecycleTransition transition : LifecycleTransition.values()) {
                    BlockingAwsCall.await(
                            settings.aws(),
                            () -> group.actions().hold(seen.self(), seen.group().name(), transition));
                }
            }
        } catch (AwsCallException e) {
            denied = Optional.of(String.valueOf(e.getMessage()));
        } finally {
            group.close();
        }
        HealthChecks.Facts facts = new HealthChecks.Facts(
                Threads.wallClock(),
                new HealthChecks.AwsAccess(denied, missingHooks),
                new HealthChecks.Machine(
                        clocksOff.stream().max(Comparator.comparing(Duration::abs)),
                        certificates,
                        diskFree(),
                        slowWritesAt(seen.self().address(), answers)),
                new HealthChecks.Metrics(
                        metrics.values().stream()
                                .flatMapToLong(it -> it.quota().stream())
                                .min(),
                        metrics.values().stream().anyMatch(MemberMetrics::isQuotaOff),
                        connectionsIn(answers),
                        metrics.values().stream()
                                .mapToLong(MemberMetrics::uncompactedRevisions)
                                .min()
                                .orElse(0),
                        startsIn(answers)),
                new BackupHealthReader(settings, stores, recording, triesToWrite).of(seen),
                periodic);
        HealthCheckInput input =
                withRootRole(new HealthCheckInput(withQuotas(seen, metrics), settings.policy(), facts), patience);
        if (ClusterVerdict.of(seen).mayBeOutside()) {
            return findOutside(seen, facts.stored()).map(input::with).orElse(input);
        }
        MemberHashComparer comparer = new MemberHashComparer(client, settings.etcd()::endpoint);
        return purpose == Purpose.DOCTOR
                ? SameDataCheck.comparable(seen)
                        .map(view -> input.with(comparer.all(seen, view)))
                        .orElse(input)
                : withBriefComparison(input, comparer, patience);
    }

    private HealthCheckInput withRootRole(HealthCheckInput input, Duration patience) {
        return purpose == Purpose.DOCTOR || RootRoleCheck.matters(input)
                ? new RootRoleReader(client, settings.etcd(), patience).addTo(input)
                : input;
    }

    private Optional<OutsideMembers> findOutside(Observation seen, HealthChecks.Stored stored) {
        AwsGroupSource aws = AwsGroupSource.create(system, settings.aws(), AwsCallListener.NONE);
        try {
            return stored.backups()
                    .newest()
                    .flatMap(newest -> new OutsideMemberReader(settings, stores, client, aws).read(seen, newest.id()));
        } finally {
            aws.close();
        }
    }

    /** Includes the learners, and gives up on a member that does not answer at its peer port. */
    public static HealthCheckInput withBriefComparison(
            HealthCheckInput input, MemberHashComparer comparer, Duration patience) {
        ClusterView view = SameDataCheck.worthComparing(input).orElse(null);
        if (view == null) {
            return input;
        }
        Duration limit = patience.multipliedBy(2)
                .plusSeconds(view.voters().stream()
                                .mapToLong(it -> view.databaseOf(it).inUse())
                                .sum()
                        / HASHED_BYTES_PER_SECOND);
        try {
            return input.with(Threads.within(
                    "compare", limit, "the comparison took too long", () -> comparer.briefly(input.seen(), view)));
        } catch (IOException e) {
            Map<Member, String> unread = new HashMap<>();
            view.voters().forEach(voter -> unread.put(voter, FileErrors.describe(e)));
            return input.with(
                    new MemberDataComparison(view.voters(), List.of(), unread, Witnesses.in(input.seen(), view)));
        }
    }

    /** Older releases of etcd report their quota only as a metric. */
    private static Observation withQuotas(Observation seen, Map<HostAddress, MemberMetrics> metrics) {
        Map<HostAddress, PeerState> peers = new HashMap<>(seen.peers());
        metrics.forEach((address, reported) -> {
            if (peers.get(address) instanceof Serving it && reported.quota().isPresent()) {
                peers.put(
                        address,
                        it.at(
                                it.position().index(),
                                it.database().withQuota(reported.quota().getAsLong())));
            }
        });
        return seen.with(peers);
    }

    record Answer(HostAddress address, MemberId member, MemberMetrics metrics, Instant receivedAt) {}

    /** A metric that is missing is no fault, so a member that does not report its connections is left out. */
    static Map<MemberId, Set<MemberId>> connectionsIn(List<Answer> answers) {
        Map<MemberId, Set<MemberId>> connections = new HashMap<>();
        answers.stream()
                .filter(it -> it.metrics().reportsConnections())
                .forEach(it -> connections.put(it.member(), it.metrics().connected()));
        return connections;
    }

    private static Map<MemberId, Instant> startsIn(List<Answer> answers) {
        Map<MemberId, Instant> starts = new HashMap<>();
        answers.forEach(it -> it.metrics().startedAt().ifPresent(at -> starts.put(it.member(), at)));
        return starts;
    }

    /** Empty only if that member has not answered. */
    static OptionalDouble slowWritesAt(HostAddress address, List<Answer> answers) {
        return answers.stream()
                .filter(it -> it.address().equals(address))
                .mapToDouble(it -> it.metrics().slowWrites().orElse(0))
                .findFirst();
    }

    /** Asks the members that serve, all at once. Leaves out those that do not report their metrics in time. */
    static List<Answer> askAll(
            Map<HostAddress, PeerState> peers,
            Function<HostAddress, CompletionStage<MemberMetrics>> ask,
            Duration limit) {
        List<CompletableFuture<Answer>> calls = new ArrayList<>();
        peers.forEach((address, state) -> {
            if (state instanceof Serving serving) {
                calls.add(ask.apply(address)
                        .thenApply(it -> new Answer(address, serving.self(), it, Threads.wallClock()))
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
            Path data = settings.local().dataDirectory().path().toAbsolutePath();
            // etcd creates its directory when it first starts.
            FileStore disk = Files.getFileStore(Files.notExists(data) ? data.resolveSibling("") : data);
            return OptionalDouble.of((double) disk.getUsableSpace() / disk.getTotalSpace());
        } catch (IOException _) {
            // The check of the data reports a directory that is missing or not readable.
            return OptionalDouble.empty();
        }
    }
}
