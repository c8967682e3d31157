package io.etcdaws.health.rules;

import io.etcdaws.membership.rules.advice.NodeFaultAdvice;
import io.etcdaws.membership.rules.advice.UnfinishedRestore;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DuplicateEtcdIds;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.check.Finding.Kind;
import java.util.List;
import java.util.Optional;

/**
 * Whether the cluster serves, how many voters may still fail, and whether all is well: for {@code status}, {@code doctor} and the page.
 *
 * @param kind of the finding that says the same, if the verdict fails
 */
public record ClusterVerdict(Level level, String state, String detail, Kind kind) {
    private static final ClusterVerdict NO_CLUSTER =
            new ClusterVerdict(Level.PROBLEM, "No cluster yet", "", Kind.NO_CLUSTER);
    static final ClusterVerdict OUTSIDE =
            new ClusterVerdict(Level.DOWN, "The members are outside the group", "", Kind.CLUSTER_OUTSIDE);
    private static final String ASK_ANOTHER = ". Ask another node";
    private static final List<String> NUMBERS = List.of("none", "one", "two", "three", "four");
    private static final String UNREAD = "etcd answers, but this node cannot read its state";

    public enum Level {
        OK,
        /** All voters are healthy. Only the checks can show that all is well. */
        UNCHECKED,
        WARNING,
        PROBLEM,
        /** The cluster accepts no writes, as far as this machine can see. */
        DOWN
    }

    /** For a verdict whose cause other checks find. */
    public ClusterVerdict(Level level, String state, String detail) {
        this(level, state, detail, level == Level.DOWN ? Kind.NO_WRITES : Kind.VOTERS_MISSING);
    }

    public static ClusterVerdict unknown(String why) {
        return new ClusterVerdict(Level.PROBLEM, "Unknown", why, Kind.CLUSTER_UNKNOWN);
    }

    /** A member reports a quorum, but most voters give this node no healthy answer. A cluster that stops during the probes looks like that, too. */
    private static boolean servesMostlyUnseen(Observation seen) {
        return seen.clusters().serves()
                && seen.clusters()
                        .view()
                        .filter(it -> it.healthyVoters()
                                >= ClusterView.quorumOf(it.voters().size()))
                        .isEmpty();
    }

    /** What the members alone show. It is never OK. */
    public static ClusterVerdict of(Observation seen) {
        if (seen.clusters().isSeveral()) {
            return new ClusterVerdict(Level.DOWN, "Split", "the group has more than one cluster");
        }
        if (!DuplicateEtcdIds.in(seen).isEmpty()) {
            return new ClusterVerdict(Level.DOWN, "Split", "two instances run the same member");
        }
        if (seen.peers(Serving.class).anyMatch(it -> it.database().corrupt())) {
            return new ClusterVerdict(Level.DOWN, "Not serving", "etcd has raised the alarm CORRUPT");
        }
        Optional<UnfinishedRestore> restore = UnfinishedRestore.in(seen);
        if (restore.isPresent() && (!seen.clusters().serves() || servesMostlyUnseen(seen))) {
            return new ClusterVerdict(
                    Level.DOWN, "Restore not finished", restore.get().state(), Kind.RESTORE_UNFINISHED);
        }
        Optional<ClusterView> view = seen.clusters().view();
        int voters = view.map(it -> it.voters().size()).orElse(0);
        int healthy = view.map(ClusterView::healthyVoters).orElse(0);
        if (servesMostlyUnseen(seen)) {
            return new ClusterVerdict(
                    Level.PROBLEM, "The cluster has quorum, but this node cannot reach most voters", "");
        }
        if (voters > 0 && NodeFaultAdvice.mayBeIsolated(seen)) {
            return new ClusterVerdict(Level.DOWN, "No quorum seen", NodeFaultAdvice.MAY_BE_ISOLATED + ASK_ANOTHER);
        }
        if (voters > 0) {
            return of(
                    voters,
                    healthy,
                    seen.group().desiredInstances(),
                    view.orElseThrow().noSpace());
        }
        return withoutVoters(seen);
    }

