package io.etcdaws.membership.rules.lifecycle;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.tag.TlsStage;
import java.util.Optional;

/** Keeps a node out of a cluster in another {@link TlsStage}. Without certificates it would look healthy, but could not dial the other members. */
public final class TlsStageJoinRules {
    /** Also for the other nodes, which only see that an instance does not join. */
    public static final String FIX_TEMPLATE =
            "give setup the option --tls-authority in the launch template, as on the members, and replace the instance";

    private TlsStageJoinRules() {}

    public static Optional<Decision> ofSelf(ClusterView view, Observation seen, DecisionPolicy policy, Rule rule) {
        String waitingFor = "this node to have the cluster's TLS stage";
        return switch (seen.group().record().tls()) {
            case ReadResult.Absent() -> Optional.empty();
            case ReadResult.Unreadable(String why) ->
                Optional.of(Wait.untilSafe(waitingFor, "install the version of the members", rule.because(why)));
            case ReadResult.Known(TlsStage stage) -> {
                TlsStage own = policy.tlsStage().orElse(TlsStage.impliedBy(policy.peerScheme()));
                // A voter that the command has not reached yet must come back, as after a restore.
                boolean hasVoted =
                        seen.group().record().markOf(seen.self().id()).isPresent();
                // The tag may be from an earlier cluster, or the group may have come back from an earlier launch
                // template.
                boolean isLikeAll =
                        view.voters().stream().allMatch(it -> TlsStage.of(it).equals(Optional.of(own)));
                yield own == stage.ofNodes() || isLikeAll || (hasVoted && own.worksWith(stage))
                        ? Optional.empty()
                        : Optional.of(Wait.untilSafe(
                                waitingFor,
                                fix(own, stage, policy),
                                rule.because("the cluster has the TLS stage " + stage + ", and this node has " + own)));
            }
        };
    }

    private static Fix fix(TlsStage own, TlsStage stage, DecisionPolicy policy) {
        return own == TlsStage.OFF && policy.tlsStage().isEmpty()
                ? Fix.of(FIX_TEMPLATE)
                : Fix.of(
                        "give it the cluster's stage",
                        own.isBefore(stage) ? EtcdAwsCommand.ENABLE_TLS : EtcdAwsCommand.DISABLE_TLS);
    }
}
