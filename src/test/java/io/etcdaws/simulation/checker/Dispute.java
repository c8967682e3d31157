package io.etcdaws.simulation.checker;

import io.etcdaws.model.etcd.MemberId;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What any program can prove by comparing the voters of a cluster.
 *
 * @param values for each voter with usable data, which wrong values it has; 0 if none
 * @param witnesses for each member, the voters that cannot have copied the disputed values, as far as its node can know
 * @param sides for each member, the most voters that have had its values while no majority decided
 */
record Dispute(Map<MemberId, Integer> values, Map<MemberId, Set<MemberId>> witnesses, Map<MemberId, Integer> sides) {
    /** Why no comparison can settle the dispute; empty if the voters agree, or if a member can be outvoted. */
    Optional<Excuse> whyUnsettled() {
        if (Set.copyOf(values.values()).size() < 2 || values.keySet().stream().anyMatch(this::isOutvoted)) {
            return Optional.empty();
        }
        return Optional.of(majority().isEmpty() ? Excuse.NO_SAFE_REBUILD : Excuse.ONLY_NEW_WITNESSES);
    }

    boolean isInMajority(MemberId voter) {
        return majority().filter(it -> it.equals(values.get(voter))).isPresent();
    }

    /** Whether the voter's witnesses alone are a majority with other values. */
    boolean isOutvoted(MemberId voter) {
        long against = witnesses.getOrDefault(voter, Set.of()).stream()
                .filter(this::isInMajority)
                .count();
        return values.containsKey(voter)
                && !isInMajority(voter)
                && against > values.size() / 2
                && against > sides.getOrDefault(voter, 0);
    }

    /** How many voters have this voter's values, if no majority decides; otherwise 0. */
    int undecidedSideOf(MemberId voter) {
        return majority().isEmpty() ? Collections.frequency(values.values(), values.get(voter)) : 0;
    }

    private Optional<Integer> majority() {
        return values.values().stream()
                .filter(it -> Collections.frequency(values.values(), it) > values.size() / 2)
                .findFirst();
    }
}
