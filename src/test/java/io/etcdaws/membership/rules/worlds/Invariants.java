package io.etcdaws.membership.rules.worlds;

import io.etcdaws.membership.rules.Decider;
import io.etcdaws.membership.rules.Decisions;
import io.etcdaws.membership.rules.GroupTagRules;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.CompleteLifecycle;
import io.etcdaws.membership.rules.decision.Decision.Converged;
import io.etcdaws.membership.rules.decision.Decision.HoldLifecycle;
import io.etcdaws.membership.rules.decision.Decision.KeepPeersFile;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Decision.SetAside;
import io.etcdaws.membership.rules.decision.Decision.StopEtcd;
import io.etcdaws.membership.rules.decision.Decision.TransferLeadership;
import io.etcdaws.membership.rules.decision.Decision.Until;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Decision.WritePeersFile;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.DecisionPolicy.JoinAs;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.MembershipChange.Add;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.MembershipChange.Update;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.model.PeriodicWaits.Overdue;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.InitialCluster.Entry;
import io.etcdaws.model.etcd.InitialCluster.State;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.platform.config.Defaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What must hold for every decision in every {@link World}. Nothing here may use the helpers of the rules. */
final class Invariants {
    private static final Set<Rule> AFTER_TAGGING = EnumSet.range(Rule.REMOVE_DEAD_MEMBER, Rule.NO_CHANGE_NEEDED);

    /** {@link DiskInvariants} checks them. */
    private static final Set<Rule> OF_DISKS = Set.of(
            Rule.RESTORE_SNAPSHOT,
            Rule.REFUSE_DATA_WITHOUT_LOG,
            Rule.REFUSE_COPIED_DATA,
            Rule.SET_ASIDE_OLD_DATA,
            Rule.REFUSE_SECOND_CLUSTER);

    private static final Set<Rule> PERIODIC_ONLY = Set.of(
            Rule.LEAVE_CLUSTER,
            Rule.ENTER_WARM_POOL,
            Rule.LEAVE_IF_AT_RISK,
            Rule.CONFIRM_GROUP_LOSS,
            Rule.TAG_GROUP,
            Rule.COMPLETE_LAUNCH,
            Rule.CORRECT_PEER_URL,
            Rule.REPLACE_ROOT_VOLUME,
            Rule.WAIT_FOR_OTHERS,
            Rule.NO_CHANGE_NEEDED);

    private final World world;
    private final Observation seen;
    private final DecisionPolicy policy;
    private final Decision decision;
    private final Rule rule;
    private final Optional<Member> own;
    private final PeerState ownEtcd;
    private final Optional<TerminationNotice.Kind> notice;
    private final boolean periodic;
    private final boolean hasData;
    private final List<String> broken = new ArrayList<>();

    private Invariants(World world, Decision decision) {
        this.world = world;
        this.seen = world.seen;
        this.policy = world.policy;
        this.decision = decision;
        this.rule = decision.reason().rule();
        this.own = world.members.stream().filter(world::isSelf).findFirst();
        this.ownEtcd = world.etcdAt(seen.self().address());
        this.notice = seen.process().lifecycle().notice().map(TerminationNotice::kind);
        this.periodic = policy.periodic().isPresent();
        this.hasData = seen.dataDirectory().holdsData();
    }

    /** The invariants that the decision breaks. */
    static List<String> brokenBy(Decision decision, World world) {
        Invariants all = new Invariants(world, decision);
        all.checkChanges();
        all.checkLearners();
        all.checkTurns();
        all.checkLeaving();
        all.checkTag();
        all.checkData();
        all.checkPeersFile();
        all.checkForming();
        all.checkModes();
        all.checkWaits();
        all.checkDeterminism();
        all.broken.addAll(DiskInvariants.brokenBy(decision, world));
        all.broken.addAll(HookInvariants.brokenBy(decision, world));
        return all.broken;
    }

    private void require(String invariant, boolean holds) {
        if (!holds) {
            broken.add(invariant);
        }
    }

