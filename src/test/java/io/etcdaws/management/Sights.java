package io.etcdaws.management;

import static io.etcdaws.Samples.CLUSTER;
import static io.etcdaws.Samples.SELF;
import static io.etcdaws.Samples.T0;
import static io.etcdaws.Samples.address;

import io.etcdaws.Samples;
import io.etcdaws.etcd.ChangeOutcome;
import io.etcdaws.membership.Address;
import io.etcdaws.membership.ClusterId;
import io.etcdaws.membership.ClusterMark;
import io.etcdaws.membership.ClusterView;
import io.etcdaws.membership.Condition;
import io.etcdaws.membership.Continuity;
import io.etcdaws.membership.DataDirectory;
import io.etcdaws.membership.Decision;
import io.etcdaws.membership.Decision.ChangeMembership;
import io.etcdaws.membership.Group;
import io.etcdaws.membership.InitialCluster;
import io.etcdaws.membership.InstanceState;
import io.etcdaws.membership.Member;
import io.etcdaws.membership.MemberId;
import io.etcdaws.membership.MembershipChange.Remove;
import io.etcdaws.membership.Notice;
import io.etcdaws.membership.Observation;
import io.etcdaws.membership.PeerState;
import io.etcdaws.membership.PeerState.Serving;
import io.etcdaws.membership.PeerUrl;
import io.etcdaws.membership.Reason;
import io.etcdaws.membership.Rule;
import io.etcdaws.reconcile.Audit;
import io.etcdaws.reconcile.Round;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Sample rounds for tests. In {@link #healthy}, the third of three members is silent, and a learner at 10.0.0.4 has not
 * started. This node is the first member and the leader.
 */
final class Sights {
    static final List<Member> MEMBERS = List.of(
            Samples.A,
            Samples.B,
            Samples.C,
            new Member(new MemberId(4), "", List.of(PeerUrl.parse("http://10.0.0.4:2380")), List.of(), true));

    private Sights() {}

    /** The audit record of an attempt to remove member 3. */
    static Audit audit(ChangeOutcome outcome) {
        ClusterView view = new ClusterView(CLUSTER, MEMBERS, Optional.empty(), Map.of(), Set.of());
        return new Audit(
                T0,
                SELF,
                new ChangeMembership(
                        new Remove(MEMBERS.get(2)),
                        view,
                        new Reason(Rule.REMOVE_DEAD_MEMBER, "its instance is terminated", List.of())),
                outcome);
    }

    static Serving serving(int self) {
        return serving(self, CLUSTER, true, false);
    }

    static Serving serving(int self, ClusterId cluster, boolean healthy, boolean learner) {
        return Samples.serving(cluster, new MemberId(self), MEMBERS, Optional.of(new MemberId(1)), healthy, learner);
    }

    static Observation healthy() {
        return observation("InService", Optional.empty(), peers());
    }

    static Map<Address, PeerState> peers() {
        return Map.of(
                address(1),
                serving(1),
                address(2),
                serving(2),
                address(3),
                new PeerState.Silent("<b>no</b> answer & \"none\""),
                address(4),
                new PeerState.NotServing());
    }

    static Observation observation(String lifecycle, Optional<Notice> notice, Map<Address, PeerState> peers) {
        Group group = new Group(
                "etcd",
                3,
                List.of(
                        Samples.instance("i-0000000a", "10.0.0.1", lifecycle, InstanceState.RUNNING),
                        Samples.instance(2),
                        Samples.instance(3)),
                Optional.of(ClusterMark.of(CLUSTER)));
        return Samples.observation(T0, SELF, group, DataDirectory.UNIDENTIFIED, peers)
                .with(Continuity.none().withNotice(notice, T0, false));
    }

    static Reason reason(Rule rule) {
        return new Reason(rule, "so it is", List.of("seen by <script>alert(1)</script>"));
    }

    static Decision converged() {
        return new Decision.Converged(
                new InitialCluster(InitialCluster.State.EXISTING, "i-0000000a", List.of(), "", false),
                reason(Rule.NO_CHANGE_NEEDED));
    }

    static Decision refusal() {
        return new Decision.Refuse("start the others", reason(Rule.WAIT_FOR_QUORUM));
    }

    /** A round of two seconds, followed by a pause of 30 s. A refusal counts as a failed round. */
    static Round round(long number, Observation seen, Decision decided, Condition... conditions) {
        boolean converged = decided instanceof Decision.Converged;
        return new Round(
                number,
                T0,
                Duration.ofSeconds(2),
                Optional.of(seen),
                Optional.of(decided),
                List.of(conditions),
                converged ? "all is as it should be" : "waiting",
                decided instanceof Decision.Refuse,
                true,
                converged,
                Duration.ofSeconds(30));
    }

    /** A round that failed because AWS did not answer. */
    static Round failed(long number) {
        return new Round(
                number,
                T0,
                Duration.ofSeconds(2),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                "AWS did not answer",
                true,
                true,
                false,
                Duration.ofSeconds(30));
    }
}
