package io.etcdaws.membership.rules.settings;

import static io.etcdaws.membership.rules.settings.EtcdSettingsRules.forcesNewCluster;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.membership.rules.start.StartVerdict;
import io.etcdaws.membership.rules.start.StartVerdict.Need;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdOption;
import io.etcdaws.model.etcd.EtcdOptions;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.model.etcd.StartNote;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Keeps etcd from a start with a forgotten {@code --force-new-cluster}, which would evict the other voters and lose their writes.
 *
 * <p>The start is refused while another voter runs. Silence proves nothing, because the others may only stall. So a node that has seen the
 * option beside a working cluster keeps a {@link StartNote}, and refuses until the option or the note is gone.
 *
 * <p>Limit: without the note, etcd starts with the option while no other voter answers, because the last survivor sees the same.
 */
public final class ForcedStartRules {
    /** The details of a note. A note has none if it is unknown where the option stood. */
    private static final String IN_UNIT = "unit";

    private static final String WITHOUT_UNIT = "no-unit";

    private ForcedStartRules() {}

    static StartVerdict guard(StartFacts facts) {
        NextEtcdStart start = facts.nextStart();
        if (forcesNewCluster(start).isEmpty()) {
            return awaitReading(facts);
        }
        boolean runsHere =
                facts.ownHosts().stream().map(facts.peers()::get).anyMatch(state -> state != null && runs(state));
        Optional<Decision.Refuse> evicts = clusterOfData(facts)
                .filter(_ -> !runsHere)
                .flatMap(cluster -> refuseEviction(start, cluster, facts.peers()));
        boolean canAskListed =
                facts.data().identity().isPresent() && facts.earlier().listsOthers();
        String why = "a start with this value of ETCD_FORCE_NEW_CLUSTER could harm the other members";
        return StartVerdict.of(evicts)
                .then(() -> canAskListed ? facts.require(Need.LISTED_MEMBERS, why) : StartVerdict.allows())
                .then(() -> facts.require(Need.PEERS_IF_POSSIBLE, why))
                .then(() -> StartVerdict.of(refuseAsNoted(start, facts.data())));
    }

    /** Holds the start back while the noted option may only be out of sight. Each round reads its place again. */
    private static StartVerdict awaitReading(StartFacts facts) {
        NextEtcdStart start = facts.nextStart();
        StartNote note =
                noteAbout(start, facts.data()).filter(_ -> mayBeUnread(start)).orElse(null);
        if (note == null) {
            return StartVerdict.allows();
        }
        String why =
                "this node has seen --force-new-cluster among etcd's options while other voters worked, and cannot read whether it is gone: "
                        + (start.reading() == NextEtcdStart.Reading.UNREAD_FILE
                                ? "a file with those options is missing or unreadable"
                                : "systemd does not answer");
        Decision wait = Decision.Wait.untilSafe(
                "etcd's options to be readable",
                Fix.of(
                        "only if you have removed the option, confirm that on this node",
                        ExternalCommand.delete(note.file())),
                Rule.REFUSE_HARMFUL_SETTING.because(why));
        return facts.require(Need.PEERS, why).then(() -> new StartVerdict.Forbids(wait));
    }

    /** Returns whether there is a note, and the place where the option stood was not read completely. */
    public static boolean mayBeUnread(NextEtcdStart start) {
        return start.forcedStartNote()
                .filter(note -> switch (start.reading()) {
                    case WHOLE_UNIT, NO_UNIT -> false;
                    case NO_SYSTEMD -> note.detail().equals(IN_UNIT);
                    case NO_ANSWER -> !note.detail().equals(WITHOUT_UNIT);
                    case UNREAD_FILE -> true;
                })
                .isPresent();
    }

    /** Returns the detail for the note. */
    public static String placeIn(NextEtcdStart start) {
        return switch (start.reading()) {
            case WHOLE_UNIT, UNREAD_FILE -> IN_UNIT;
            case NO_UNIT, NO_SYSTEMD -> WITHOUT_UNIT;
            case NO_ANSWER -> "";
        };
    }

    private static Optional<StartNote> noteAbout(NextEtcdStart start, DataDirectory data) {
        return start.forcedStartNote().filter(note -> !data.isEmpty() && note.mayConcern(data.cluster()));
    }

    /** Decides from the note alone, so that the refusal needs neither AWS nor a peer. */
    private static Optional<Decision.Refuse> refuseAsNoted(NextEtcdStart start, DataDirectory data) {
        String why =
                "This node has seen the option while other voters worked. They do not answer now, but may have later writes";
        String confirm =
                "only if they are lost for good, and you give up those writes, keep the option and confirm that on this node";
        return noteAbout(start, data)
                .flatMap(note -> forcesNewCluster(start)
                        .map(option -> HarmfulStartRules.refusal(
                                option.problem().and(why).then(Fix.of(confirm, ExternalCommand.delete(note.file()))))));
    }

