package io.etcdaws.health.server;

import static io.etcdaws.Samples.CLUSTER;
import static io.etcdaws.Samples.M0;
import static io.etcdaws.Samples.SELF;
import static io.etcdaws.Samples.T0;
import static io.etcdaws.Samples.address;
import static java.util.Optional.empty;

import io.etcdaws.Samples;
import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.report.MembershipAuditRecord;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.platform.config.Defaults;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Sample rounds for tests. In {@link #healthy}, the third of three members is silent, and a learner at 10.0.0.4 has not
 * started. This node is the first member and the leader.
 */
public final class SampleRounds {
    static final List<Member> MEMBERS = List.of(
            Samples.A,
            Samples.B,
            Samples.C,
            new Member(new MemberId(4), "", List.of(PeerUrl.parse("http://10.0.0.4:2380")), List.of(), true));

    static final Finding ONE_ZONE = new Finding(Finding.Kind.FEW_ZONES, "one zone", "use two");

    private static final List<PeerState> PEERS = List.of(
            serving(1), serving(2), new PeerState.Silent("<b>no</b> answer & \"none\""), new PeerState.NotServing());

    private SampleRounds() {}

    /** The audit record of an attempt to remove member 3. */
    public static MembershipAuditRecord audit(ChangeOutcome outcome) {
        ClusterView view = new ClusterView(CLUSTER, MEMBERS, empty(), Map.of(), Set.of());
        DecisionReason reason =
                new DecisionReason(Rule.REMOVE_DEAD_MEMBER, "its instance\nis terminated", List.of("one", "two"));
        return new MembershipAuditRecord(T0, SELF, new ChangeMembership(new Remove(Samples.C), view, reason), outcome);
    }

    static Serving serving(int self) {
        return serving(self, CLUSTER, true, false);
    }

    static Serving serving(int self, ClusterId cluster, boolean healthy, boolean learner) {
        return Samples.serving(cluster, new MemberId(self), MEMBERS, Optional.of(new MemberId(1)), healthy, learner);
    }

    static Observation healthy() {
        return inLifecycle("InService");
    }

    static Observation inLifecycle(String lifecycle) {
        return observation(lifecycle, empty(), PEERS);
    }

    static Observation withNotice(TerminationNotice.Kind kind, String detail) {
        return observation("InService", Optional.of(new TerminationNotice(kind, detail)), PEERS);
    }

    /** The peers are at 10.0.0.1, 10.0.0.2 and so on. */
    static Observation withPeers(PeerState... peers) {
        return observation("InService", empty(), List.of(peers));
    }

    private static Observation observation(
            String lifecycle, Optional<TerminationNotice> notice, List<PeerState> states) {
        Map<HostAddress, PeerState> peers = new HashMap<>();
        states.forEach(state -> peers.put(address(peers.size() + 1), state));
        Instance self = Samples.instance("i-0000000a", "10.0.0.1", lifecycle, InstanceState.RUNNING);
        List<Instance> instances = List.of(self, Samples.instance(2), Samples.instance(3));
        ScalingGroup group = new ScalingGroup("etcd", 3, instances, Optional.of(ClusterTag.of(CLUSTER)));
        return Defaults.of(Samples.observation(M0, SELF, group, DataDirectory.UNIDENTIFIED, peers))
                .with("process.lifecycle.notice", notice)
                .build();
    }

    static DecisionReason reason(Rule rule) {
        return new DecisionReason(rule, "so it is", List.of("seen by <script>alert(1)</script>"));
    }

    static RoundResult converged(Observation seen, Finding... conditions) {
        InitialCluster content = new InitialCluster(InitialCluster.State.EXISTING, "i-0000000a", List.of(), "", false);
        return round(seen, new Decision.Converged(content, reason(Rule.NO_CHANGE_NEEDED)), conditions);
    }

    static RoundResult refused(Observation seen, Finding... conditions) {
        return round(seen, new Decision.Refuse("start the others", reason(Rule.WAIT_FOR_QUORUM)), conditions);
    }

    /** A round that failed because AWS did not answer. */
    static RoundResult failed(long number) {
        return round(number, empty(), empty());
    }

    static RoundResult lockedOut() {
        String result = "waiting for another etcd-aws process on this machine";
        Duration second = Duration.ofSeconds(1);
        return new RoundResult(
                1,
                new RoundResult.Timing(M0, second, second),
                empty(),
                empty(),
                List.of(),
                result,
                false,
                false,
                false);
    }

    static RoundResult round(Observation seen, Decision decided, Finding... conditions) {
        return round(1, Optional.of(seen), Optional.of(decided), conditions);
    }

    /** A round of two seconds, followed by a pause of 30 s. A refusal counts as a failed round. */
    private static RoundResult round(
            long number, Optional<Observation> seen, Optional<Decision> made, Finding... found) {
        boolean converged = made.filter(Decision.Converged.class::isInstance).isPresent();
        boolean failed = made.map(Decision.Refuse.class::isInstance).orElse(true);
        String result = made.map(Decision::summary).orElse("AWS did not answer");
        Duration took = Duration.ofSeconds(2);
        Duration pause = Duration.ofSeconds(30);
        return new RoundResult(
                number,
                new RoundResult.Timing(M0, took, pause),
                seen,
                made,
                List.of(found),
                result,
                failed,
                true,
                converged);
    }
}