    private void checkChanges() {
        if (decision instanceof ChangeMembership made) {
            ClusterId cluster = made.basis().id();
            boolean sameList = Set.copyOf(made.basis().members()).equals(Set.copyOf(world.members));
            require("only the one cluster with quorum changes", world.withQuorum.equals(Set.of(cluster)) && sameList);
            made(Remove.class).ifPresent(remove -> checkRemoval(remove.member(), cluster));
            made(Add.class).ifPresent(add -> checkAddition(add, cluster));
            made(Promote.class).ifPresent(promote -> checkPromotion(promote.member(), cluster));
            made(Update.class).ifPresent(update -> checkUpdate(update, cluster));
        }
        require(
                "only bad data is rebuilt",
                !rebuilds() || seen.dataDirectory().examination().flaw().isPresent());
        if (due(MembershipChange.class).isPresent() && !leaves() && !rebuilds()) {
            require("a cluster that has converged is left alone", !world.hasConverged());
        }
        if (decision instanceof Converged) {
            require(
                    "converged means healthy and complete",
                    world.allVotersAreHealthy() && world.allExpectedAreListed());
        }
    }

    private void checkRemoval(Member member, ClusterId cluster) {
        List<Member> left = world.members(other -> other.voter() && !other.equals(member));
        require("a removal leaves a healthy quorum", 2 * world.countHealthy(left, cluster) > left.size());
        if (rebuilds()) {
            long well = left.stream().filter(world::hasCaughtUp).count();
            boolean enough = ownEtcd instanceof Serving
                    ? well == left.size() && world.countHealthy(left, cluster) == well
                    : 2 * well > left.size() + 1;
            require("a node rebuilds only itself, and only if it can return", world.isSelf(member) && isExpected());
            require(
                    "a rebuild leaves two voters or more, all up to date, or a quorum if etcd is down",
                    left.size() >= 2 && enough);
            return;
        }
        if (leaves()) {
            List<Member> others = world.members(it -> it.voter() && !world.isSelf(it) && world.isExpected(it));
            boolean spare = world.countHealthy(others, cluster) >= seen.group().desiredCapacity();
            require("a leaving node removes only itself", world.isSelf(member));
            require("an at-risk node leaves only if it is spare", !isAtRisk() || spare);
            return;
        }
        if (rule != Rule.REPLACE_LOST_DISK) {
            require("a node that stays does not remove itself", !world.isSelf(member));
            require("no foreign member is removed", !world.isForeign(member));
        }
        // A stuck learner has no vote to lose.
        if (rule != Rule.REMOVE_STUCK_LEARNER) {
            boolean unresponsive = world.etcdOf(member)
                    .allMatch(it -> it instanceof Serving ? !World.servesAs(it, member, cluster) : isUnresponsive(it));
            require("no member is removed that serves, rejects or holds data", unresponsive);
            require("a removal needs proof from EC2", rule == Rule.REPLACE_LOST_DISK || world.isProvenGone(member));
        }
    }

    private void checkAddition(Add add, ClusterId cluster) {
        boolean self = add.peerUrl().host().equals(seen.self().address());
        require("only this node is added, and only if it is expected", self && isExpected());
        require(
                "only a node without data, etcd and member is added",
                !hasData && isUnresponsive(ownEtcd) && own.isEmpty());
        require("one node joins at a time", world.members.stream().allMatch(Member::started));
        require("no node joins beside another cluster", world.clustersInGroup().size() == 1);
        if (!add.learner()) {
            boolean outageAccepted = policy.membership().joinAs() == JoinAs.VOTER && world.voters.size() == 1;
            boolean quorum = 2 * world.countHealthy(world.voters, cluster) > world.voters.size() + 1;
            require("an addition leaves a healthy quorum", quorum || outageAccepted);
            boolean versionKnown = world.voters.stream().anyMatch(world::isHealthy);
            require("periodic mode joins as a learner", !(periodic && rule == Rule.JOIN_CLUSTER && versionKnown));
        }
    }

    private void checkPromotion(Member learner, ClusterId cluster) {
        List<Member> voters = world.members(member -> member.voter() || member.equals(learner));
        require("only a healthy learner is promoted", world.countHealthy(List.of(learner), cluster) == 1);
        require("a promotion leaves a healthy quorum", 2 * world.countHealthy(voters, cluster) > voters.size());
        require("in periodic mode, a joining node promotes nobody", !(periodic && rule == Rule.JOIN_CLUSTER));
    }

