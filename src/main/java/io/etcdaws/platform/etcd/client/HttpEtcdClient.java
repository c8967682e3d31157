package io.etcdaws.platform.etcd.client;

import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.PeerDetails;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.tag.TlsStage;
import io.etcdaws.platform.etcd.EtcdCallFutures;
import io.etcdaws.platform.etcd.EtcdClient.Lock;
import io.etcdaws.platform.etcd.EtcdClient.LockAttempt;
import io.etcdaws.platform.etcd.EtcdClient.MemberList;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.platform.etcd.EtcdSettings;
import io.etcdaws.platform.etcd.KeysHash;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.etcd.MemberStatus;
import io.etcdaws.platform.etcd.client.TimedRequestSequence.Purpose;
import io.etcdaws.platform.etcd.client.VersionedEtcdApi.Dialect;
import io.etcdaws.platform.etcd.credentials.Credentials;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.platform.protobuf.ProtobufWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Talks to etcd over HTTP, through the JSON gateway of the v3 API or the v2 API. Thread-safe.
 *
 * <p>Read requests reuse connections; changes use new ones.
 */
public final class HttpEtcdClient implements MaintenanceClient {
    private static final int MOST_DIALECTS = 200;
    private static final Duration SILENCE_OF_A_SNAPSHOT = Duration.ofMinutes(1);

    private static final Duration FOR_A_QUORUM = Duration.ofSeconds(1);
    private static final long SMALL_DATABASE_BYTES = 16_000_000;

    private final EtcdSettings settings;
    private final Map<String, Dialect> dialects = new ConcurrentHashMap<>();
    private final Set<ClusterId> restored = ConcurrentHashMap.newKeySet();
    private volatile Optional<LeaderQuota> leaderQuota = Optional.empty();
    private volatile EtcdConnectionPool connections;

    /** A leader keeps its quota until it restarts, and that ends its term. */
    private record LeaderQuota(ClusterId cluster, long term, long bytes) {}

    public HttpEtcdClient(ActorSystem<?> system, EtcdSettings settings, Credentials credentials) {
        this(settings, new EtcdConnectionPool(system, credentials));
    }

    private HttpEtcdClient(EtcdSettings settings, EtcdConnectionPool connections) {
        this.settings = settings;
        this.connections = connections;
    }

    /** A client with the same login for a scratch etcd, whose Unix sockets are in this directory. It cannot watch or read snapshots. */
    public HttpEtcdClient throughSocketsIn(Path directory) {
        EtcdConnectionPool own = connections;
        return new HttpEtcdClient(
                settings, new EtcdConnectionPool(own.system(), own.credentials(), new UnixSocketTransport(directory)));
    }

    /** Uses these credentials from the next call on. */
    public void use(Credentials credentials) {
        EtcdConnectionPool before = connections;
        if (!before.credentials().equals(credentials)) {
            connections = new EtcdConnectionPool(before.system(), credentials, before.transport());
            before.close();
        }
    }

    /** Whether it has a user and a password. */
    public boolean logsIn() {
        return connections.credentials().login().isPresent();
    }

    public Credentials credentials() {
        return connections.credentials();
    }

    /** Closes the idle connections, and each other one when its call has ended. */
    public void closeConnections() {
        connections.close();
    }

    @Override
    public CompletionStage<PeerState> probe(EtcdEndpoint peer, Duration deadline) {
        return ask(
                        withMargin(deadline),
                        it -> new PeerProbe(it, clientPort(it, peer), peerPort(it, peer))
                                .run()
                                .thenCompose(state -> withQuotaOfLeader(state, it, peer)))
                .thenApply(state -> {
                    forgetOtherDialect(peer, state);
                    return state;
                });
    }

