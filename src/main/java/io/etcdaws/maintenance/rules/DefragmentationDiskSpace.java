package io.etcdaws.maintenance.rules;

import io.etcdaws.maintenance.rules.MaintenanceStep.Defragment;
import io.etcdaws.maintenance.rules.MaintenanceStep.EndAlarm;
import io.etcdaws.maintenance.rules.MaintenanceStep.Nothing;
import io.etcdaws.maintenance.rules.MaintenanceStep.OfDefragmentation;
import io.etcdaws.maintenance.rules.MaintenanceStep.TransferLeadership;
import io.etcdaws.maintenance.rules.MaintenanceStep.Wait;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Decides whether a member's disk has room for a defragmentation, which writes a second copy of its data. etcd does not report its free
 * space. So a node knows it of its own disk, and each node in periodic mode reports a shortage to the others.
 *
 * @param measured the free bytes on this node's disk, by its member; empty if they are unknown
 * @param reported the members whose node has reported a shortage
 */
public record DefragmentationDiskSpace(Map<MemberId, Long> measured, Set<MemberId> reported) {
    /** For the writes to the log meanwhile. */
    private static final long SPARE_BYTES = 8_000_000;

    private static final String FIX =
            "delete member.old-* in etcd's data directory on that node. If that is not enough, enlarge its volume";

    public DefragmentationDiskSpace {
        measured = Map.copyOf(measured);
        reported = Set.copyOf(reported);
    }

    /** The free bytes count only if the directory has the data of this node's member. */
    public static DefragmentationDiskSpace of(Observation seen, OptionalLong free, Set<MemberId> reported) {
        return new DefragmentationDiskSpace(
                seen.dataDirectory()
                        .identity()
                        .filter(own -> free.isPresent() && seen.identity().equals(Optional.of(own)))
                        .map(own -> Map.of(own.member(), free.getAsLong()))
                        .orElse(Map.of()),
                reported);
    }

    /** The member that the step defragments, or prepares for a defragmentation. */
    public static Optional<Member> needingRoom(OfDefragmentation step) {
        return switch (step) {
            case Defragment one -> Optional.of(one.member());
            case TransferLeadership move -> Optional.of(move.leader());
            case EndAlarm _, Nothing _, Wait _ -> Optional.empty();
        };
    }

    /** The step, or a wait if it would lead to a full disk. */
    public OfDefragmentation allow(OfDefragmentation step, Observation seen) {
        return needingRoom(step)
                .flatMap(member -> ObservedCluster.in(seen).flatMap(cluster -> shortage(member, cluster.view())))
                .<OfDefragmentation>map(why -> new Wait(why + ". To fix: " + FIX))
                .orElse(step);
    }

    private Optional<String> shortage(Member member, ClusterView view) {
        Long free = measured.get(member.id());
        if (free == null) {
            return reported.contains(member.id())
                    ? Optional.of("the node of " + member
                            + " reports that its disk has no room for a second copy of its data")
                    : Optional.empty();
        }
        // etcd fills the pages of the copy to 90 %.
        long needed = DefragmentationRules.inUse(view) * 10 / 9 + SPARE_BYTES;
        return free < needed
                ? Optional.of("the disk of " + member + " has " + ObservationText.size(free)
                        + " of free space, and a defragmentation needs " + ObservationText.size(needed))
                : Optional.empty();
    }

    /** Of this node's disk. The text has no numbers, so that logs do not repeat it. */
    public Optional<Finding> condition(ClusterView view) {
        return view.members().stream()
                .filter(member -> measured.containsKey(member.id())
                        && shortage(member, view).isPresent())
                .findFirst()
                .map(own -> new Finding(
                        Finding.Kind.DISK_NEARLY_FULL,
                        "the disk of " + own
                                + " has no room for a second copy of etcd's data, so its database cannot be defragmented",
                        FIX));
    }
}
