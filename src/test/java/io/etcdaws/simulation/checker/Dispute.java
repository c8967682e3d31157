package io.etcdaws.simulation.checker;

import io.etcdaws.model.etcd.MemberId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What any program can prove by comparing the voters of a cluster.
 *
 * @param values for each voter with usable data, which wrong values it has; 0 if none
 * @param witnesses the voters that cannot have copied the disputed values
 * @param mostVoters the most voters that the cluster has had while the witnesses could not decide
 */
record Dispute(Map<MemberId, Integer> values, Set<MemberId> witnesses, int mostVoters) {
    /** Why no comparison can settle the dispute; empty if the voters agree, or if a member can be outvoted. */
    Optional<Excuse> whyUnsettled() {
        return Excuse.NO_SAFE_REBUILD.when(hasSides() && decided().isEmpty());
    }

    boolean hasSides() {
        return Set.copyOf(values.values()).size() > 1;
    }

    boolean isOutvoted(MemberId voter) {
        return values.containsKey(voter) && !decided().isEmpty() && !decided().contains(voter);
    }

    /** The voters that have the values of a majority of witnesses, or all voters if they have never differed. */
    Set<MemberId> decided() {
        return values.values().stream()
                .map(side -> values.keySet().stream()
                        .filter(it -> side.equals(values.get(it)))
                        .collect(Collectors.toSet()))
                .filter(side -> (!hasSides() && mostVoters == 0)
                        || side.stream().filter(witnesses::contains).count() > Math.max(values.size(), mostVoters) / 2)
                .findFirst()
                .orElse(Set.of());
    }
}