    /** The rules compare this node's quota with the leader's. Before 3.6, only the metrics have it, and they are long. */
    private CompletionStage<PeerState> withQuotaOfLeader(
            PeerState state, TimedRequestSequence requests, EtcdEndpoint peer) {
        if (!(state instanceof PeerState.Serving leader)
                || !leader.leader().equals(Optional.of(leader.self()))
                || leader.versions().api() != PeerState.Api.V3
                || EtcdVersion.parse(leader.versions().server()).atLeast(3, 6)) {
            return CompletableFuture.completedFuture(state);
        }
        long term = leader.position().term();
        CompletionStage<LeaderQuota> quota = leaderQuota
                .filter(it -> it.cluster().equals(leader.cluster()) && it.term() == term)
                .<CompletionStage<LeaderQuota>>map(CompletableFuture::completedFuture)
                .orElseGet(() -> requests.get(settings.httpUrlOf(peer), "/metrics", MemberMetrics::of)
                        .thenApply(it -> new LeaderQuota(
                                leader.cluster(),
                                term,
                                it.isQuotaOff() ? 0 : it.quota().orElseThrow())));
        return quota.handle((known, failure) -> {
            if (failure != null) {
                return state;
            }
            leaderQuota = Optional.of(known);
            return leader.at(leader.position().index(), leader.database().withQuota(known.bytes()));
        });
    }

    /** Another etcd may serve at this address now, for example after an upgrade or a restore. */
    private void forgetOtherDialect(EtcdEndpoint peer, PeerState state) {
        if (state instanceof PeerState.Serving serving) {
            dialects.computeIfPresent(
                    peer.clientUrl(),
                    (_, known) ->
                            known.version().text().equals(serving.versions().server()) ? known : null);
        }
    }

    @Override
    public CompletionStage<PeerState> recheck(EtcdEndpoint peer, PeerState.Serving before, Duration deadline) {
        VersionReply version = new VersionReply(
                before.versions().server(), EtcdVersion.parse(before.versions().server()), before.clusterVersion());
        return ask(withMargin(deadline), requests -> clientPort(requests, peer).find(version))
                .handle((found, failure) -> failure == null && found.status().confirms(before)
                        ? before.at(found.status().index(), found.status().database())
                        : new PeerState.Silent("its status is not confirmed"));
    }

    /**
     * The revision of a member's data, also if its cluster has no quorum; empty before etcd 3.4. etcd reads all of its database for this, a
     * second for each GB or longer.
     */
    public CompletionStage<OptionalLong> revision(EtcdEndpoint of) {
        return ask(LONGEST_CALL, requests -> peerPort(requests, of).revision());
    }

    /** The cluster that a member reports at its peer port. A probe asks there only if the client port fails. */
    public CompletionStage<ClusterId> clusterAtPeerPort(EtcdEndpoint of, Duration deadline) {
        return ask(deadline, it -> new PeerPortClient(it, of.peerUrl(), false, restored).readClusterInfo())
                .thenApply(PeerPortClient.ClusterInfo::cluster);
    }

    @Override
    public CompletionStage<PeerDetails> details(EtcdEndpoint member, Duration deadline) {
        return ask(withMargin(deadline), it -> it.get(settings.httpUrlOf(member), "/metrics", MemberMetrics::of))
                .thenApply(MemberMetrics::details);
    }

    @Override
    public CompletionStage<Boolean> connectsToPeerPort(EtcdEndpoint member, Duration deadline) {
        return ask(withMargin(deadline), it -> peerPort(it, member).connects());
    }

    /** Leaves time to report what is known. */
    private static Duration withMargin(Duration deadline) {
        Duration tenth = deadline.dividedBy(10);
        Duration most = Duration.ofMillis(200);
        return deadline.minus(tenth.compareTo(most) < 0 ? tenth : most);
    }

    @Override
    public CompletionStage<MemberList> members(EtcdEndpoint via, boolean quorumRead) {
        return call(via, api -> api.members(quorumRead));
    }

    @Override
    public CompletionStage<List<Member>> change(EtcdEndpoint via, MembershipChange change) {
        return call(via, api -> api.change(change));
    }

    @Override
    public CompletionStage<Void> transferLeadership(EtcdEndpoint leader, MemberId target) {
        return call(leader, api -> api.transferLeadership(target));
    }

