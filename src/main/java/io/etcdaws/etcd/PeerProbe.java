package io.etcdaws.etcd;

import io.etcdaws.etcd.ClientPort.Found;
import io.etcdaws.etcd.EtcdClient.MemberList;
import io.etcdaws.etcd.EtcdException.Kind;
import io.etcdaws.etcd.MembersApi.Status;
import io.etcdaws.etcd.PeerPort.ClusterInfo;
import io.etcdaws.membership.Member;
import io.etcdaws.membership.PeerState;
import io.etcdaws.membership.PeerState.Forming;
import io.etcdaws.membership.PeerState.HoldsData;
import io.etcdaws.membership.PeerState.NotServing;
import io.etcdaws.membership.PeerState.Rejected;
import io.etcdaws.membership.PeerState.Serving;
import io.etcdaws.membership.PeerState.Silent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Probes the client port, and the peer port if that does not answer. {@link EtcdClient#probe} documents the result. */
record PeerProbe(Conversation conversation, ClientPort clientPort, PeerPort peerPort) {
    private enum PortResult {
        ANSWERED,
        REFUSED,
        NO_CONNECTION,
        /** Connected, but no answer. */
        MUTE,
        /** The first answers arrived, the later ones did not. */
        STALLED,
        REJECTED
    }

    /** A port's answer or failure. */
    private record Side<T>(Optional<T> answer, PortResult result, String detail) {}

    /** When to ask the other port as well. */
    private static final Duration LATE = Duration.ofMillis(300);

    /** Never fails. */
    CompletionStage<PeerState> run() {
        CompletionStage<Side<PeerState>> client = askClientPort();
        CompletionStage<Optional<Side<ClusterInfo>>> peer = unless(
                client.thenApply(side -> side.answer().isPresent()),
                () -> side(peerPort.readClusterInfo(), PeerProbe::result).thenApply(Optional::of));
        return client.thenCompose(side -> side.answer().isPresent()
                ? CompletableFuture.completedFuture(side.answer().get())
                : peer.thenApply(info -> classify(side, info.orElseThrow())));
    }

    /** Asks a second question if the first fails or is late. */
    private <T> CompletionStage<Optional<T>> unless(
            CompletionStage<Boolean> useful, Supplier<CompletionStage<Optional<T>>> question) {
        CompletableFuture<Boolean> instead = new CompletableFuture<>();
        useful.thenAccept(it -> instead.complete(!it));
        conversation.after(LATE, () -> instead.complete(true));
        return instead.thenCompose(
                asked -> asked ? question.get() : CompletableFuture.completedFuture(Optional.empty()));
    }

    private CompletionStage<Side<PeerState>> askClientPort() {
        return side(clientPort.version(), PeerProbe::result)
                .thenCompose(side -> side.answer().isPresent()
                        ? side(clientPort.find(side.answer().get()).thenCompose(this::serving), PeerProbe::laterResult)
                        : CompletableFuture.completedFuture(
                                new Side<>(Optional.empty(), side.result(), side.detail())));
    }

    /** Collects what the member reports in time. */
    private CompletionStage<PeerState> serving(Found found) {
        Status status = found.status();
        if (status.leader().isEmpty()) {
            // Without a leader, requests that need a quorum would time out.
            return optional(found.api().members(false))
                    .thenApply(list -> serving(found, list.map(MemberList::members), false));
        }
        CompletionStage<QuorumRead> quorum = found.api().dialect().readsThroughQuorum()
                ? found.api().members(true).handle(QuorumRead::of)
                : CompletableFuture.completedFuture(QuorumRead.IMPOSSIBLE);
        CompletionStage<Optional<MemberList>> local = unless(
                quorum.thenApply(read -> read.list().isPresent()),
                () -> optional(found.api().members(false)));
        CompletionStage<Boolean> health = quorum.thenCompose(read -> isHealthy(status, read));
        return quorum.thenCombine(
                        local, (read, own) -> read.list().or(() -> own).map(MemberList::members))
                .thenCombine(health, (members, healthy) -> serving(found, members, healthy));
    }

    /** A member list that a quorum has confirmed says the same as etcd's health check, which costs another request. */
    private CompletionStage<Boolean> isHealthy(Status status, QuorumRead read) {
        return read.list().isEmpty() && read.granted()
                ? optional(clientPort.healthy()).thenApply(it -> it.orElse(false))
                : CompletableFuture.completedFuture(
                        read.granted() && !status.database().corrupt());
    }

    /**
     * The result of a read through a quorum.
     *
     * @param granted whether the read succeeded, or failed for a reason that says nothing about the quorum
     */
    private record QuorumRead(boolean granted, Optional<MemberList> list) {
        static final QuorumRead IMPOSSIBLE = new QuorumRead(true, Optional.empty());

        static QuorumRead of(MemberList list, @Nullable Throwable failure) {
            if (failure == null) {
                return new QuorumRead(true, Optional.of(list));
            }
            Kind kind = EtcdException.of(failure).kind();
            return new QuorumRead(kind == Kind.DENIED || kind == Kind.LEARNER, Optional.empty());
        }
    }

    private static Serving serving(Found found, Optional<List<Member>> members, boolean healthy) {
        Status status = found.status();
        return new Serving(
                status.cluster(),
                status.self(),
                members.orElse(List.of()),
                status.leader(),
                healthy,
                status.learner(),
                found.api().dialect().version().text(),
                found.api().dialect().version().cluster(),
                status.term(),
                status.index(),
                status.database(),
                found.api().dialect().api());
    }

    /** Implements the table of {@link EtcdClient#probe}. */
    private static PeerState classify(Side<PeerState> client, Side<ClusterInfo> peer) {
        String detail = client.detail() + "; " + describe(peer);
        if (client.result() == PortResult.REJECTED) {
            return new Rejected(detail);
        }
        if (client.result() == PortResult.STALLED) {
            return new Silent(detail);
        }
        if (peer.answer().isPresent()) {
            return member(client.result(), peer.answer().get(), detail);
        }
        if (peer.result() == PortResult.REJECTED) {
            return new Rejected(detail);
        }
        return client.result() == PortResult.REFUSED && peer.result() == PortResult.REFUSED
                ? new NotServing()
                : new Silent(detail);
    }

    private static PeerState member(PortResult ofClient, ClusterInfo info, String detail) {
        if (info.forming()) {
            return new Forming(info.cluster(), info.members());
        }
        return ofClient == PortResult.MUTE
                ? new HoldsData(info.cluster(), info.members(), info.clusterVersion())
                : new Rejected(detail + ". etcd runs there, but its client port cannot be reached from this node");
    }

    private static String describe(Side<ClusterInfo> peer) {
        return peer.answer()
                .map(info -> "its peer port reports cluster version " + info.clusterVersion() + " of cluster "
                        + info.cluster())
                .orElse(peer.detail());
    }

    private static PortResult result(EtcdException failure) {
        return switch (failure.kind()) {
            case CONNECTION_REFUSED -> PortResult.REFUSED;
            case NO_CONNECTION -> PortResult.NO_CONNECTION;
            case TIMED_OUT -> PortResult.MUTE;
            default -> PortResult.REJECTED;
        };
    }

    private static PortResult laterResult(EtcdException failure) {
        return switch (failure.kind()) {
            case CONNECTION_REFUSED, NO_CONNECTION, TIMED_OUT, BROKEN, UNDECIDED -> PortResult.STALLED;
            default -> PortResult.REJECTED;
        };
    }

    private static <T> CompletionStage<Side<T>> side(
            CompletionStage<T> asked, Function<EtcdException, PortResult> result) {
        return asked.handle((answer, failure) -> {
            if (failure == null) {
                return new Side<>(Optional.of(answer), PortResult.ANSWERED, "");
            }
            EtcdException why = EtcdException.of(failure);
            return new Side<>(Optional.empty(), result.apply(why), String.valueOf(why.getMessage()));
        });
    }

    private static <T> CompletionStage<Optional<T>> optional(CompletionStage<T> asked) {
        return asked.handle((answer, failure) -> failure == null ? Optional.of(answer) : Optional.empty());
    }
}