    /** Members keep their open connections, so their listed address does not matter. */
    private void checkUpdate(Update update, ClusterId cluster) {
        PeerState there = world.etcdAt(update.peerUrl().host());
        require("a member answers at its new URL", World.servesAs(there, update.member(), cluster));
        require("a new URL gives no learner a vote", !update.member().learner());
        int voters = world.voters.size();
        List<Member> others = world.members(member -> member.voter() && !member.equals(update.member()));
        // With one or two voters the others are not a quorum, so only the host may change.
        boolean allServe = voters <= 2 && world.countHealthyAnywhere(world.voters, cluster) == voters;
        boolean quorum = 2 * world.countHealthyAnywhere(others, cluster) > voters;
        require("a new URL leaves a healthy quorum", allServe || quorum);
    }

    private void checkLearners() {
        Member changed = due(Remove.class)
                .map(Remove::member)
                .or(() -> due(Promote.class).map(Promote::member))
                .orElse(null);
        if (changed != null && rule == Rule.REMOVE_STUCK_LEARNER) {
            boolean stuck = world.isStuck(changed) || world.blocksJoining(changed);
            require("only stuck or blocking learners are removed", changed.learner() && stuck);
        }
        if (changed != null && rule == Rule.PROMOTE_LEARNER) {
            boolean ready = world.hasCaughtUp(changed) && world.isExpected(changed.name());
            require("only expected, up-to-date learners are promoted", changed.learner() && ready);
        }
        if (rule == Rule.JOIN_CLUSTER) {
            boolean quorum = 2 * world.voters.stream().filter(world::isHealthy).count() > world.voters.size();
            List<Member> blocking = world.members(it -> it.learner() && !world.isSelf(it) && world.blocksJoining(it));
            require("a learner outside the group blocks nobody", !quorum || blocking.isEmpty());
        }
    }

    private void checkTurns() {

        boolean serves = own.filter(Member::started).isPresent() && ownEtcd instanceof Serving;
        if (!periodic || !seen.process().actions().settled() || !serves || leaves() || rebuilds()) {
            return;
        }
        if (decision instanceof WriteTag && rule != Rule.RESTORE_SNAPSHOT) {
            boolean takesOver = !hasServed()
                    && world.isTurnOf(
                            own.get(),
                            world.firstLeader(),
                            seen.history().waits().untaggedSince());
            require("expected nodes tag the group in turn", isExpected() && (leads() || takesOver));
        }
        if (decision instanceof ChangeMembership made) {
            Optional<Overdue> overdue =
                    seen.history().waits().overdue().filter(it -> it.change().equals(made.change()));
            boolean takesOver = world.isTurnOf(own.get(), made.basis().leader(), overdue.map(Overdue::since));
            require("expected nodes make changes in turn", isExpected() && (leads() || takesOver));
        }
    }

    private boolean rebuilds() {
        return rule == Rule.REBUILD_MEMBER;
    }

    private boolean leaves() {
        return rule == Rule.LEAVE_CLUSTER || rule == Rule.LEAVE_IF_AT_RISK;
    }

    private void checkLeaving() {
        if (leaves()) {
            require("only a node with a notice leaves", periodic && notice.isPresent());
            boolean changesNothing = decision instanceof CompleteLifecycle
                    || decision instanceof HoldLifecycle
                    || decision instanceof Wait;
            require("a group that is scaled to zero keeps its members", !isScaledToZero() || changesNothing);
        }
        if (isTerminating() && !startsOwnData()) {
            boolean joins =
                    Decisions.content(decision).isPresent() || made(Add.class).isPresent();
            boolean restores =
                    seen.group().clusterTag().flatMap(ClusterTag::restore).isPresent() && OF_DISKS.contains(rule);
            boolean stopsSecond = rule == Rule.REFUSE_SECOND_CLUSTER && decision instanceof StopEtcd;
            require(
                    "a terminating node only leaves",
                    (rule == Rule.LEAVE_CLUSTER || rule == Rule.ENTER_WARM_POOL || restores || stopsSecond) && !joins);
        }
        if (decision instanceof TransferLeadership transfer) {
            Member next = transfer.to();
            boolean again = seen.process().lifecycle().transferred();
            require(
                    "only a leader with a notice or bad data transfers the leadership",
                    (rebuilds() || (periodic && notice.isPresent())) && leads());
            require("an at-risk node transfers the leadership once", !(isAtRisk() && again));
            require("another healthy voter leads next", next.voter() && !world.isSelf(next) && world.isHealthy(next));
        }
    }