    @Override
    public Duration lockLasts() {
        Duration threeCalls = settings.timeouts().change().multipliedBy(3);
        return threeCalls.compareTo(SHORTEST_LOCK) > 0 ? threeCalls : SHORTEST_LOCK;
    }

    @Override
    public CompletionStage<LockAttempt> lock(EtcdEndpoint via, String holder) {
        return lock(via, holder, lockLasts());
    }

    @Override
    public CompletionStage<LockAttempt> lock(EtcdEndpoint via, String holder, Duration timeToLive) {
        return call(via, api -> api.lock(holder, timeToLive));
    }

    @Override
    public CompletionStage<Void> unlock(EtcdEndpoint via, Lock lock) {
        return call(via, api -> {
            if (api.dialect().api() != lock.api()) {
                throw new EtcdException(Kind.UNSUPPORTED, via + " no longer supports the " + lock.api() + " API");
            }
            return api.unlock(lock);
        });
    }

    /** See {@link ChangeSource#confirmed}. */
    CompletionStage<ChangeSource.Confirmed> confirmed(EtcdEndpoint via) {
        return read(via, FOR_A_QUORUM, V3Api::confirmed);
    }

    @Override
    public CompletionStage<MemberSnapshot> snapshot(EtcdEndpoint via) {
        CompletionStage<OptionalLong> quota = quota(via);
        // The users are read first, so that the snapshot holds at least what it says.
        return usersVersion(via, OptionalLong.empty())
                .thenApply(OptionalLong::of)
                .exceptionally(_ -> OptionalLong.empty())
                .thenCompose(users -> timedStream(via).thenApply(it -> it.withUsersVersion(users)))
                .thenCombine(quota, MemberSnapshot::withQuota);
    }

    private CompletionStage<MemberSnapshot> timedStream(EtcdEndpoint via) {
        Instant asked = Threads.wallClock();
        return EtcdCallFutures.optional(confirmed(via))
                .thenCompose(quorum ->
                        stream(via).thenApply(it -> it.timed(quorum.map(_ -> asked), Threads.wallClock())));
    }

    /** See {@link ChangeSource#usersVersion}. The metric is used, because etcd 3.4 has no call for this, and the later call is a write to the log. */
    CompletionStage<Long> usersVersion(EtcdEndpoint of, OptionalLong last) {
        return metrics(of).thenApply(MemberMetrics::authRevision).thenCompose(revision -> {
            // etcd logs an error for each request without a login. Switching authentication off raises the revision.
            boolean unchanged = last.equals(OptionalLong.of(DatabaseStatus.usersVersion(revision, true)));
            CompletionStage<Boolean> requiresLogin =
                    unchanged ? CompletableFuture.completedFuture(true) : read(of, V3Api::requiresLogin);
            return requiresLogin.thenApply(it -> DatabaseStatus.usersVersion(revision, it));
        });
    }

    /** Empty also if the member does not answer. */
    public CompletionStage<OptionalLong> quota(EtcdEndpoint of) {
        return metrics(of).thenApply(MemberMetrics::quota).exceptionally(_ -> OptionalLong.empty());
    }

    /** The revision is read first, so that the snapshot holds at least what it says. */
    private CompletionStage<MemberSnapshot> stream(EtcdEndpoint via) {
        return call(via, api -> v3(api, via).status().thenCompose(status -> snapshot(v3(api, via), status)));
    }

    private static CompletionStage<MemberSnapshot> snapshot(V3Api api, MemberStatus status) {
        GrpcCall call = new GrpcCall(
                api.requests().connections(), api.grpcUrl(), "Maintenance/Snapshot", SILENCE_OF_A_SNAPSHOT);
        String version = api.dialect().version().text();
        CompletionStage<MemberList> members = api.members(false);
        CompletionStage<Optional<String>> token = api.token();
        return members.thenCompose(list -> token.thenCompose(it -> call.start(new ProtobufWriter(), it))
                .thenApply(data -> new MemberSnapshot(
                        status.cluster(),
                        status.self(),
                        list.members(),
                        version,
                        status.revision(),
                        new SnapshotStream(data))));
    }