    private static Optional<Decision.Refuse> refuseEviction(
            NextEtcdStart start, ClusterId cluster, Map<HostAddress, PeerState> peers) {
        String running = new TreeMap<>(peers)
                .entrySet().stream()
                        .filter(peer -> isVoterOf(cluster, peer.getKey(), peer.getValue()))
                        .map(peer -> peer.getKey().toString())
                        .collect(Collectors.joining(", "));
        String toReplace =
                "if they can never have a quorum again, and this member must replace them, stop etcd on them first";
        return forcesNewCluster(start)
                .filter(_ -> !running.isEmpty())
                .map(option -> HarmfulStartRules.refusal(option.problem()
                        .and("Other members of cluster " + cluster + " run at " + running)
                        .then(Fix.of(toReplace))));
    }

    /** Returns the cluster that the note must name from now on, or empty if the note needs no change. */
    public static Optional<ClusterId> toNote(StartFacts facts) {
        return forcesNewCluster(facts.nextStart())
                .flatMap(_ -> clusterOfData(facts))
                .filter(cluster -> mustNote(cluster, facts));
    }

    /** Voters without a quorum give no reason for a note, because the operator needs the option to replace them. */
    private static boolean mustNote(ClusterId cluster, StartFacts facts) {
        NextEtcdStart start = facts.nextStart();
        boolean works = facts.peers().values().stream()
                .anyMatch(peer -> peer instanceof PeerState.Serving it
                        && it.healthy()
                        && it.cluster().equals(cluster)
                        && (votersOf(it).size() > 1 || !(it.learner() || isOwn(it, facts))));
        boolean mayWork = facts.peers().values().stream()
                        .filter(PeerState::runsUnreadably)
                        .count()
                > 1;
        boolean isNoted = start.forcedStartNote().stream()
                .filter(note -> note.cluster().equals(Optional.of(cluster)))
                .anyMatch(
                        note -> note.detail().equals(IN_UNIT) || !placeIn(start).equals(IN_UNIT));
        return (works || mayWork) && !isNoted;
    }

    /** This node's etcd may answer at a DNS name, too, so its member id counts. */
    private static boolean isOwn(PeerState.Serving peer, StartFacts facts) {
        return facts.ownHosts().stream()
                .map(facts.peers()::get)
                .anyMatch(it ->
                        it instanceof PeerState.Serving here && here.self().equals(peer.self()));
    }

    /**
     * Returns whether there is a note, although etcd is about to start without the option. An invalid value or an unreadable configuration
     * file only makes etcd exit, and the option may be on again once that is corrected.
     */
    public static boolean endsNote(NextEtcdStart start) {
        EtcdOptions options = start.options();
        return start.forcedStartNote().isPresent()
                && !mayBeUnread(start)
                && CheckedOption.FORCE_NEW_CLUSTER.in(options).stream().allMatch(EtcdOption::isOff);
    }

    /**
     * Returns whether there is a note, although etcd runs without the option, or as the only voter. A stopped etcd proves nothing, because
     * periodic mode may not see its options.
     */
    public static boolean endsNote(Observation seen) {
        NextEtcdStart start = seen.files().nextStart();
        return start.forcedStartNote().isPresent()
                && seen.ownEtcd() instanceof PeerState.Serving own
                && ((forcesNewCluster(start).isEmpty() && !mayBeUnread(start))
                        || (own.healthy() && votersOf(own).equals(List.of(own.self()))));
    }

    private static List<MemberId> votersOf(PeerState.Serving member) {
        return member.members().stream().filter(Member::voter).map(Member::id).toList();
    }

    private static Optional<ClusterId> clusterOfData(StartFacts facts) {
        return facts.seen().map(ForcedStartRules::clusterOfData).orElseGet(facts.data()::cluster);
    }

    /** etcd ignores {@code --force-new-cluster} at its first start. If the data is not visible, the member list says whether etcd has run. */
    static Optional<ClusterId> clusterOfData(Observation seen) {
        DataDirectory data = seen.dataDirectory();
        return data.cluster()
                .or(() -> seen.clusters()
                        .view()
                        .filter(view -> !data.isEmpty()
                                && OwnMemberFinder.in(view, seen)
                                        .filter(Member::started)
                                        .isPresent())
                        .map(ClusterView::id));
    }

    /** A voter without quorum counts, too: it may have later writes, and the quorum may return with this member. */
    private static boolean isVoterOf(ClusterId cluster, HostAddress address, PeerState state) {
        boolean isLearner = state instanceof PeerState.Serving serving
                ? serving.learner()
                : state.reportedMembers().stream().anyMatch(member -> member.isAt(address) && member.learner());
        return state.runsUnreadably()
                || (!isLearner && ClusterFinder.clusterOf(state).equals(Optional.of(cluster)));
    }

    static boolean runs(PeerState state) {
        return ClusterFinder.clusterOf(state).isPresent() || state.runsUnreadably();
    }
}
