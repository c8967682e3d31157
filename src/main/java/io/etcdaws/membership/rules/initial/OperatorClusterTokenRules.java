package io.etcdaws.membership.rules.initial;

import io.etcdaws.model.DecisionPolicy;
import java.util.Optional;

/**
 * Lets etcd start with an {@code --initial-cluster-token} of its own: etcd exits if the peers file sets one, too.
 *
 * <p>A plain peers file therefore has a token in only two cases. A cluster that the group's tag announces as a replacement
 * needs it, because it must get the announced id, and never the old one. A cluster whose id shows that its token came from the file keeps it.
 */
public final class OperatorClusterTokenRules {
    private OperatorClusterTokenRules() {}

    /** Returns whether the peers file of a new cluster leaves the token to etcd. */
    public static boolean applies(DecisionPolicy policy, Optional<String> predecessor) {
        return !policy.bootstrap().uniqueToken() && predecessor.isEmpty();
    }

    /** Returns whether etcd may have this token as a flag, so that it must stay out of the peers file. Only the configured token can be a flag. */
    public static boolean mayBe(String token, DecisionPolicy policy) {
        return !policy.bootstrap().uniqueToken()
                && token.equals(policy.bootstrap().clusterToken());
    }

    /** Returns the text to add to the reason when a cluster forms without {@code peers-file.unique-token}, or an empty text if that setting is on. */
    public static String remark(DecisionPolicy policy, Optional<String> predecessor) {
        if (policy.bootstrap().uniqueToken()) {
            return "";
        }
        return predecessor.isEmpty()
                ? ". etcd uses its own cluster token, because peers-file.unique-token is off"
                : ". The peers file sets a new cluster token, so etcd must start without --initial-cluster-token";
    }
}
