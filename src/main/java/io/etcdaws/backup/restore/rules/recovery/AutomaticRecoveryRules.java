package io.etcdaws.backup.restore.rules.recovery;

import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.RestoreSelection;
import io.etcdaws.membership.rules.advice.RestoredClusterQuorumLoss;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.tag.AutomaticRecoveryRecord;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether this node restores a lost cluster without an operator (rule {@code recover-cluster} in docs/reference/rules.md). The restore is a plain
 * {@code restore latest}, so all checks of that command apply, too.
 *
 * @param agreement is the verdict about this node's data
 * @param maxLoss is the longest time before the loss whose writes may be missing
 * @param now is the current time, on the same clock as the signs of life
 */
public record AutomaticRecoveryRules(
        Observation seen,
        LastSignsOfLife life,
        TerminatedInstances ended,
        OwnDataAgreement agreement,
        Duration maxLoss,
        Instant now) {
    /** A cluster that is lost again within this time is not recovered, because a restore does not fix the cause. */
    private static final Duration BETWEEN_RECOVERIES = Duration.ofHours(1);

    /** Each node begins this much later than the one before it. The turns only save work, because only one of two restores can finish. */
    private static final Duration BETWEEN_TURNS = Duration.ofSeconds(15);

    /** The reason of the pause with which an operator's restore holds the recovery back. */
    public static final String PAUSE_OF_RESTORE = "a restore by hand";

    private static final Fix BY_HAND =
            Fix.of("to decide yourself, read the plan of a restore", EtcdAwsCommand.RESTORE_LATEST);

    public static boolean isDown(Observation seen) {
        return !ClusterFinder.findApartFromAlarm(seen).serves()
                && seen.tag()
                        .filter(tag -> !tag.forming() || tag.restore().isPresent())
                        .isPresent();
    }

    /** Returns whether an operator's restore must pause the group. It takes over the pause of an interrupted restore, and leaves any other alone. */
    public static boolean mustBeHeldBack(Observation seen) {
        return seen.pause().map(it -> it.reason().equals(PAUSE_OF_RESTORE)).orElseGet(() -> isDown(seen));
    }

    /** Returns whether the group's tag names an automatic restore on this node, which needs no second countdown. */
    public static boolean isInterruptedHere(Observation seen) {
        return RestoredClusterQuorumLoss.withCompletedTag(seen)
                .tag()
                .filter(tag -> tag.recovery().isPresent())
                .flatMap(ClusterTag::restore)
                .filter(it -> seen.isSelf(it.on()))
                .isPresent();
    }

    public AutomaticRecoveryRules seeing(Observation later) {
        return new AutomaticRecoveryRules(later, life, ended, agreement, maxLoss, now);
    }

    public AutomaticRecoveryRules knowing(LastSignsOfLife signs) {
        return new AutomaticRecoveryRules(seen, signs, ended, agreement, maxLoss, now);
    }

    /** Returns this rule with an {@linkplain TerminatedInstances#with answer of EC2} added, and with that answer's time as the current time. */
    public AutomaticRecoveryRules told(Collection<Instance> answer, Instant at, boolean isStoresTime) {
        return new AutomaticRecoveryRules(seen, life, ended.with(answer, at, isStoresTime), agreement, maxLoss, at);
    }

    public Set<InstanceId> toLookUp() {
        return Stream.concat(
                        memberLists().flatMap(List::stream).flatMap(it -> it.instance().stream()),
                        restoringOn().stream())
                .filter(id -> !seen.isSelf(id))
                .collect(Collectors.toSet());
    }

    /**
     * Returns why this node neither begins nor finishes a restore, or empty if nothing forbids it. The countdown runs only while there is no such
     * reason.
     */
    public Optional<Problem> objection() {
        return ofOperator().or(() -> isInterruptedHere(seen) ? Optional.empty() : ofLoss());
    }

    /** Returns why a new restore must not use this data, or empty if it may. */
    public Optional<Problem> objection(RestoreSelection selection, RestoreCandidate data) {
        return ofOperator()
                .or(this::ofLoss)
                .or(this::ofUnknownMachines)
                .or(() -> ofUnreadNodes(selection))
                .or(() -> ofSource(data))
                .or(() -> ofAge(selection, data));
    }

    public boolean isDue(Optional<RecoveryCountdown> announced, MonotonicTime time) {
        return isInterruptedHere(seen)
                || announced.filter(it -> !time.isBefore(it.end().plus(turn()))).isPresent();
    }

    public Duration turn() {
        return BETWEEN_TURNS.multipliedBy(earlierTurns().size());
    }

    /** Returns the nodes that begin before this one, in their order. Nodes with data come first, because they need no backup. */
    List<InstanceId> earlierTurns() {
        return seen.group().expected().stream()
                .filter(it -> it.state() == InstanceState.RUNNING || seen.isSelf(it.id()))
                .sorted(Comparator.comparing((Instance it) -> !hasData(it)).thenComparing(Instance::id))
                .map(Instance::id)
                .takeWhile(id -> !seen.isSelf(id))
                .toList();
    }

    private boolean hasData(Instance instance) {
        return seen.isSelf(instance.id())
                ? seen.dataDirectory().holdsData()
                : seen.etcdOn(instance).flatMap(PeerState::reportedCluster).isPresent();
    }

    /** Returns what the group's tag records about the recovery. The data must have no {@link #objection(RestoreSelection, RestoreCandidate) objection}. */
    public AutomaticRecoveryRecord recordOf(RestoreSelection selection, RestoreCandidate data) {
        Instant lost = lastServed(voters(), voters().size());
        Instant unseen = lastUnseen(selection);
        return new AutomaticRecoveryRecord(
                now,
                data.isStored() ? AutomaticRecoveryRecord.Source.BACKUP : AutomaticRecoveryRecord.Source.MEMBER,
                data.version().revision(),
                life.completeUntil(selection.inventory().inCluster(data)).orElseThrow(),
                unseen.isAfter(lost) ? unseen : lost);
    }

    public String terminated() {
        return terminatedIn(life.members());
    }

    private Optional<Problem> ofOperator() {
        if (!isDown(seen)) {
            return Optional.of(Problem.of("the group has no lost cluster"));
        }
        return ofPause().or(this::ofShutdown).or(this::ofOperatorsRestore);
    }

    private Optional<Problem> ofPause() {
        return seen.pause().map(it -> new Problem(it.describe(), OperatorPause.TO_END));
    }

    private Optional<Problem> ofShutdown() {
        return seen.group().desiredCapacity() == 0
                ? Optional.of(Problem.of("the group is being shut down"))
                : Optional.empty();
    }

    private Optional<Problem> ofOperatorsRestore() {
        Optional<InstanceId> on = restoringOn();
        return on.isPresent() && tag().recovery().isEmpty()
                ? Optional.of(Problem.of("an operator has begun a restore on " + on.get()))
                : Optional.empty();
    }

    private Optional<Problem> ofLoss() {
        Optional<InstanceId> other =
                restoringOn().filter(on -> !seen.isSelf(on) && !ended.complete().contains(on));
        if (other.isPresent()) {
            return Optional.of(Problem.of("it is under way on " + other.get()));
        }
        Optional<ClusterId> lost = life.latest().map(SignOfLife::cluster).filter(this::isLastCluster);
        if (lost.isEmpty()) {
            return byHand(
                    "it finds no recent sign of life of the cluster, so its members and its last write are not known");
        }
        return ofQuorum(lost.get()).or(() -> ofOwnMember(lost.get())).or(() -> ofLastRecovery(lost.get()));
    }

    private Optional<Problem> ofLastRecovery(ClusterId lost) {
        return tag().recovery()
                .filter(it -> tag().names(lost) && now.isBefore(it.at().plus(BETWEEN_RECOVERIES)))
                .flatMap(it -> byHand("the lost cluster itself came from an automatic recovery at " + it.at()));
    }

    private Optional<Problem> ofQuorum(ClusterId lost) {
        if (!seen.clusters().ids().stream().allMatch(lost::equals)) {
            return byHand("a node has the data of another cluster than " + lost);
        }
        return memberLists()
                .filter(members -> !ended.endQuorumOf(members))
                .findFirst()
                .map(members -> Problem.of("the cluster may get its quorum back: " + terminatedIn(members)));
    }

    /**
     * Objects if this node's member does not show its member list. The terminated voters may have left the cluster after the last sign of life, and
     * only the list of a surviving member shows that.
     */
    private Optional<Problem> ofOwnMember(ClusterId lost) {
        boolean hidesList = seen.dataDirectory().cluster().equals(Optional.of(lost))
                && seen.ownEtcd().reportedMembers().isEmpty();
        return hidesList && restoringOn().isEmpty()
                ? byHand("etcd on this node does not say who its members are, and may have a quorum when it is back")
                : Optional.empty();
    }

    /**
     * Returns whether this is the group's last cluster, or one that an unfinished restore replaces. The cluster of an unfinished restore has no sign
     * of life, unless it has served.
     */
    private boolean isLastCluster(ClusterId cluster) {
        return tag().names(cluster)
                || (restoringOn().isPresent() && tag().replaced().contains(cluster.toString()));
    }

    /** Objects if a member's instance is unknown, because that member may still run and have the newest writes. */
    private Optional<Problem> ofUnknownMachines() {
        return memberLists()
                .flatMap(List::stream)
                .filter(placement -> placement.instance().isEmpty())
                .findFirst()
                .flatMap(placement -> byHand(
                        "it cannot read the data of member " + placement.member() + ", whose instance is not known"));
    }

    /** Objects unless every existing instance shows which data it has, because the members may have changed after the last sign of life. */
    private Optional<Problem> ofUnreadNodes(RestoreSelection selection) {
        List<InstanceId> fenced =
                tag().restore().map(ClusterTag.PendingRestore::fenced).orElse(List.of());
        Stream<InstanceId> members = memberLists()
                .flatMap(List::stream)
                .filter(placement -> !ended.has(placement))
                .flatMap(placement ->
                        placement
                                .instance()
                                .filter(id -> placement.votes()
                                        || seen.group().find(id).isEmpty())
                                .stream());
        Stream<InstanceId> unclear = seen.otherInstances()
                .filter(it -> !it.state().terminal())
                .filter(it -> it.state() != InstanceState.RUNNING
                        || seen.etcdOn(it).filter(PeerState::isQuiet).isEmpty())
                .map(Instance::id);
        List<String> unread = Stream.concat(members, unclear)
                .filter(id -> !seen.isSelf(id) && !fenced.contains(id) && !showsData(id, selection))
                .map(InstanceId::value)
                .distinct()
                .sorted()
                .toList();
        return unread.isEmpty()
                ? Optional.empty()
                : byHand("it cannot read which data these instances have: " + String.join(", ", unread));
    }

    /**
     * Objects if the best data is on another node, or may differ from that of the other members. Only a member's own node knows whether its data was
     * found to differ.
     */
    private Optional<Problem> ofSource(RestoreCandidate data) {
        if (data.isStored()) {
            return Optional.empty();
        }
        if (data.kind() != RestoreCandidate.Kind.DATABASE
                && !data.name().equals(seen.self().id().value())) {
            return Optional.of(new Problem(
                    "it is left to " + data.name() + ", which has the newest data",
                    BY_HAND.after("see its status. It never begins if it has the recovery off. Then, ")));
        }
        boolean differs = seen.identity().filter(agreement::differs).isPresent()
                || seen.peers(PeerState.Serving.class)
                        .anyMatch(it -> it.database().corrupt());
        return differs
                ? byHand("the newest data is on this node, and may differ from that of the other members")
                : Optional.empty();
    }

    private Optional<Problem> ofAge(RestoreSelection selection, RestoreCandidate data) {
        Instant lastUnseen = lastUnseen(selection);
        Optional<Instant> proven = life.completeUntil(selection.inventory().inCluster(data));
        boolean isOfLostCluster = proven.isPresent()
                && selection
                        .inventory()
                        .inCluster(data)
                        .isOf(life.latest().orElseThrow().cluster());
        Optional<Instant> complete = isOfLostCluster ? proven : Optional.empty();
        Optional<Duration> unproven = unprovenSince(complete, selection);
        if (unproven.filter(this::isWithinMaxLoss).isPresent()) {
            return Optional.empty();
        }
        return byHand("the best data (revision " + data.version().revision() + ") is not proven to be recent. "
                + complete.map(until -> "It has all writes until " + seconds(until) + ", but the")
                        .orElse("It lacks later writes, and the")
                + " cluster may have served until " + seconds(lastUnseen.isAfter(now) ? now : lastUnseen)
                + unproven.map(it -> enough(it, afterRestart().unprovenSince(complete, selection)))
                        .orElse(""));
    }

    private Optional<Duration> unprovenSince(Optional<Instant> complete, RestoreSelection selection) {
        Instant lastUnseen = lastUnseen(selection);
        return lastUnseen.equals(Instant.MAX)
                ? Optional.empty()
                : complete.map(until -> Duration.between(until, lastUnseen));
    }

    private AutomaticRecoveryRules afterRestart() {
        return new AutomaticRecoveryRules(seen, life, ended.afterRestart(), agreement, maxLoss, now);
    }

    /**
     * Returns the sentence that says which {@code recovery.max-loss} would have been enough. A new value in the environment needs a restart, so the
     * value must be enough for the next process, too.
     */
    private String enough(Duration unproven, Optional<Duration> afterRestart) {
        String text = ". recovery.max-loss = " + asSetting(afterRestart.orElse(unproven))
                + " would have been enough, but it is " + asSetting(maxLoss);
        if (afterRestart.isEmpty()) {
            return text + ". That value holds only until etcd-aws restarts";
        }
        return afterRestart.get().equals(unproven)
                ? text
                : text + ". That value counts until the termination, as etcd-aws does after a restart";
    }

    private boolean isWithinMaxLoss(Duration unproven) {
        return unproven.compareTo(maxLoss) <= 0;
    }

    private static String asSetting(Duration time) {
        long seconds = time.plusSeconds(1).minusNanos(1).toSeconds();
        return seconds % 60 == 0 ? seconds / 60 + "m" : seconds + "s";
    }

    /**
     * Returns until when the cluster may have served without any member whose data the restore has read. If the restore has read no member, the
     * members may also have changed after the last sign of life, so that any of them was the only voter in the end.
     */
    private Instant lastUnseen(RestoreSelection selection) {
        List<MemberPlacement> unseen = voters().stream()
                .filter(it ->
                        it.instance().filter(id -> showsData(id, selection)).isEmpty())
                .toList();
        if (unseen.size() < voters().size()) {
            return lastServed(unseen, voters().size());
        }
        // The node that began an unfinished recovery has seen the members that were left.
        Optional<AutomaticRecoveryRecord> recovery = tag().recovery();
        Optional<Instant> proven =
                restoringOn().isPresent() ? recovery.map(AutomaticRecoveryRecord::lostAt) : Optional.empty();
        List<MemberPlacement> gone = life.members().stream()
                .filter(it -> it.votes() || ended.has(it))
                .toList();
        Instant possible = lastServed(gone, 1);
        return proven.filter(possible::isAfter).orElse(possible);
    }

    /** Returns until when these members may have been a quorum among {@code voters} voters, or the time of the last sign of life if that is later. */
    private Instant lastServed(List<MemberPlacement> some, int voters) {
        Instant possible = ended.endOfQuorum(some, ClusterView.quorumOf(voters));
        Instant known = life.latest().orElseThrow().at();
        return possible.isAfter(known) ? possible : known;
    }

    /** Returns whether the restore has read the revision of the data with which the member on an instance runs. */
    private boolean showsData(InstanceId instance, RestoreSelection selection) {
        boolean onOwnDisk = seen.isSelf(instance) && seen.dataDirectory().holdsData();
        return selection
                .inventory()
                .all(RestoreCandidate.class)
                .filter(it -> selection
                        .inventory()
                        .inCluster(it)
                        .isOf(life.latest().orElseThrow().cluster()))
                .anyMatch(it -> it.name().equals(instance.value()) || (onOwnDisk && it.isOwnDatabase()));
    }

    /** Returns the member list of the last sign of life, and that of a surviving member. Either may be the later one. */
    private Stream<List<MemberPlacement>> memberLists() {
        Stream<List<MemberPlacement>> ofMember = seen.clusters().view().stream()
                .map(view -> view.members().stream().map(this::seatOf).toList())
                .filter(members -> !members.isEmpty());
        return Stream.concat(Stream.of(life.members()), ofMember);
    }

    private MemberPlacement seatOf(Member member) {
        return life.members().stream()
                .filter(known ->
                        known.member().equals(member.id()) && known.instance().isPresent())
                .findFirst()
                .map(known -> new MemberPlacement(member.id(), member.voter(), known.instance()))
                .orElseGet(() -> MemberPlacement.of(member, seen));
    }

    private List<MemberPlacement> voters() {
        return life.members().stream().filter(MemberPlacement::votes).toList();
    }

    private String terminatedIn(List<MemberPlacement> members) {
        List<MemberPlacement> voters =
                members.stream().filter(MemberPlacement::votes).toList();
        return "EC2 reports the instances of "
                + voters.stream().filter(ended::has).count() + " of its "
                + ObservationText.count(voters.size(), "voter")
                + " as terminated";
    }

    private ClusterTag tag() {
        return seen.tag().orElseThrow();
    }

    private Optional<InstanceId> restoringOn() {
        return seen.tag().flatMap(ClusterTag::restore).map(ClusterTag.PendingRestore::on);
    }

    private static Optional<Problem> byHand(String why) {
        return Optional.of(new Problem(why, BY_HAND));
    }

    private static Instant seconds(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS);
    }
}
