package io.etcdaws.membership.rules.worlds;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.CompleteLifecycle;
import io.etcdaws.membership.rules.decision.Decision.HoldLifecycle;
import io.etcdaws.model.LastSnapshotState;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.etcd.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What must hold for the lifecycle hooks in every {@link World}. Nothing here may use the helpers of the rules. */
final class HookInvariants {
    private final World world;
    private final Observation seen;
    private final String lifecycle;
    private final Optional<Member> own;
    private final List<String> broken = new ArrayList<>();

    private HookInvariants(World world) {
        this.world = world;
        this.seen = world.seen;
        this.lifecycle = world.ownLifecycle();
        this.own = world.members.stream().filter(world::isSelf).findFirst();
    }

    static List<String> brokenBy(Decision decision, World world) {
        HookInvariants all = new HookInvariants(world);
        all.check(decision);
        return all.broken;
    }

    private void require(String invariant, boolean holds) {
        if (!holds) {
            broken.add(invariant);
        }
    }

    private void check(Decision decision) {
        boolean rootVolume = lifecycle.equals("ReplacingRootVolume:Wait");
        if (decision instanceof HoldLifecycle) {
            require("only a terminate hook is extended", isLeavingAtHook() || rootVolume);
        } else if (decision instanceof CompleteLifecycle complete) {
            if (complete.transition() == LifecycleTransition.LAUNCHING) {
                checkLaunch();
            } else if (rootVolume) {
                checkReboot();
            } else {
                checkRelease();
            }
        } else if (decision instanceof ChangeMembership && lifecycle.equals("Terminating")) {
            require("a needed voter keeps its vote while its connections are drained", !isHealthyVoter());
        }
    }

    private boolean isLeavingAtHook() {
        return Set.of("Terminating:Wait", "Warmed:Pending:Wait").contains(lifecycle)
                && seen.process().lifecycle().notice().isPresent();
    }

    private boolean isHealthyVoter() {
        return own.filter(Member::voter).filter(world::isHealthy).isPresent();
    }

    private void checkLaunch() {
        boolean ready = lifecycle.equals("Pending:Wait") && isHealthyVoter();
        boolean warm =
                lifecycle.equals("Warmed:Pending:Wait") && !seen.dataDirectory().holdsData();
        require("only a healthy voter or a new warm instance completes its launch", ready || warm);
    }

    private void checkReboot() {
        List<Member> voters = world.members(Member::voter);
        long others = voters.stream()
                .filter(voter -> !world.isSelf(voter) && world.isHealthy(voter))
                .count();
        require("an instance reboots only if the others are a quorum", 2 * others > voters.size());
    }

    private void checkRelease() {
        boolean shutsDown = seen.group().desiredCapacity() == 0;
        boolean mustLeaveFirst =
                own.filter(this::hasNoOtherIds).isPresent() && !world.withQuorum.isEmpty() && !shutsDown;
        require("a member leaves before it completes its termination", isLeavingAtHook() && !mustLeaveFirst);
        if (shutsDown && seen.process().lifecycle().lastSnapshot().equals(LastSnapshotState.NONE_YET)) {
            boolean votes = world.etcdAt(seen.self().address()) instanceof Serving here && !here.learner();
            boolean hasLastData = seen.dataDirectory().holdsData() && world.withQuorum.isEmpty();
            require("data is not given up before its last snapshot", !votes && !hasLastData);
        }
    }

    /** The data says who this node is, unless its member serves on another instance. */
    private boolean hasNoOtherIds(Member member) {
        return seen.dataDirectory().identity().stream()
                .allMatch(ids -> ids.member().equals(member.id())
                        && world.withQuorum.contains(ids.cluster())
                        && world.answersElsewhere(ids).findAny().isEmpty());
    }
}
