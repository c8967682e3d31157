package io.etcdaws.membership.rules.worlds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.maintenance.rules.DefragmentationRules;
import io.etcdaws.maintenance.rules.FormerLeaders;
import io.etcdaws.maintenance.rules.MaintenanceStep;
import io.etcdaws.maintenance.rules.SlowLeaderEvidence;
import io.etcdaws.membership.rules.Decider;
import io.etcdaws.membership.rules.Decisions;
import io.etcdaws.membership.rules.Gates;
import io.etcdaws.membership.rules.comparison.ComparisonSchedule;
import io.etcdaws.membership.rules.comparison.Comparisons;
import io.etcdaws.membership.rules.comparison.CorruptAlarmVoters;
import io.etcdaws.membership.rules.comparison.MemberDataComparison;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.WaitForOtherNode;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.WalFsyncStatistics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every decision in every small world keeps every invariant. */
@Tag("slow")
@Tag("mutants")
class SmallWorldsTest {
    /** Detects an accidental drop in the number of worlds. */
    private static final long AT_LEAST = 1_000_000;

    /** How long a change is overdue: long enough for the turn of the first node, the second, and all nodes. */
    private static final List<Duration> OVERDUE_FOR =
            List.of(Duration.ofSeconds(10), Duration.ofSeconds(20), Duration.ofHours(1));

    /** The decisions of each rule. Detects one that the worlds no longer reach. */
    private static final String REACHED = """
            compare-data: distrust
            complete-launch: complete launching
            confirm-group-loss: wait for time
            continue-as-member: write new
            correct-peer-url: change membership, wait for other node
            defragment: defragment, transfer leadership, wait
            end-corrupt-alarm: disarm
            enter-warm-pool: complete launching, complete terminating
            follow-members: wait for others, write proxy
            form-new-cluster: refuse, wait for others, wait for time, wait until safe, write new
            identify-node: wait for others
            join-cluster: change membership, refuse, wait for others, wait until safe
            leave-cluster: change membership, complete terminating, hold terminating, transfer leadership, wait for others, wait until safe
            leave-if-at-risk: change membership, transfer leadership, wait for others
            leave-slow-disk: transfer
            no-change-needed: converged
            pause: wait until safe
            promote-learner: change membership, wait for other node
            rebuild-member: change membership, transfer leadership
            recover-cluster: proceed
            refuse-copied-data: refuse, stop etcd
            refuse-data-without-log: refuse
            refuse-harmful-setting: refuse
            refuse-second-cluster: refuse, stop etcd, wait until safe
            refuse-unknown-format: refuse
            remove-dead-member: change membership, wait for other node, wait for others, wait for time
            remove-stuck-learner: change membership, wait for other node, wait for others
            replace-lost-disk: change membership, wait until safe
            replace-root-volume: complete terminating, hold terminating
            restore-snapshot: hold terminating, set aside, stop etcd, wait for others, wait until safe, write tag
            set-aside-old-data: set aside, stop etcd, wait for others, wait until safe
            several-clusters: refuse, wait until safe
            start-as-added-member: wait until safe, write existing
            start-with-own-data: keep peers file, write existing
            tag-group: write tag
            wait-for-others: wait for others, wait for time
            wait-for-quorum: wait until safe
            """;

    private final Map<String, String> broken = new ConcurrentHashMap<>();
    private final Map<Rule, Set<String>> reached = new ConcurrentHashMap<>();

    @Test
    void everyDecisionKeepsEveryInvariant() {
        long worlds = SmallWorlds.each(world -> {
            Decision decision = decideAndCheck(world);
            if (decision instanceof Decision.ChangeMembership made
                    && made.change() instanceof MembershipChange.Add add
                    && add.learner()) {
                decideAndCheck(world.afterRefusalOfLearner());
            }
            if (decision instanceof WaitForOtherNode left) {
                OVERDUE_FOR.forEach(lasting -> decideAndCheck(world.overdue(left.change(), lasting)));
            }
            checkStartWithoutPeers(world);
            checkDefragmentation(world);
            checkRecovery(world);
        });
        assertEquals(Map.of(), broken);
        assertTrue(worlds >= AT_LEAST, worlds + " worlds only");
        assertEquals(
                List.of(),
                Stream.of(Rule.values())
                        .filter(rule -> !reached.containsKey(rule))
                        .toList(),
                "rules that no world reaches");
        Set<String> lines = new TreeSet<>();
        reached.forEach((rule, kinds) -> lines.add(rule + ": " + String.join(", ", new TreeSet<>(kinds))));
        assertEquals(REACHED.strip(), String.join("\n", lines));
    }

    private Decision decideAndCheck(World world) {
        Decision decision = Decider.decide(world.seen, world.policy);
        noteReached(decision.reason().rule(), Decisions.kind(decision));
        noteBroken(Invariants.brokenBy(decision, world), decision, world);
        if (disturbs(decision)) {
            checkPause(world);
        }
        if (decision instanceof Decision.KeepPeersFile
                && world.policy.periodic().isEmpty()) {
            checkForcedStart(world);
        }
        return decision;
    }

