package io.etcdaws.simulation.etcd;

import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.model.Observation;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats a round as one line of the transcript. */
public final class Transcript {
    private Transcript() {}

    public static String round(RoundResult round) {
        String seen = round.observation().map(Transcript::seen).orElse("nothing");
        String decided = round.decision()
                .map(decision -> decision.summary() + " [" + decision.reason().rule() + ": "
                        + decision.reason().why() + "]")
                .orElse("nothing");
        return "saw " + seen + "; decided to " + decided + "; " + round.result();
    }

    private static String seen(Observation observation) {
        return observation.group().instances().stream()
                        .map(instance -> instance.id() + " "
                                + instance.lifecycle().map(Object::toString).orElse("?") + "/" + instance.state())
                        .collect(Collectors.joining(", ", "{", "}"))
                + ", data " + observation.dataDirectory() + ", "
                + observation.peers().entrySet().stream()
                        .sorted(Map.Entry.comparingByKey())
                        .map(peer -> peer.getKey() + " " + peer.getValue().describe())
                        .collect(Collectors.joining(", "));
    }
}
