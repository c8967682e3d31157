package io.etcdaws.platform.etcd.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Forming;
import io.etcdaws.model.PeerState.HoldsData;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Rejected;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.platform.etcd.EtcdCallFutures;
import io.etcdaws.platform.etcd.EtcdClient.MemberList;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.platform.etcd.MemberStatus;
import io.etcdaws.platform.etcd.client.ClientPortClient.Found;
import io.etcdaws.platform.etcd.client.PeerPortClient.ClusterInfo;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** Probes the client port, and the peer port if that does not answer. {@code EtcdClient#probe} documents the result. */
record PeerProbe(TimedRequestSequence requests, ClientPortClient clientPort, PeerPortClient peerPort) {
    /** When to ask a second question as well. */
    private static final Duration LATE = Duration.ofMillis(300);

    /** Any other failure means that something is there, and rejects the request. */
    private static final Set<Kind> NO_ANSWER = Set.of(Kind.CONNECTION_REFUSED, Kind.NO_CONNECTION, Kind.TIMED_OUT);

    /** Never fails. */
    CompletionStage<PeerState> run() {
        ClientQuestion client = askClientPort();
        CompletionStage<ClusterInfo> peer = ifFailedOrLate(client.state(), peerPort::readClusterInfo);
        // A login needs a quorum, and the health check needs no login.
        CompletableFuture<Boolean> lacksQuorum = requests.login().isEmpty()
                ? completedFuture(false)
                : ifFailedOrLate(client.state(), clientPort::healthy)
                        .handle((healthy, failure) -> failure == null && !healthy)
                        .toCompletableFuture();
        return client.orElse(failed -> EtcdCallFutures.branch(
                peer,
                info -> AuthenticatedGateway.isUnansweredLogin(failed.why())
                                && lacksQuorum.getNow(false)
                                && !info.forming()
                        ? completedFuture(new HoldsData(info.cluster(), info.members(), info.clusterVersion()))
                        : combine(failed, info),
                why -> completedFuture(failed.with(why))));
    }

    private ClientQuestion askClientPort() {
        CompletableFuture<VersionReply> version = clientPort.version().toCompletableFuture();
        return new ClientQuestion(version, version.thenCompose(clientPort::find).thenCompose(this::readMember));
    }

    /** etcd may have started between the two questions. It opens its client port before its peer port answers, so only a second refusal counts. */
    private CompletionStage<PeerState> combine(ClientFailure failed, ClusterInfo info) {
        return failed.why().kind() == Kind.CONNECTION_REFUSED && !info.forming()
                ? askClientPort().orElse(again -> completedFuture(again.with(info)))
                : completedFuture(failed.with(info));
    }

    /** Asks a second question. Never completes if the first one is answered in time. */
    private <T> CompletionStage<T> ifFailedOrLate(CompletionStage<?> first, Supplier<CompletionStage<T>> second) {
        CompletableFuture<Boolean> needed = new CompletableFuture<>();
        first.whenComplete((_, failure) -> needed.complete(failure != null));
        requests.after(LATE, () -> needed.complete(true));
        return needed.thenCompose(ask -> ask ? second.get() : new CompletableFuture<>());
    }

    /** Collects what the member reports in time. */
    private CompletionStage<PeerState> readMember(Found found) {
        if (found.status().learner()) {
            return readLearner(found);
        }
        VersionedEtcdApi api = found.api();
        if (found.status().leader().isEmpty()) {
            // Without a leader, requests that need a quorum would time out.
            return collect(found, api.members(false), completedFuture(false));
        }
        if (!api.dialect().readsThroughQuorum()) {
            return collect(found, api.members(false), clientPort.healthy());
        }
        CompletionStage<MemberList> confirmed = api.members(true);
        CompletionStage<MemberList> local = ifFailedOrLate(confirmed, () -> api.members(false));
        CompletionStage<Boolean> healthy = EtcdCallFutures.branch(
                confirmed,
                // A list that a quorum has confirmed says the same as etcd's health check, which costs another request.
                _ -> completedFuture(!found.status().database().corrupt()),
                // These two refusals say nothing about the quorum.
                why -> why.kind() == Kind.DENIED || why.kind() == Kind.LEARNER
                        ? clientPort.healthy()
                        : completedFuture(false));
        return collect(found, confirmed.exceptionallyCompose(_ -> local), healthy);
    }

    /** A learner lists the members only on its peer port. That list is needed only without a quorum, when no voter may be left to give one. */
    private CompletionStage<PeerState> readLearner(Found found) {
        CompletionStage<Boolean> health = found.status().leader().isEmpty()
                ? completedFuture(false)
                : clientPort.healthy().exceptionally(_ -> false);
        // A learner keeps the name of a dead leader, and its health check may then use up the time of the probe.
        CompletionStage<List<Member>> list = peerPort.readClusterInfo()
                .thenApply(info -> info.cluster().equals(found.status().cluster()) ? info.members() : List.<Member>of())
                .exceptionally(_ -> List.of());
        return health.thenCompose(healthy -> healthy
                ? completedFuture(serving(found, List.of(), true))
                : list.thenApply(members -> serving(found, members, false)));
    }

    private static CompletionStage<PeerState> collect(
            Found found, CompletionStage<MemberList> list, CompletionStage<Boolean> health) {
        return list.thenApply(MemberList::members)
                .exceptionally(_ -> List.of())
                .thenCombine(health.exceptionally(_ -> false), (members, healthy) -> serving(found, members, healthy));
    }

    private static Serving serving(Found found, List<Member> members, boolean healthy) {
        MemberStatus status = found.status();
        return new Serving(
                status.cluster(),
                status.self(),
                members,
                status.leader(),
                healthy,
                status.learner(),
                new PeerState.Versions(
                        found.api().dialect().version().text(),
                        found.api().dialect().version().cluster(),
                        found.api().dialect().api()),
                new PeerState.RaftPosition(status.term(), status.index()),
                status.database());
    }

    private record ClientQuestion(CompletableFuture<VersionReply> version, CompletionStage<PeerState> state) {
        CompletionStage<PeerState> orElse(Function<ClientFailure, CompletionStage<PeerState>> ifFailed) {
            return state.exceptionallyCompose(failure ->
                    ifFailed.apply(new ClientFailure(EtcdException.of(failure), !version.isCompletedExceptionally())));
        }
    }

    /** Combines a failure of the client port with the result of the peer port, as in the table in ARCHITECTURE.md. */
    private record ClientFailure(EtcdException why, boolean beganToAnswer) {
        PeerState with(ClusterInfo info) {
            String detail = why.detail() + "; its peer port reports cluster version " + info.clusterVersion()
                    + " of cluster " + info.cluster();
            if (isDecisive()) {
                return stalledOrRejected(detail, !info.forming());
            }
            if (info.forming()) {
                return new Forming(info.cluster(), info.members());
            }
            return why.kind() == Kind.TIMED_OUT
                    ? new HoldsData(info.cluster(), info.members(), info.clusterVersion())
                    : new Rejected(
                            detail + ". etcd runs there, but its client port cannot be reached from this node", true);
        }

        PeerState with(EtcdException ofPeerPort) {
            String detail = why.detail() + "; " + ofPeerPort.detail();
            if (isDecisive()) {
                return stalledOrRejected(detail, false);
            }
            if (why.kind() == Kind.CONNECTION_REFUSED && ofPeerPort.kind() == Kind.CONNECTION_REFUSED) {
                return new NotServing();
            }
            boolean connected = why.kind() == Kind.TIMED_OUT && ofPeerPort.kind() == Kind.TIMED_OUT;
            return NO_ANSWER.contains(ofPeerPort.kind()) ? new Silent(detail, false, connected) : new Rejected(detail);
        }

        /** Whether the peer port makes no difference. */
        private boolean isDecisive() {
            return beganToAnswer || !NO_ANSWER.contains(why.kind());
        }

        private PeerState stalledOrRejected(String detail, boolean runs) {
            boolean stalled =
                    NO_ANSWER.contains(why.kind()) || why.kind() == Kind.BROKEN || why.kind() == Kind.UNDECIDED;
            return beganToAnswer && stalled
                    ? new Silent(detail, runs, runs && why.kind() == Kind.TIMED_OUT)
                    : new Rejected(detail, runs);
        }
    }
}
