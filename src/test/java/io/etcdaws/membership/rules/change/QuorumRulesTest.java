package io.etcdaws.membership.rules.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.MemberRecord;
import io.etcdaws.model.MemberRecord.Standing;
import io.etcdaws.model.MembershipChange.Add;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.MembershipChange.Update;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compares the rule with a separate sum for each kind of change, in all clusters of up to seven voters and one learner. */
class QuorumRulesTest {
    private enum State {
        STABLE,
        UNSTABLE,
        MOVED,
        FAILING,
        ABSENT;

        boolean isHealthy() {
            return compareTo(MOVED) <= 0;
        }

        boolean isReachable() {
            return compareTo(UNSTABLE) <= 0;
        }
    }

    private static final PeerUrl URL = PeerUrl.parse("http://10.0.0.99:2380");
    private static final PeerState HEALTHY =
            Scene.running("a", "a leader").observation().ownEtcd();

    /** The number of cases in which the rule differs from the separate sum, by their explanation. */
    private final Map<String, Integer> differences = new TreeMap<>();

    private int clusters;

    @Test
    void theRuleDiffersFromTheSeparateSumsOnlyWhereItIsMeantTo() {
        compareAllWith(List.of());

        assertEquals(791 * 3, clusters);
        assertEquals(
                Set.of("an absent voter leaves", "an unstable learner waits beside unstable voters"),
                differences.keySet(),
                differences::toString);
    }

    /** The order of the voters does not matter, so each list is sorted. */
    private void compareAllWith(List<State> voters) {
        for (State next : State.values()) {
            if (voters.size() < 7 && voters.stream().allMatch(it -> it.compareTo(next) <= 0)) {
                List<State> more = new ArrayList<>(voters);
                more.add(next);
                List.of(State.STABLE, State.UNSTABLE, State.MOVED).forEach(learner -> compare(more, learner));
                compareAllWith(more);
            }
        }
    }

    private void compare(List<State> voters, State ofLearner) {
        clusters++;
        int size = voters.size();
        List<State> all = new ArrayList<>(voters);
        all.add(ofLearner);
        ClusterView view = viewOf(all);
        Member learner = view.members().get(size);
        String cluster = voters + " and the learner " + ofLearner;
        long reachable = count(voters, State::isReachable);

        assertEquals(reachable >= quorum(size + 1), QuorumRules.allowsForced(new Add(URL, false), view), cluster);
        assertEquals(hasQuorum(voters), QuorumRules.allowsForced(new Add(URL, true), view), cluster);
        assertEquals(hasQuorum(voters), QuorumRules.allowsForced(new Remove(learner), view), cluster);
        boolean promotes = reachable + 1 >= quorum(size + 1);
        assertEquals(promotes, QuorumRules.allowsForced(new Promote(learner), view), cluster);

        boolean isRisky = ofLearner == State.UNSTABLE && reachable < quorum(size + 1);
        boolean voluntary = QuorumRules.allowsVoluntary(new Promote(learner), view, it -> recordOf(it, all));
        if (hasQuorum(voters) && voluntary != (promotes && !isRisky)) {
            assertTrue(!voluntary && size % 2 == 1 && ofLearner == State.UNSTABLE, cluster);
            assertTrue(count(voters, State.STABLE::equals) < quorum(size + 1), cluster);
            differences.merge("an unstable learner waits beside unstable voters", 1, Integer::sum);
        }
        IntStream.range(0, size).forEach(voter -> compareForVoter(voter, all, view));
    }

    private void compareForVoter(int index, List<State> all, ClusterView view) {
        Member voter = view.members().get(index);
        List<State> others = new ArrayList<>(all.subList(0, all.size() - 1));
        State own = others.remove(index);
        String cluster = own + " beside " + others;

        assertEquals(hasQuorum(others), QuorumRules.allowsForced(new Remove(voter), view), cluster);
        boolean whileAway = count(others, State::isHealthy) >= quorum(others.size() + 1);
        assertEquals(whileAway, view.marginWhileAway(voter.id(), view::healthy) >= 0, cluster);
        assertEquals(whileAway, view.marginAfter(new Update(voter, URL), view::healthy) >= 0, cluster);

        boolean leaves = hasQuorum(others)
                && (others.size() % 2 == 1 || count(others, State.STABLE::equals) >= quorum(others.size()));
        if (leaves != QuorumRules.allowsVoluntary(new Remove(voter), view, it -> recordOf(it, all))) {
            assertTrue(!leaves && own == State.ABSENT && hasQuorum(others), cluster);
            differences.merge("an absent voter leaves", 1, Integer::sum);
        }
    }

    private static boolean hasQuorum(List<State> voters) {
        return count(voters, voters.size() == 1 ? State::isHealthy : State::isReachable) >= quorum(voters.size());
    }

    private static long count(List<State> states, Predicate<State> test) {
        return states.stream().filter(test).count();
    }

    private static int quorum(int voters) {
        return voters / 2 + 1;
    }

    /** The last member is the learner. */
    private static ClusterView viewOf(List<State> all) {
        List<Member> members = new ArrayList<>();
        Map<MemberId, PeerState> states = new HashMap<>();
        Set<MemberId> moved = new HashSet<>();
        for (State state : all) {
            MemberId id = new MemberId(members.size() + 1);
            members.add(new Member(id, "m" + id, List.of(URL), List.of("http://m"), members.size() == all.size() - 1));
            states.put(id, state.isHealthy() ? HEALTHY : new PeerState.NotServing());
            if (state == State.MOVED) {
                moved.add(id);
            }
        }
        return new ClusterView(new ClusterId(1), members, Optional.empty(), states, moved);
    }

    private static MemberRecord recordOf(Member member, List<State> all) {
        State state = all.get(Integer.parseInt(member.id().toString()) - 1);
        Standing standing = state == State.MOVED ? Standing.STABLE : Standing.valueOf(state.name());
        return Samples.record(standing, Optional.empty(), Optional.empty(), Optional.empty());
    }
}
