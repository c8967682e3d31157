package io.etcdaws.membership;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Finds learners to promote or remove. */
final class Learners {
    /** How much longer the timeout is while etcd receives its first snapshot, during which it reports no progress. */
    private static final int LONGER_WHILE_IT_RUNS = 10;

    private final ClusterView view;
    private final Observation observation;
    private final Duration timeout;

    Learners(ClusterView view, Observation observation, Duration timeout) {
        this.view = view;
        this.observation = observation;
        this.timeout = timeout;
    }

    /** The up-to-date learners on expected instances. */
    List<Member> ready() {
        return ours().stream()
                .filter(view::hasCaughtUp)
                .filter(observation::expects)
                .toList();
    }

    /** The learners that have made no progress for too long. */
    List<Member> stuck() {
        return ours().stream()
                .filter(learner -> !view.hasCaughtUp(learner))
                .filter(learner -> Optional.ofNullable(
                                observation.continuity().learnersIdleSince().get(learner.id()))
                        .filter(since ->
                                Duration.between(since, observation.now()).compareTo(patience(learner)) >= 0)
                        .isPresent())
                .toList();
    }

    private Duration patience(Member learner) {
        // Before its first snapshot is complete, its cluster seems to be forming.
        boolean receiving = ClusterFinder.waitsFor(view.stateOf(learner))
                .filter(view.id()::equals)
                .isPresent();
        return receiving ? timeout.multipliedBy(LONGER_WHILE_IT_RUNS) : timeout;
    }

    /** The learners outside the group, if an instance of the group waits to join. */
    List<Member> outside(Duration removeAfter) {
        List<Member> outside = ours().stream()
                .filter(learner -> observation
                        .sightingOf(learner)
                        .filter(sighting ->
                                sighting.instance().isPresent() && !sighting.inGroup() && sighting.reads() >= 2)
                        .filter(sighting -> sighting.lasting().compareTo(removeAfter) >= 0)
                        .isPresent())
                .toList();
        boolean inTheWay = !outside.isEmpty()
                && !observation.expectedWithout(view.members()).isEmpty();
        return inTheWay ? outside : List.of();
    }

    /** The learners that belong to this group, as far as is known. */
    List<Member> ours() {
        return view.members().stream()
                .filter(Member::learner)
                .filter(learner -> !Removal.foreign(learner, observation))
                .toList();
    }
}
