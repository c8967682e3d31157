package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.membership.rules.start.StartFacts.Stage;
import io.etcdaws.membership.rules.start.StartVerdict;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import java.util.Map;
import java.util.Optional;

/** Builds the gate of a node that knows only a part of an observation. */
public final class Gates {
    private Gates() {}

    /** The node has read its disk and the group's tag, and has asked no peer. */
    public static StartGate withoutPeers(Observation seen, DecisionPolicy policy) {
        StartFacts facts = new StartFacts(
                Stage.TAG,
                Optional.of(seen.self().id()),
                Optional.of(seen.self()),
                seen.files(),
                Optional.of(seen.group()),
                Map.of(),
                Optional.empty());
        return new StartGate(facts, policy);
    }

    public static StartGate withoutPeers(Scene scene) {
        return withoutPeers(scene.observation(), scene.policy());
    }

    public static boolean asksPeers(Scene scene) {
        return withoutPeers(scene).judge() instanceof StartVerdict.Needs;
    }
}
