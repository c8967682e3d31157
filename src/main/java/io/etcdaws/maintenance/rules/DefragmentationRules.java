package io.etcdaws.maintenance.rules;

import io.etcdaws.maintenance.rules.MaintenanceStep.Defragment;
import io.etcdaws.maintenance.rules.MaintenanceStep.EndAlarm;
import io.etcdaws.maintenance.rules.MaintenanceStep.Nothing;
import io.etcdaws.maintenance.rules.MaintenanceStep.OfDefragmentation;
import io.etcdaws.maintenance.rules.MaintenanceStep.TransferLeadership;
import io.etcdaws.maintenance.rules.MaintenanceStep.Wait;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.RecommendedEtcdReleases;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * Decides when a member's database is defragmented (rule {@code defragment}). A member does not answer meanwhile. So this
 * happens to one after the other, the followers first, and only if all voters are healthy and up to date.
 */
public final class DefragmentationRules {
    private static final long WORTHWHILE = 100_000_000;

    private static final double FREE_SHARE = 0.45;

    private static final double FREE_SHARE_IF_SHORT = 0.2;

    private final ClusterView view;
    private final int wanted;
    private final long inUse;

    private DefragmentationRules(ClusterView view, int wanted) {
        this.view = view;
        this.wanted = wanted;
        this.inUse = inUse(view);
    }

    /** See {@link #databaseOf}. */
    static long inUse(ClusterView view) {
        return view.members().stream()
                .map(view::databaseOf)
                .mapToLong(DatabaseStatus::inUse)
                .min()
                .orElse(0);
    }

    /**
     * A member's database. All members have the same data, so none needs more space than the smallest. etcd itself may not notice that
     * space became free until the next write.
     */
    private DatabaseStatus databaseOf(Member member) {
        DatabaseStatus known = view.databaseOf(member);
        return new DatabaseStatus(known.size(), inUse, known.noSpace(), known.corrupt());
    }

    /** Whether periodic mode on this node decides. Only the leader's node does. */
    public static boolean isTurnOf(Observation seen) {
        Optional<MemberId> own = seen.identity().map(DataDirectory.Identity::member);
        return own.isPresent()
                && ObservedCluster.withQuorum(seen).flatMap(ClusterView::leader).equals(own);
    }

    /** The next step of periodic mode, with the quota of each member's database if that is known. */
    public static OfDefragmentation next(Observation seen, OptionalLong quota) {
        Optional<ClusterView> full = ObservedCluster.withQuorum(seen).filter(ClusterView::noSpace);
        boolean allHaveSpace = quota.isPresent()
                && full.stream()
                        .anyMatch(view -> view.members().stream()
                                .map(view::databaseOf)
                                .allMatch(database -> database.size() > 0 && !isShort(database.size(), quota)));
        // This takes no member out of service, so it needs nothing else.
        return allHaveSpace ? new EndAlarm() : next(seen, (_, database) -> isDue(database, quota, full.isPresent()));
    }

    /**
     * The same at a regular check. While etcd refuses writes, it may not know yet what is free. So one member tries, and its database then
     * shows whether the others should follow.
     */
    public static OfDefragmentation nextAtCheck(Observation seen, OptionalLong quota) {
        OfDefragmentation next = next(seen, quota);
        return next instanceof Nothing && isFull(seen) ? next(seen, (_, _) -> true) : next;
    }

    /** The next step of the command {@code defrag}, which takes each voter once, and then ends the alarm if there is space. */
    public static OfDefragmentation nextOnRequest(Observation seen, OptionalLong quota, Set<MemberId> done) {
        OfDefragmentation next = next(seen, (member, _) -> !done.contains(member.id()));
        return next instanceof Nothing && next(seen, quota) instanceof EndAlarm end ? end : next;
    }

    /** Whether etcd refuses writes because a database has reached its quota. */
    static boolean isFull(Observation seen) {
        return ObservedCluster.in(seen)
                .filter(cluster -> cluster.view().noSpace())
                .isPresent();
    }

    /** The next step, if these databases are to be defragmented. */
    public static OfDefragmentation next(Observation seen, BiPredicate<Member, DatabaseStatus> due) {
        return ObservedCluster.withQuorum(seen)
                .map(view -> new DefragmentationRules(view, seen.group().desiredInstances()).next(due))
                .orElseGet(() -> new Wait("there is no cluster with quorum"));
    }

    private static boolean isDue(DatabaseStatus database, OptionalLong quota, boolean alarm) {
        boolean worthwhile = database.free() >= WORTHWHILE && database.free() >= FREE_SHARE * database.size();
        boolean endsAlarm = alarm && !isShort(database.inUse(), quota);
        return worthwhile
                || (isShort(database.size(), quota)
                        && (endsAlarm || database.free() >= FREE_SHARE_IF_SHORT * database.size()));
    }

    private static boolean isShort(long bytes, OptionalLong quota) {
        return quota.isPresent() && bytes > DatabaseStatus.SHORT * quota.getAsLong();
    }

    private OfDefragmentation next(BiPredicate<Member, DatabaseStatus> due) {
        List<Member> inOrder = view.voters().stream()
                .sorted(Comparator.<Member, Boolean>comparing(view::leads).thenComparing(Member::id))
                .toList();
        Optional<Member> next = inOrder.stream()
                .filter(member -> due.test(member, databaseOf(member)))
                .findFirst();
        if (next.isEmpty()) {
            return new Nothing();
        }
        Optional<String> obstacle = obstacle();
        if (obstacle.isPresent()) {
            return new Wait(obstacle.get());
        }
        return view.leads(next.get()) && inOrder.size() > 1
                ? new TransferLeadership(next.get(), inOrder.getFirst())
                : new Defragment(next.get(), databaseOf(next.get()));
    }

    /** Why no member may be defragmented now. */
    private Optional<String> obstacle() {
        Optional<String> needed = view.whyAllAreNeeded(wanted);
        if (needed.isPresent()) {
            return needed;
        }
        for (Member member : view.members()) {
            if (view.stateOf(member) instanceof Serving serving
                    && !EtcdVersion.isSafeToDefragment(serving.versions().server())) {
                return Optional.of(member + " runs etcd " + serving.versions().server()
                        + ", which can corrupt its data; upgrade to " + RecommendedEtcdReleases.TEXT);
            }
        }
        return Optional.empty();
    }
}