    private void checkTag() {
        if (AFTER_TAGGING.contains(rule)
                && !isTagged()
                && seen.process().actions().tagRefusal().isEmpty()
                && isExpected()) {
            boolean firstLeader =
                    ownEtcd instanceof Serving it && world.firstLeader().equals(Optional.of(it.self()));
            // One-shot mode writes the tag before it carries out its decision.
            boolean tagsFirst =
                    new GroupTagRules(seen, policy).tagBefore(decision).isPresent();
            require("the leader's node tags the group first", !firstLeader || tagsFirst);
        }
        if (hidesBadData()) {
            ClusterTag ofData = ClusterTag.of(seen.dataDirectory().cluster().orElseThrow());
            require(
                    "bad data that nobody sees is named in the tag",
                    decision instanceof WriteTag write && write.tag().equals(ofData));
        } else if (decision instanceof WriteTag write && !replacesGivenUpCluster() && rule != Rule.RESTORE_SNAPSHOT) {
            ClusterId named = ClusterId.parseHex(write.tag().cluster());
            require("a tag names the one cluster with quorum", world.withQuorum.equals(Set.of(named)));
            boolean forced = policy.bootstrap().givenUp().isPresent() && world.allVotersAreHealthy();
            require("a tag is overwritten only if the operator wants that", !hasServed() || forced);
        }
    }

    private boolean hidesBadData() {
        return seen.dataDirectory().examination().flaw().isPresent()
                && seen.group().clusterTag().isEmpty()
                && world.peers(PeerState.MemberWithData.class).isEmpty();
    }

    private void checkData() {
        require("a node with data forms no cluster", !(hasData && rule == Rule.FORM_NEW_CLUSTER));
        require("only a node with data keeps its peers file", hasData || !(decision instanceof KeepPeersFile));
        if (rule == Rule.REPLACE_LOST_DISK && !(decision instanceof Wait)) {
            boolean lost = seen.dataDirectory().isEmpty() && ownEtcd instanceof NotServing;
            Optional<Member> self = made(Remove.class).map(Remove::member).filter(world::isSelf);
            require("only an empty directory without etcd is replaced", lost && self.isPresent());
        }
    }

    private void checkPeersFile() {
        if (rule == Rule.CONTINUE_AS_MEMBER && seen.dataDirectory().isUnknown() && !fileLists(world.members)) {
            int mayBeDown = world.members.size() - (world.voters.size() / 2 + 1);
            require(
                    "members that lost unseen data cannot form a cluster",
                    2 * mayBeDown <= urlsInFile().size());
        }
        Decisions.content(decision).ifPresent(file -> {
            Entry self = entry(seen.self().id(), Optional.of(seen.self().address()));
            int size = file.entries().size();
            require(
                    "names and URLs are unique",
                    inFile(Entry::name).size() == size && urlsInFile().size() == size);
            require("the file names this node", file.name().equals(self.name()));
            require("a member's file lists it", file.proxy() || file.entries().contains(self));
            require("a new member lists all members", rule != Rule.START_AS_ADDED_MEMBER || fileLists(world.members));
            require("the state new cannot form a second cluster", file.state() != State.NEW || mayWriteNew());
        });
    }