    private static boolean disturbs(Decision decision) {
        return !decision.reason().rule().isLeaving()
                && (decision instanceof Decision.TransferLeadership
                        || (decision instanceof Decision.ChangeMembership it
                                && it.change() instanceof MembershipChange.Remove));
    }

    private void checkPause(World world) {
        Decision paused = Decider.decide(world.paused(), world.policy);
        noteReached(paused.reason().rule(), Decisions.kind(paused));
        long staying = world.voters.stream()
                .filter(it -> world.isHealthy(it) && world.isExpected(it))
                .count();
        if (disturbs(paused) && staying > world.voters.size() / 2) {
            noteBroken(List.of("a pause keeps members and leader while a quorum stays"), paused, world);
        }
    }

    private void checkForcedStart(World world) {
        Decision forced = Decider.decide(world.forcingNewCluster(), world.policy);
        noteReached(forced.reason().rule(), Decisions.kind(forced));
        boolean evicts = world.etcdAt(world.seen.self().address()) instanceof NotServing
                && world.seen
                        .peers(PeerState.Serving.class)
                        .anyMatch(it -> !it.learner()
                                && world.seen.dataDirectory().cluster().equals(Optional.of(it.cluster())));
        if (evicts && !(forced instanceof Decision.Refuse)) {
            noteBroken(List.of("--force-new-cluster evicts no voter that serves"), forced, world);
        }
    }

    /** A start that asks no peer knows as much as a node that is alone. */
    private void checkStartWithoutPeers(World world) {
        Observation seen = world.seen;
        boolean alone = seen.peers().size() == 1 && world.etcdAt(seen.self().address()) instanceof NotServing;
        if (alone
                && world.policy.role() == Role.MEMBER
                && world.policy.periodic().isEmpty()) {
            Gates.withoutPeers(seen, world.policy)
                    .decide()
                    .filter(decision -> !(decision instanceof Decision.Refuse))
                    .ifPresent(start -> noteBroken(DiskInvariants.brokenBy(start, world), start, world));
        }
    }

    /** On the leader's node, first with all databases due, and then with only the leader's. */
    private void checkDefragmentation(World world) {
        Optional<MemberId> own = world.seen.dataDirectory().identity().map(DataDirectory.Identity::member);
        if (own.isEmpty() || !DefragmentationRules.isTurnOf(world.seen)) {
            return;
        }
        checkHealth(world, ObservedCluster.withQuorum(world.seen).orElseThrow());
        for (boolean all : List.of(true, false)) {
            MaintenanceStep step = DefragmentationRules.next(
                    world.seen, (member, _) -> all || member.id().equals(own.get()));
            noteReached(Rule.DEFRAGMENT, Decisions.inWords(step.getClass()));
            noteBroken(MaintenanceInvariants.brokenBy(step, world), step, world);
        }
    }

    /** On the leader's node: its disk is slow, its hash differs, and etcd's alarm names a former member. */
    private void checkHealth(World world, ClusterView view) {
        List<Member> asked = ComparisonSchedule.order(world.seen, view);
        MemberDataComparison comparison = Comparisons.of(
                view.voters(),
                asked.stream()
                        .map(it -> MemberDataComparison.Reading.ofHash(
                                it, new EtcdVersion(3, 6), 1, 0, view.leads(it) ? 1 : 2))
                        .toList());
        comparison.differing().forEach(_ -> noteReached(Rule.COMPARE_DATA, "distrust"));
        noteBroken(MaintenanceInvariants.brokenBy(comparison, world), comparison, world);
        CorruptAlarmVoters.NONE.end(Set.of(new MemberId(-1)), view, comparison).ifPresent(end -> {
            noteReached(Rule.END_CORRUPT_ALARM, end.kind());
            noteBroken(asked.size() > 1 ? List.of("the alarm stays while a member differs") : List.of(), end, world);
        });
        SlowLeaderEvidence disk = SlowLeaderEvidence.NOT_MEASURED;
        for (int round = 0; round < 4; round++) {
            WalFsyncStatistics healthy = new WalFsyncStatistics(round * 100L, 0);
            disk = disk.measured(
                    new WalFsyncStatistics(round * 100L, round * 100L),
                    () -> view.members().stream().collect(Collectors.toMap(Member::id, _ -> healthy)));
        }
        disk.move(world.seen, view, FormerLeaders.NONE).ifPresent(move -> {
            noteReached(Rule.LEAVE_SLOW_DISK, move.intervention().kind());
            noteBroken(MaintenanceInvariants.brokenBy(move, world), move, world);
        });
    }

    private void checkRecovery(World world) {
        RecoveryInWorld.of(world).filter(RecoveryInWorld::proceeds).ifPresent(recovery -> {
            noteReached(Rule.RECOVER_CLUSTER, "proceed");
            noteBroken(recovery.broken(), "a recovery of " + recovery.members(), world);
        });
    }

    private void noteReached(Rule rule, String kind) {
        reached.computeIfAbsent(rule, _ -> ConcurrentHashMap.newKeySet()).add(kind);
    }

    private void noteBroken(List<String> invariants, Object decision, World world) {
        for (String invariant : invariants) {
            broken.computeIfAbsent(
                    invariant, _ -> decision + "\n in " + world.policy + "\n seeing " + world.seen + "\n");
        }
    }
}
