package io.etcdaws.simulation.etcd;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.MembershipChange.Add;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.MembershipChange.Update;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.simulation.etcd.EtcdModel.Version;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Models {@code strict-reconfig-check}: a member checks a membership change against its own view before proposing it.
 */
final class ReconfigCheck {
    private static final String TOO_FEW_STARTED = "re-configuration failed due to not enough started members";

    private final EtcdModel etcd;
    private final SimulatedEtcd self;
    private final ClusterState state;
    private final List<Member> voters;

    ReconfigCheck(EtcdModel etcd, SimulatedEtcd self) {
        this.etcd = etcd;
        this.self = self;
        this.state = self.state();
        this.voters = state.voters();
    }

    Optional<EtcdException> refusal(MembershipChange change) {
        boolean unknown =
                change.changedMember().filter(id -> state.find(id).isEmpty()).isPresent();
        if (unknown) {
            return refuse(Kind.NOT_FOUND, "member not found");
        }
        return switch (change) {
            case Add add -> check(add);
            case Remove remove -> check(remove);
            case Promote promote -> check(promote);
            case Update update -> check(update);
        };
    }

    private Optional<EtcdException> check(Update update) {
        return duplicate(update.peerUrl(), state.find(update.member().id()).orElseThrow());
    }

    private Optional<EtcdException> check(Add add) {
        long started = started(voters);
        boolean restoring = voters.size() == 1 && started == 1;
        if (!add.learner() && !restoring && started < ClusterView.quorumOf(voters.size() + 1)) {
            return refuse(Kind.NOT_NOW, TOO_FEW_STARTED);
        }
        int connected = etcd.connectedVoters(self);
        int needed = etcd.version == Version.V3_5 ? ClusterView.quorumOf(voters.size() + 1) : voters.size();
        if (voters.size() > 1 && connected < needed) {
            return refuse(Kind.NOT_NOW, "unhealthy cluster");
        }
        boolean noRoom = add.learner()
                && state.members().stream().filter(Member::learner).count() >= etcd.mostLearners;
        return duplicate(add.peerUrl(), null)
                .or(() -> noRoom
                        ? refuse(Kind.TOO_MANY_LEARNERS, "too many learner members in cluster")
                        : Optional.empty());
    }

    private Optional<EtcdException> check(Remove remove) {
        Member member = state.find(remove.member().id()).orElseThrow();
        if (member.learner()) {
            return Optional.empty();
        }
        List<Member> left =
                voters.stream().filter(voter -> !voter.equals(member)).toList();
        if (left.isEmpty() || started(left) < ClusterView.quorumOf(left.size())) {
            return refuse(Kind.NOT_NOW, TOO_FEW_STARTED);
        }
        // A member that is down does not contribute to the quorum, so it may be removed.
        if (!member.id().equals(self.self()) && etcd.seenDown(self, member.id())) {
            return Optional.empty();
        }
        return notNowIf(etcd.connectedVoters(self) - 1 < 1 + (voters.size() - 1) / 2, "unhealthy cluster");
    }

    private Optional<EtcdException> check(Promote promote) {
        Member member = state.find(promote.member().id()).orElseThrow();
        if (member.voter()) {
            return refuse(Kind.NOT_A_LEARNER, "can only promote a learner member");
        }
        if (!hasCaughtUp(member)) {
            return refuse(Kind.NOT_NOW, "can only promote a learner member which is in sync with leader");
        }
        return notNowIf(started(voters) + 1 < ClusterView.quorumOf(voters.size() + 1), TOO_FEW_STARTED);
    }

    private boolean hasCaughtUp(Member learner) {
        return etcd.processesOf(learner.id())
                .anyMatch(process ->
                        etcd.reach(self, process) && process.disk.lastIndex() * 10 >= self.disk.lastIndex() * 9);
    }

    private Optional<EtcdException> duplicate(PeerUrl url, @Nullable Member except) {
        return state.members().stream()
                        .filter(member -> !member.equals(except))
                        .anyMatch(member -> member.peerUrls().contains(url))
                ? refuse(Kind.DUPLICATE_URL, "Peer URLs already exists")
                : Optional.empty();
    }

    /** etcd counts every named member as started, even if the name only comes from the initial cluster. */
    private static long started(List<Member> members) {
        return members.stream().filter(member -> !member.name().isEmpty()).count();
    }

    private static Optional<EtcdException> refuse(Kind kind, String message) {
        return Optional.of(new EtcdException(kind, "etcdserver: " + message));
    }

    private static Optional<EtcdException> notNowIf(boolean refused, String message) {
        return refused ? refuse(Kind.NOT_NOW, message) : Optional.empty();
    }
}