    private boolean mayWriteNew() {
        if (!world.peers(PeerState.MemberWithData.class).isEmpty()) {
            return own.isPresent();
        }
        if (hasData || (hasServed() && policy.bootstrap().givenUp().isEmpty())) {
            return false;
        }
        List<PeerState.Forming> forming = world.peers(PeerState.Forming.class);
        if (!forming.isEmpty()) {
            return forming.stream()
                    .filter(peer -> fileLists(peer.members()))
                    .flatMap(peer -> peer.members().stream())
                    .anyMatch(member -> member.isAt(seen.self().address()));
        }
        Duration stable = seen.history()
                .stability()
                .since()
                .until(seen.history().stability().scannedAt());
        boolean complete = world.expected.size() >= seen.group().desiredCapacity();
        boolean noEtcdRuns = world.expected.stream()
                .allMatch(it -> it.address().map(world::etcdAt).orElse(null) instanceof NotServing);
        return complete && noEtcdRuns && seen.history().stability().scans() >= 2 && stable.toSeconds() >= 5;
    }

    private void checkForming() {
        if (forms(decision)) {
            Decision otherwise = Decider.decide(world.havingSeen(new ClusterId(0xc7)), policy);
            require("a node that has seen a cluster forms no other", !forms(otherwise));
        }
        if (forms(decision) && world.peers(PeerState.Forming.class).isEmpty()) {
            Set<Entry> group = world.expected.stream()
                    .map(it -> entry(it.id(), it.address()))
                    .collect(Collectors.toSet());
            require("nodes that see the same group form the same list", group.equals(inFile(entry -> entry)));
        }
        if (world.withQuorum.size() > 1 && !startsOwnData() && !OF_DISKS.contains(rule)) {
            boolean stays = isScaledToZero()
                    || decision instanceof HoldLifecycle
                    || waits(decision, Until.SAFE)
                    || (rule == Rule.ENTER_WARM_POOL && !hasData);
            require("two clusters with quorum need an operator", isTerminating() ? stays : decision instanceof Refuse);
        }
    }

    private void checkModes() {
        boolean passive = decision instanceof Wait || decision instanceof Refuse;
        boolean proxyFile =
                decision instanceof WritePeersFile write && write.content().proxy();
        boolean proxy = policy.role() == Role.PROXY;
        require(
                "only a proxy writes a proxy file, and it does nothing else",
                proxy ? proxyFile || passive : !proxyFile);
        if (!periodic && !OF_DISKS.contains(rule) && !replacesGivenUpCluster() && !hidesBadData()) {
            boolean starts = decision instanceof WritePeersFile || decision instanceof KeepPeersFile;
            boolean oneShot = starts || passive || decision instanceof ChangeMembership || rebuilds();
            require("only periodic mode maintains a cluster", oneShot && !PERIODIC_ONLY.contains(rule));
        }
        if (periodic && !seen.process().actions().settled() && notice.isEmpty()) {
            require("until it has settled, periodic mode decides like one-shot mode", decidesLikeOneShot());
        }
    }

    private boolean decidesLikeOneShot() {
        // Only periodic mode completes the launch of a warm pool instance.
        if (decision instanceof CompleteLifecycle && rule == Rule.ENTER_WARM_POOL) {
            return !isExpected();
        }
        // It leaves the changes that are left to the node whose turn it is.
        Decision once = Decider.decide(seen.with(seen.process().actions().withoutLeftovers()), world.oneShotPolicy());
        if (once.reason().rule() == Rule.REMOVE_STUCK_LEARNER) {
            String beside = "files.dataDirectory.examination.notes.periodicModeRuns";
            Observation known = Defaults.of(seen).with(beside, true).build();
            once = Decider.decide(known.with(seen.process().actions().withoutLeftovers()), world.oneShotPolicy());
        }
        // It joins as a learner and without promoting another. It stops etcd, and never moves data.
        Rule ofOnce = once.reason().rule();
        boolean actsDifferently =
                ofOnce == Rule.JOIN_CLUSTER || once instanceof SetAside || decision instanceof StopEtcd;
        boolean stopsTwin = decision instanceof StopEtcd && rule == Rule.REFUSE_COPIED_DATA;
        return stopsTwin || (actsDifferently ? rule == ofOnce : once.equals(decision));
    }

