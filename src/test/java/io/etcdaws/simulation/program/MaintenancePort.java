package io.etcdaws.simulation.program;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.platform.etcd.KeysHash;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.etcd.MemberStatus;
import io.etcdaws.platform.etcd.client.ChangeSource;
import io.etcdaws.platform.etcd.client.EtcdWatch;
import io.etcdaws.platform.etcd.client.MaintenanceClient;
import io.etcdaws.platform.etcd.client.MemberMetrics;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.etcd.EtcdApi;
import io.etcdaws.simulation.etcd.EtcdStream;
import io.etcdaws.simulation.etcd.Keys;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;

/** Connects the jobs of one copy of the program to etcd. A call that no fault delays is answered at once, which saves switching threads. */
public final class MaintenancePort extends EtcdPort implements MaintenanceClient {
    public static final long QUOTA = 2_000_000_000;

    /** In milliseconds. */
    public static final long LONGEST_SNAPSHOT = 8_000;

    private static final String LOG_WRITES = "etcd_disk_wal_fsync_duration_seconds_bucket";

    private final RandomGenerator random;
    private boolean writesAtNextSample;

    MaintenancePort(Simulation world, Program program) {
        super(world, program);
        this.random = new SplittableRandom(world.plan.seed() + program.startedAt);
    }

    @Override
    public CompletionStage<PeerState> probe(EtcdEndpoint peer, Duration deadline) {
        world.note(program.machine.id.value(), "probes " + peer.address() + " outside a round");
        return super.probe(peer, deadline);
    }

    @Override
    public CompletionStage<LockAttempt> lock(EtcdEndpoint via, String holder, Duration timeToLive) {
        long until = answeredUntil();
        return ask(via, member -> world.api.lock(member, holder, timeToLive.toMillis(), until));
    }

    @Override
    public CompletionStage<MemberSnapshot> snapshot(EtcdEndpoint via) {
        Instant asked = wallClock();
        writesAtNextSample = program.machine.writesBetweenSamples;
        program.machine.writesBetweenSamples = false;
        return read(
                        via,
                        member -> Map.entry(
                                isCurrent(member),
                                new MemberSnapshot(
                                        member.disk.cluster,
                                        member.self(),
                                        member.disk.members(),
                                        world.etcd.version.text,
                                        member.state().keys().revision(),
                                        EtcdStream.snapshot(
                                                member, Duration.ofMillis(random.nextLong(200, LONGEST_SNAPSHOT))))))
                .thenApply(it -> it.getValue().timed(Optional.of(asked).filter(_ -> it.getKey()), wallClock()));
    }

    private boolean isCurrent(SimulatedEtcd member) {
        return world.api
                .confirmed(member)
                .filter(it -> it.revision() == member.state().keys().revision())
                .isPresent();
    }

    private Instant wallClock() {
        return world.time.instant().plusMillis(program.machine.wallAhead);
    }

    @Override
    public CompletionStage<Void> preload(EtcdEndpoint of, Duration deadline) {
        return completedFuture(null);
    }

    @Override
    public CompletionStage<KeysHash> hash(EtcdEndpoint via, long revision, Duration deadline) {
        return ask(via, member -> {
            Keys keys = member.state().keys();
            long present = keys.revision() + world.badData.revisionsAhead(member.disk);
            if (revision == 0 && member.compactedAtZero && keys.compacted() == 0) {
                CRC32C ofNoKeys = new CRC32C();
                ofNoKeys.update("key".getBytes(StandardCharsets.UTF_8));
                return completedFuture(new KeysHash(present, -1, ofNoKeys.getValue()));
            }
            if (revision > present) {
                return EtcdApi.refuse(Kind.INVALID, "mvcc: required revision is a future revision");
            }
            return revision > 0 && revision <= keys.compacted()
                    ? EtcdApi.refuse(Kind.INVALID, "mvcc: required revision has been compacted")
                    : completedFuture(new KeysHash(
                            present,
                            keys.compacted(),
                            keys.hash(revision == 0 ? present : revision, member.disk.wrongValues)
                                    .hash()));
        });
    }

    @Override
    public CompletionStage<MemberStatus> status(EtcdEndpoint of) {
        SimulatedEtcd own = program.machine.etcd;
        if (writesAtNextSample && own != null && !of.address().equals(own.address())) {
            writesAtNextSample = false;
            world.note(program.machine.id.value(), "a client writes between two samples of its revision");
            return ask(of, _ -> world.clients.write(own).toCompletableFuture()).thenCompose(_ -> status(of));
        }
        return read(
                of,
                member -> new MemberStatus(
                        member.disk.cluster,
                        member.self(),
                        Optional.ofNullable(member.leader),
                        !member.voter(),
                        member.disk.term,
                        Objects.requireNonNull(member.disk.committed).index(),
                        member.state().keys().revision() + world.badData.revisionsAhead(member.disk),
                        world.api.database(member.disk),
                        world.etcd.version.text));
    }

    @Override
    public CompletionStage<List<String>> keys(EtcdEndpoint via, String prefix) {
        return read(
                via,
                member -> member.state().keys().values().keySet().stream()
                        .filter(key -> key.startsWith(prefix))
                        .toList());
    }

    @Override
    public CompletionStage<Void> put(EtcdEndpoint via, String key, String value) {
        return ask(
                via, member -> world.clients.write(member, Map.of(key, value)).toCompletableFuture());
    }

    @Override
    public CompletionStage<Void> delete(EtcdEndpoint via, String key) {
        return put(via, key, "");
    }

