package io.etcdaws.membership.rules.worlds;

import io.etcdaws.maintenance.rules.MaintenanceStep;
import io.etcdaws.maintenance.rules.MaintenanceStep.Defragment;
import io.etcdaws.maintenance.rules.MaintenanceStep.TransferLeadership;
import io.etcdaws.maintenance.rules.SlowLeaderEvidence;
import io.etcdaws.membership.rules.comparison.MemberDataComparison;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.etcd.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The {@link Invariants} of the rules that run beside the rounds, whose steps are no decisions. */
final class MaintenanceInvariants {
    private MaintenanceInvariants() {}

    static List<String> brokenBy(MaintenanceStep step, World world) {
        List<String> broken = new ArrayList<>();
        if (!(step instanceof MaintenanceStep.Action)) {
            return broken;
        }
        if (world.withQuorum.size() != 1
                || !world.members.stream().allMatch(it -> it.voter() && isUpToDate(it, world))) {
            broken.add("a member is defragmented only if all are healthy voters and up to date");
        }
        if (world.peers(Serving.class).stream()
                .anyMatch(peer -> peer.versions().server().startsWith("3.3."))) {
            broken.add("a release that can corrupt data is not defragmented");
        }
        if (step instanceof Defragment one && leads(one.member(), world) && world.voters.size() > 1) {
            broken.add("the leader is defragmented only if it is alone");
        }
        if (step instanceof TransferLeadership transfer
                && (!leads(transfer.leader(), world) || leads(transfer.to(), world))) {
            broken.add("the leadership goes from the leader to another voter");
        }
        return broken;
    }

    /** Of a comparison in which only the leader has other data. */
    static List<String> brokenBy(MemberDataComparison comparison, World world) {
        boolean sound = comparison.differing().stream().allMatch(it -> leads(it, world) && world.voters.size() > 2);
        return sound ? List.of() : List.of("only a majority says that a member differs");
    }

    static List<String> brokenBy(SlowLeaderEvidence.Move move, World world) {
        boolean fit = move.to().voter() && !leads(move.to(), world) && isUpToDate(move.to(), world);
        return fit ? List.of() : List.of("the leadership goes to another healthy voter that is up to date");
    }

    /** A member may serve at another address than its listed one. */
    private static boolean isUpToDate(Member member, World world) {
        long latest = World.healthyPeers(world.seen)
                .mapToLong(serving -> serving.position().index())
                .max()
                .orElseThrow();
        return World.healthyPeers(world.seen)
                .anyMatch(peer ->
                        peer.self().equals(member.id()) && peer.position().index() >= latest - 1_000);
    }

    private static boolean leads(Member member, World world) {
        return world.firstLeader().equals(Optional.of(member.id()));
    }
}