    private void checkWaits() {
        require("a decision says why", !decision.reason().why().isBlank());
        require("a wait says for what", Decisions.waitingFor(decision).stream().noneMatch(String::isBlank));
        if (waits(decision, Until.SAFE) || decision instanceof HoldLifecycle || decision instanceof Refuse) {
            require("the operator is told what to do", !decision.fix().isEmpty());
        }
        if (waits(decision, Until.TIME_PASSES)) {
            require("a wait for time ends with time", !waits(Decider.decide(world.later(), policy), Until.TIME_PASSES));
        }
        if (seen.process().actions().settled() && !seen.history().waits().lost().isEmpty()) {
            boolean waits = decision instanceof Wait && rule == Rule.CONFIRM_GROUP_LOSS;
            boolean refuses = decision instanceof Refuse && rule == Rule.SEVERAL_CLUSTERS;
            require("nothing is done after an unconfirmed loss", waits || refuses);
        }
    }

    private void checkDeterminism() {
        // Two other nodes are enough to test the order.
        if (seen.peers().size() <= 3) {
            Decision again = Decider.decide(world.withPeersReversed(), policy);
            require("the same observation gives the same decision", again.equals(decision));
        }
    }

    /** The change that this node or another one makes, if it is of this type. */
    private <T> Optional<T> due(Class<T> type) {
        return Decisions.change(decision).filter(type::isInstance).map(type::cast);
    }

    /** The same if this node makes it. */
    private <T> Optional<T> made(Class<T> type) {
        return decision instanceof ChangeMembership ? due(type) : Optional.empty();
    }

    private static boolean forms(Decision decision) {
        return decision.reason().rule() == Rule.FORM_NEW_CLUSTER && decision instanceof WritePeersFile;
    }

    private static boolean waits(Decision decision, Until until) {
        return decision instanceof Wait wait && wait.until() == until;
    }

    /** A terminating node also starts data that it cannot see. */
    private boolean startsOwnData() {
        boolean unseen = isTerminating() && seen.dataDirectory().isUnknown() && seen.peersFilePresent();
        return rule == Rule.START_WITH_OWN_DATA && (hasData || unseen);
    }

    private boolean replacesGivenUpCluster() {
        Stream<String> byOtherNode =
                seen.group().clusterTag().filter(ClusterTag::forming).stream().flatMap(tag -> tag.replaced().stream());
        return decision instanceof WriteTag write
                && (policy.bootstrap()
                                .givenUp()
                                .filter(write.tag().replaced()::contains)
                                .isPresent()
                        || (write.tag().forming()
                                && byOtherNode.anyMatch(write.tag().replaced()::contains)));
    }

    private <T> Set<T> inFile(Function<Entry, T> part) {
        return Decisions.file(decision).stream().map(part).collect(Collectors.toSet());
    }

    private Set<String> urlsInFile() {
        return inFile(Entry::peerUrl);
    }

    private boolean fileLists(List<Member> members) {
        Stream<PeerUrl> urls = members.stream().flatMap(member -> member.peerUrls().stream());
        return urlsInFile().equals(urls.map(PeerUrl::text).collect(Collectors.toSet()));
    }

    private static Entry entry(InstanceId id, Optional<HostAddress> address) {
        return new Entry(id.value(), "http://" + address.map(HostAddress::inUrl).orElse("?") + ":2380");
    }

    private static boolean isUnresponsive(PeerState state) {
        return state instanceof NotServing || state instanceof Silent;
    }

    private boolean leads() {
        return ownEtcd instanceof Serving serving && serving.leads();
    }

    private boolean isExpected() {
        return world.isExpected(seen.self().id().value());
    }

    private boolean isAtRisk() {
        return notice.equals(Optional.of(TerminationNotice.Kind.AT_RISK));
    }

    private boolean isTerminating() {
        return periodic && notice.isPresent() && !isAtRisk();
    }

    private boolean isTagged() {
        return seen.group().clusterTag().isPresent();
    }

    /** Whether the tag names a cluster that has had quorum. */
    private boolean hasServed() {
        return seen.group().clusterTag().filter(tag -> !tag.forming()).isPresent();
    }

    private boolean isScaledToZero() {
        return seen.group().desiredCapacity() == 0;
    }
}