    /**
     * The same from numbers.
     *
     * @param healthy the voters that serve and reach each other
     * @param wanted how many voters there should be
     * @param full whether etcd refuses writes, because its database is full
     */
    public static ClusterVerdict of(int voters, int healthy, int wanted, boolean full) {
        int quorum = ClusterView.quorumOf(voters);
        int spare = healthy - quorum;
        if (voters == 0) {
            return NO_CLUSTER;
        }
        if (spare < 0) {
            return new ClusterVerdict(
                    Level.DOWN,
                    "No quorum",
                    "etcd needs " + quorum + " of its " + ObservationText.count(voters, "voter"));
        }
        if (full) {
            return new ClusterVerdict(Level.DOWN, "Read-only", "the database is full");
        }
        String count = healthy + " of " + ObservationText.count(voters, "voter");
        String left = ", " + (spare < NUMBERS.size() ? NUMBERS.get(spare) : "" + spare) + " can fail";
        if (healthy < voters) {
            return new ClusterVerdict(Level.PROBLEM, "Degraded", count + " healthy" + left);
        }
        if (voters < wanted) {
            return new ClusterVerdict(
                    Level.PROBLEM, "Incomplete", voters + " of " + wanted + " voters have joined" + left);
        }
        return new ClusterVerdict(spare == 0 ? Level.WARNING : Level.UNCHECKED, "Serving", count + left);
    }

    private static ClusterVerdict withoutVoters(Observation seen) {
        // A cluster that ran without periodic mode has no tag. Only its members can report it.
        boolean hadCluster = seen.clusters().view().isPresent()
                || (seen.dataDirectory().identity().isPresent() && ClusterFinder.isUnresponsive(seen.ownEtcd()))
                || seen.tag().filter(tag -> !tag.forming()).isPresent()
                || seen.reachesNoOther();
        boolean isUnread = seen.peers().values().stream()
                .anyMatch(etcd -> etcd instanceof PeerState.Rejected || etcd.runsUnreadably());
        if (seen.reachesNoOther()) {
            Kind kind = isUnread ? Kind.CLUSTER_UNKNOWN : Kind.CLUSTER_UNSEEN;
            return new ClusterVerdict(
                    Level.DOWN,
                    "Unknown",
                    "this node reaches no other node, and may be the isolated one" + ASK_ANOTHER,
                    kind);
        }
        if (isUnread) {
            return new ClusterVerdict(hadCluster ? Level.DOWN : Level.PROBLEM, "Unknown", UNREAD, Kind.CLUSTER_UNKNOWN);
        }
        if (hadCluster) {
            return new ClusterVerdict(Level.DOWN, "No working cluster found", "", Kind.CLUSTER_DOWN);
        }
        return seen.peers().values().stream().anyMatch(PeerState::hangs)
                ? unknown("an etcd hangs, so a cluster may exist")
                : NO_CLUSTER;
    }

    /** Whether no member answers in the group, so that only the backup can lead to members elsewhere. They would change this verdict. */
    public boolean mayBeOutside() {
        return kind == Kind.CLUSTER_DOWN;
    }

    /** The final verdict. */
    public ClusterVerdict after(boolean problem, boolean warning) {
        if (fails()) {
            return this;
        }
        if (problem) {
            return new ClusterVerdict(Level.PROBLEM, "Serving, but needs attention", detail);
        }
        return warning || level == Level.WARNING
                ? new ClusterVerdict(Level.WARNING, "Serving, with a warning", detail)
                : new ClusterVerdict(Level.OK, "Healthy", detail);
    }

    public String text() {
        return detail.isEmpty() ? state : state + ": " + detail;
    }

    /** Whether it is worse than a warning. */
    public boolean fails() {
        return level == Level.PROBLEM || level == Level.DOWN;
    }

    /** The verdict as the JSON of commands shows it. */
    public record Shown(Level level, String text) {}

    public Shown shown() {
        return new Shown(level, text());
    }
}