    @Override
    public CompletionStage<Void> preload(EtcdEndpoint of, Duration deadline) {
        return status(of)
                .thenCompose(status -> status.database().inUse() < SMALL_DATABASE_BYTES
                        ? CompletableFuture.<Void>completedFuture(null)
                        : call(of, deadline, api -> v3(api, of).readDatabase()))
                .exceptionally(_ -> null);
    }

    @Override
    public CompletionStage<KeysHash> hash(EtcdEndpoint via, long revision, Duration deadline) {
        return ask(deadline, requests -> peerPort(requests, via).hash(revision));
    }

    @Override
    public CompletionStage<MemberStatus> status(EtcdEndpoint of) {
        return read(of, V3Api::status);
    }

    @Override
    public CompletionStage<List<String>> keys(EtcdEndpoint via, String prefix) {
        return call(via, api -> v3(api, via).keys(prefix));
    }

    @Override
    public CompletionStage<Void> put(EtcdEndpoint via, String key, String value) {
        return call(via, api -> v3(api, via).put(key, value));
    }

    @Override
    public CompletionStage<Void> delete(EtcdEndpoint via, String key) {
        return call(via, api -> v3(api, via).delete(key));
    }

    @Override
    public CompletionStage<Set<MemberId>> corruptMembers(EtcdEndpoint via) {
        return call(via, api -> v3(api, via).corruptMembers());
    }

    @Override
    public CompletionStage<Void> endCorrupt(EtcdEndpoint via, Set<MemberId> members) {
        return call(via, api -> v3(api, via).endCorrupt(members));
    }

    @Override
    public CompletionStage<Void> defragment(EtcdEndpoint via) {
        return call(via, LONGEST_CALL, api -> v3(api, via).defragment());
    }

    @Override
    public CompletionStage<Void> endNoSpace(EtcdEndpoint via) {
        return call(via, api -> v3(api, via).endNoSpace());
    }

    /** Adds an entry to the log by listing the alarms. That changes no key and no revision, and also works with a full database. */
    public CompletionStage<Void> appendToLog(EtcdEndpoint via) {
        return corruptMembers(via).thenRun(() -> {});
    }

    /** Fails if the member does not offer the v2 API. */
    public CompletionStage<Boolean> hasV2Keys(EtcdEndpoint of) {
        return read(of, api -> new V2Api(api.requests(), api.baseUrl(), api.dialect()).hasKeys());
    }

    /** Clears the alarms of all members but one. */
    public CompletionStage<Void> endAlarmsOfOthers(EtcdEndpoint via, MemberId own) {
        return call(via, api -> v3(api, via).endAlarmsOfOthers(own));
    }

    @Override
    public CompletionStage<MemberMetrics> metrics(EtcdEndpoint of) {
        return ask(settings.timeouts().change(), it -> it.get(settings.httpUrlOf(of), "/metrics", MemberMetrics::of));
    }

    @Override
    public CompletionStage<Long> received(EtcdEndpoint by, MemberId from) {
        return ask(
                settings.timeouts().change(),
                it -> it.get(
                        settings.httpUrlOf(by),
                        MemberMetrics.PATH,
                        reply -> MemberMetrics.of(reply.orRefusal()).receivedFrom(from)));
    }

    @Override
    public CompletionStage<Optional<Instant>> startedAt(EtcdEndpoint member) {
        return ask(settings.timeouts().probe(), it -> it.get(settings.httpUrlOf(member), "/metrics", MemberMetrics::of))
                .thenApply(MemberMetrics::startedAt);
    }

    @Override
    public ChangeSource changesOf(EtcdEndpoint member) {
        return new HttpChangeSource(this, member);
    }

    @Override
    public CompletionStage<Void> requireRoot(EtcdEndpoint via, Duration deadline) {
        return call(via, deadline, api -> v3(api, via).requireRoot());
    }

