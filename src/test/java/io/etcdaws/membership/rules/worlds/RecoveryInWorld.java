package io.etcdaws.membership.rules.worlds;

import static io.etcdaws.Samples.date;

import io.etcdaws.Samples;
import io.etcdaws.backup.restore.rules.recovery.AutomaticRecoveryRules;
import io.etcdaws.backup.restore.rules.recovery.LastSignsOfLife;
import io.etcdaws.backup.restore.rules.recovery.MemberPlacement;
import io.etcdaws.backup.restore.rules.recovery.SignOfLife;
import io.etcdaws.backup.restore.rules.recovery.TerminatedInstances;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.etcd.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Whether the automatic recovery takes the cluster of a small world for lost, if it has just had a sign of life with these members. */
record RecoveryInWorld(World world, List<Member> members) {
    /** Empty in one-shot mode, and if no member of the cluster is left to name the others. */
    static Optional<RecoveryInWorld> of(World world) {
        return world.policy
                .periodic()
                .flatMap(_ -> world.peers(PeerState.MemberWithData.class).stream()
                        .filter(peer -> peer.cluster().equals(Samples.CLUSTER))
                        .findFirst())
                .map(peer -> new RecoveryInWorld(world, peer.members()));
    }

    boolean proceeds() {
        return proceedsSeeing(world.seen);
    }

    /** The invariants that a recovery would break here. */
    List<String> broken() {
        List<String> broken = new ArrayList<>();
        List<Member> voters = members.stream().filter(it -> !it.learner()).toList();
        long left = voters.stream().filter(it -> !isTerminated(it)).count();
        if (left > voters.size() / 2 || !world.withQuorum.isEmpty()) {
            broken.add("only a cluster that cannot get a quorum is recovered");
        }
        if (world.seen.group().desiredCapacity() == 0 || proceedsSeeing(world.paused())) {
            broken.add("a shutdown or a pause prevents a recovery");
        }
        if (world.seen.tag().filter(tag -> tag.restore().isEmpty()).isEmpty()) {
            broken.add("a recovery needs a tag without an operator's restore");
        }
        return broken;
    }

    private boolean isTerminated(Member member) {
        InstanceSighting sighting = Samples.sightings(world.seen).get(member.id());
        return sighting != null && sighting.state() == InstanceState.TERMINATED;
    }

    private boolean proceedsSeeing(Observation seen) {
        LastSignsOfLife life = new LastSignsOfLife(
                List.of(new SignOfLife(date(seen.now()), Samples.CLUSTER, 1)),
                members.stream().map(it -> MemberPlacement.of(it, seen)).toList());
        List<Instance> answer = Samples.sightings(seen).values().stream()
                .flatMap(it -> it.instance().stream()
                        .map(id -> new Instance(id, Optional.empty(), it.state(), Optional.empty(), Set.of(), "a")))
                .toList();
        return new AutomaticRecoveryRules(
                        seen,
                        life,
                        TerminatedInstances.NONE,
                        OwnDataAgreement.UNKNOWN,
                        Duration.ofMinutes(1),
                        date(seen.now()))
                .told(answer, date(seen.now()), true)
                .objection()
                .isEmpty();
    }
}