    /** The simulated etcd has no users. */
    @Override
    public CompletionStage<Void> requireRoot(EtcdEndpoint via, Duration deadline) {
        return withQuorum(via, member -> member).thenRun(() -> {});
    }

    /** The alarm names no member, as in older versions. */
    @Override
    public CompletionStage<Set<MemberId>> corruptMembers(EtcdEndpoint via) {
        return withQuorum(
                via, member -> world.api.database(member.disk).corrupt() ? Set.of(new MemberId(0)) : Set.of());
    }

    @Override
    public CompletionStage<Void> endCorrupt(EtcdEndpoint via, Set<MemberId> members) {
        return withQuorum(via, member -> {
                    world.note(program.machine.id.value(), "ends the alarm");
                    world.api.alarm(false);
                    return member;
                })
                .thenRun(() -> {});
    }

    /** While the database is full, the next write raises the alarm again. */
    @Override
    public CompletionStage<Void> endNoSpace(EtcdEndpoint via) {
        return withQuorum(via, member -> member).thenRun(() -> {});
    }

    @Override
    public CompletionStage<Void> defragment(EtcdEndpoint via) {
        return ask(via, member -> {
            world.note(program.machine.id.value(), "defragments " + member.machine);
            world.coverage.acted("defragmented a member");
            world.each(invariant -> invariant.defragments(program, member));
            CompletableFuture<Void> done = new CompletableFuture<>();
            member.frozen = true;
            world.etcd.wake();
            world.time.after(random.nextLong(500, 4_500), () -> {
                if (member.machine.etcd == member) {
                    member.disk.unusedBytes = 0;
                    world.thaw(member);
                    done.complete(null);
                }
            });
            return done;
        });
    }

    /** A member writes to its log ten times a second. */
    @Override
    public CompletionStage<MemberMetrics> metrics(EtcdEndpoint of) {
        return read(of, member -> {
            long now = world.time.now();
            long fastFor = Math.max(0, Math.min(now, member.machine.slowSince) - member.startedAt);
            return new MemberMetrics(
                    Map.of(
                            "etcd_server_quota_backend_bytes",
                            (double) QUOTA,
                            "etcd_snap_db_save_total_duration_seconds_count",
                            (double) member.snapshotsReceived,
                            "process_start_time_seconds",
                            member.startedAt / 1000.0,
                            LOG_WRITES + "{le=\"0.128\"}",
                            fastFor / 100.0,
                            LOG_WRITES + "{le=\"+Inf\"}",
                            (now - member.startedAt) / 100.0),
                    Optional.empty());
        });
    }

    /** The model has neither leases nor users. */
    @Override
    public ChangeSource changesOf(EtcdEndpoint via) {
        return new ChangeSource() {
            @Override
            public Position position() {
                return EtcdException.await(read(
                        via,
                        member -> new Position(
                                member.disk.cluster, member.state().keys().revision(), 0)));
            }

            @Override
            public Confirmed confirmed() {
                CompletableFuture<Confirmed> answer = ask(
                                via,
                                member -> world.api
                                        .confirmed(member)
                                        .map(CompletableFuture::completedFuture)
                                        .orElseGet(CompletableFuture::new))
                        .toCompletableFuture();
                if (!answer.isDone() && !Threads.endsWithin(answer, Duration.ofSeconds(1))) {
                    throw new EtcdException(Kind.TIMED_OUT, "no answer in time");
                }
                return EtcdException.await(answer);
            }

            @Override
            public EtcdWatch watch(ClusterId cluster, long revision) {
                world.moments.recordingBegins();
                return EtcdException.await(
                        read(via, member -> new EtcdWatch(EtcdStream.watch(member, revision), cluster)));
            }

            @Override
            public OptionalLong timeToLive(long lease) {
                return OptionalLong.empty();
            }

            @Override
            public CompletionStage<OptionalLong> timeToLiveWithoutLogin(long lease) {
                return completedFuture(timeToLive(lease));
            }

            @Override
            public long usersVersion(OptionalLong last) {
                return EtcdException.await(read(via, _ -> 2L));
            }

            @Override
            public CompletionStage<KeysHash> hash(long revision) {
                return MaintenancePort.this.hash(via, revision);
            }

            @Override
            public MemberSnapshot snapshot() {
                return EtcdException.await(MaintenancePort.this.snapshot(via));
            }
        };
    }

    private <T> CompletionStage<T> read(EtcdEndpoint via, Function<SimulatedEtcd, T> question) {
        return ask(via, member -> completedFuture(question.apply(member)));
    }

    private <T> CompletionStage<T> withQuorum(EtcdEndpoint via, Function<SimulatedEtcd, T> question) {
        return ask(
                via,
                member -> world.etcd.healthy(member)
                        ? completedFuture(question.apply(member))
                        : new CompletableFuture<>());
    }

    @Override
    <T> CompletionStage<T> ask(EtcdEndpoint via, Function<SimulatedEtcd, CompletableFuture<T>> question) {
        HostAddress to = world.resolve(via.address());
        Optional<SimulatedEtcd> member = world.etcd.at(to).filter(SimulatedEtcd::serves);
        if (!program.alive() || world.calls.lost + world.calls.slow > 0 || member.isEmpty() || !reachable(to)) {
            return super.ask(via, question).whenComplete((_, failure) -> {
                if (failure != null) {
                    program.maintenanceFailedAt = world.time.now();
                }
            });
        }
        CompletableFuture<T> answer = question.apply(member.get()).copy();
        if (!answer.isDone()) {
            world.time.after(
                    Program.CHANGE_TIMEOUT.toMillis(), () -> fail(answer, Kind.TIMED_OUT, "no answer in time"));
        }
        return answer;
    }
}
