package io.etcdaws.maintenance;

import io.etcdaws.maintenance.rules.DefragmentationDiskSpace;
import io.etcdaws.maintenance.rules.MaintenanceStep.Action;
import io.etcdaws.maintenance.rules.MaintenanceStep.Defragment;
import io.etcdaws.maintenance.rules.MaintenanceStep.EndAlarm;
import io.etcdaws.maintenance.rules.MaintenanceStep.OfDefragmentation;
import io.etcdaws.maintenance.rules.MaintenanceStep.TransferLeadership;
import io.etcdaws.maintenance.rules.MaintenanceStep.Wait;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.client.MaintenanceClient;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/** Takes the steps of the {@link io.etcdaws.maintenance.rules.DefragmentationRules}. */
public record Defragmenter(
        MaintenanceClient client, Function<HostAddress, EtcdEndpoint> endpoints, LocalDatabaseDirectory disk) {
    /** A step is based on answers that are at most this old. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

    /**
     * An old leader reports the writes that it dropped after 7 s. If it were defragmented before, their clients would wait for both.
     */
    private static final Duration AFTER_TRANSFER = Duration.ofSeconds(8);

    /** The smallest quota of the members' databases; empty if a member does not report its own. */
    public CompletionStage<OptionalLong> quota(Observation seen) {
        CompletionStage<OptionalLong> smallest = CompletableFuture.completedFuture(OptionalLong.of(Long.MAX_VALUE));
        for (HostAddress address : serving(seen)) {
            smallest = smallest.thenCombine(quotaAt(address), Defragmenter::smaller);
        }
        return smallest;
    }

    public CompletionStage<OptionalLong> quotaAt(HostAddress address) {
        return client.metrics(endpoints.apply(address))
                .handle((metrics, failure) -> failure == null ? metrics.quota() : OptionalLong.empty());
    }

    private static OptionalLong smaller(OptionalLong one, OptionalLong other) {
        return one.isPresent() && other.isPresent()
                ? OptionalLong.of(Math.min(one.getAsLong(), other.getAsLong()))
                : OptionalLong.empty();
    }

    private static List<HostAddress> serving(Observation seen) {
        return seen.peers().entrySet().stream()
                .filter(peer -> peer.getValue() instanceof PeerState.Serving)
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Takes the next step of a plan, and blocks until it is done. Other nodes cannot change the members meanwhile, or take another
     * member out of service: the step is decided again under the lock. A member that is being defragmented does not answer, so this
     * also holds after the lock has expired.
     *
     * @param taking receives the step before it is taken
     * @return the step; not an {@link Action} if none was taken
     */
    public OfDefragmentation takeNext(
            Observation seen, Function<Observation, OfDefragmentation> plan, Consumer<OfDefragmentation> taking) {
        OfDefragmentation planned = ifRoom(plan.apply(seen), seen);
        if (!(planned instanceof Action)) {
            return planned;
        }
        try (MembershipLock lock = MembershipLock.unlessFull(
                client, voter(seen), "a defragmentation by " + seen.self().id())) {
            if (lock.otherHolder().isPresent()) {
                return new Wait(
                        "the members are locked by " + lock.otherHolder().get());
            }
            Observation now = probeAgain(seen);
            OfDefragmentation step = ifRoom(plan.apply(now), now);
            if (!(step instanceof Action action)) {
                return step;
            }
            taking.accept(step); // This may block, for example if somebody has stopped the terminal.
            if (lock.mayExpireSoon()) {
                return new Wait("the membership lock may expire before this step starts");
            }
            if (!lock.isHeld() && !(plan.apply(probeAgain(seen)) instanceof Action)) {
                return new Wait("another member is out of service");
            }
            take(action, now);
            if (step instanceof TransferLeadership) {
                Threads.sleep(AFTER_TRANSFER);
            }
            return step;
        }
    }

    /** The step, or a wait if the member's disk has no room for it. Blocks. */
    public OfDefragmentation ifRoom(OfDefragmentation step, Observation seen) {
        return DefragmentationDiskSpace.needingRoom(step).isPresent()
                ? new DiskSpaceReader(client, disk).room(seen, voter(seen)).allow(step, seen)
                : step;
    }

    /** Deletes what failed defragmentations have left on this node. Blocks. */
    public void deleteLeftovers(Observation seen) throws IOException {
        new DiskSpaceReader(client, disk)
                .deleteLeftovers(seen, endpoints.apply(seen.self().address()));
    }

    /** Asks only the members that served, because waiting for a silent address takes the whole timeout. */
    private Observation probeAgain(Observation seen) {
        Map<HostAddress, CompletionStage<PeerState>> asked = new HashMap<>();
        serving(seen).forEach(address -> asked.put(address, client.probe(endpoints.apply(address), PROBE_TIMEOUT)));
        Map<HostAddress, PeerState> peers = new HashMap<>(seen.peers());
        asked.forEach((address, answer) -> peers.put(address, EtcdException.await(answer)));
        return seen.with(peers);
    }

    /** Blocks until the step has been taken. */
    public void take(Action step, Observation seen) {
        EtcdException.await(
                switch (step) {
                    case TransferLeadership(Member leader, Member to) ->
                        client.transferLeadership(endpoint(leader, seen), to.id());
                    case Defragment one -> client.defragment(endpoint(one.member(), seen));
                    case EndAlarm() -> client.endNoSpace(voter(seen));
                });
    }

    /** One of the voters, all of which serve whenever a step is due. */
    private EtcdEndpoint voter(Observation seen) {
        return endpoint(ObservedCluster.in(seen).orElseThrow().view().voters().getFirst(), seen);
    }

    private EtcdEndpoint endpoint(Member member, Observation seen) {
        return endpoints.apply(seen.addressOf(
                        member, ObservedCluster.in(seen).orElseThrow().view().id())
                .orElseThrow());
    }
}