    /**
     * Why a scratch etcd denies this node the rights of root, if it does. A token is not tried, because that etcd does not know how the
     * cluster signs them.
     */
    public CompletionStage<Optional<String>> whyDenied(EtcdEndpoint scratch) {
        if (!connections.credentials().tokens().isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return requireRoot(scratch, LONGEST_CALL).handle((_, failure) -> {
            Optional<EtcdException> refusal = Optional.ofNullable(failure).map(EtcdException::of);
            if (refusal.isPresent() && refusal.get().kind() != Kind.DENIED) {
                throw refusal.get();
            }
            return refusal.map(EtcdException::detail);
        });
    }

    /** Gives a scratch etcd the raft message in a file, as a peer would. */
    public CompletionStage<Void> deliver(EtcdEndpoint scratch, ClusterId cluster, Path message) {
        return ask(LONGEST_CALL, requests -> peerPort(requests, scratch).deliver(cluster, message));
    }

    /** A call of the v3 API that changes nothing, and so reuses a connection. */
    <T> CompletionStage<T> read(EtcdEndpoint via, Function<V3Api, CompletionStage<T>> request) {
        return read(via, settings.timeouts().change(), request);
    }

    <T> CompletionStage<T> read(EtcdEndpoint via, Duration deadline, Function<V3Api, CompletionStage<T>> request) {
        return send(Purpose.QUESTION, via, deadline, api -> request.apply(v3(api, via)));
    }

    private static V3Api v3(VersionedEtcdApi api, EtcdEndpoint via) {
        if (api instanceof V3Api v3) {
            return v3;
        }
        throw new EtcdException(Kind.UNSUPPORTED, via + " speaks only etcd's v2 API, which cannot do this");
    }

    private <T> CompletionStage<T> call(EtcdEndpoint via, Function<VersionedEtcdApi, CompletionStage<T>> request) {
        return call(via, settings.timeouts().change(), request);
    }

    private <T> CompletionStage<T> call(
            EtcdEndpoint via, Duration deadline, Function<VersionedEtcdApi, CompletionStage<T>> request) {
        return send(Purpose.CHANGE, via, deadline, request);
    }

    private <T> CompletionStage<T> send(
            Purpose purpose,
            EtcdEndpoint via,
            Duration deadline,
            Function<VersionedEtcdApi, CompletionStage<T>> request) {
        TimedRequestSequence requests = new TimedRequestSequence(connections, purpose, deadline);
        return api(clientPort(requests, via), via).thenCompose(request).whenComplete((_, failure) -> {
            requests.close();
            if (failure != null && EtcdException.of(failure).kind() == Kind.UNSUPPORTED) {
                // The member may run another version now.
                dialects.remove(via.clientUrl());
            }
        });
    }

    private CompletionStage<VersionedEtcdApi> api(ClientPortClient port, EtcdEndpoint via) {
        Dialect known = dialects.get(via.clientUrl());
        if (known != null) {
            return CompletableFuture.completedFuture(port.speaking(known));
        }
        return port.version().thenCompose(port::find).thenApply(found -> {
            if (dialects.size() >= MOST_DIALECTS) {
                // Limits the cache; finding out again costs two requests.
                dialects.clear();
            }
            dialects.put(via.clientUrl(), found.api().dialect());
            return found.api();
        });
    }

    private <T> CompletionStage<T> ask(Duration deadline, Function<TimedRequestSequence, CompletionStage<T>> question) {
        TimedRequestSequence requests = new TimedRequestSequence(connections, Purpose.QUESTION, deadline);
        return question.apply(requests).whenComplete((_, _) -> requests.close());
    }

    private PeerPortClient peerPort(TimedRequestSequence requests, EtcdEndpoint at) {
        return new PeerPortClient(
                requests,
                at.peerUrl(),
                settings.tlsStage().filter(TlsStage::mixesPeerSchemes).isPresent(),
                restored);
    }

    private ClientPortClient clientPort(TimedRequestSequence requests, EtcdEndpoint at) {
        return new ClientPortClient(requests, settings.httpUrlOf(at), at.clientUrl(), settings.api());
    }
}
