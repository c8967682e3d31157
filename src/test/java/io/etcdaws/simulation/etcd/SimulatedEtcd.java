package io.etcdaws.simulation.etcd;

import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.simulation.aws.SimulatedInstance;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A running etcd. */
public final class SimulatedEtcd {
    public final SimulatedInstance machine;
    public final DataDisk disk;
    final String name;
    public final long startedAt;

    /** Whether the client port answers. It does once the member has had quorum. */
    public boolean ready;

    /** Whether a signal has stopped the process. It accepts connections but does not answer. */
    public boolean frozen;

    /** Whether it has a stored hash for revision 0, which it gives instead of the present one. */
    public boolean compactedAtZero;

    /** Who leads, as far as this member knows. */
    public @Nullable MemberId leader;

    /** When this member lost its leader or, as the leader, its quorum; negative if it has not. */
    long missingSince = -1;

    /** The log index of each follower, while this member leads. */
    public final Map<MemberId, Integer> matched = new HashMap<>();

    /** How often it has lost its connection to each member. */
    final Map<MemberId, Integer> disconnects = new HashMap<>();

    public int snapshotsReceived;

    /** The end of the long snapshot that it has received. Like etcd since 3.6, it cannot publish itself until it has applied a later entry. */
    @Nullable
    Entry stalledAt;

    /** Completes when it has applied more of the log, or has ended. */
    CompletableFuture<Boolean> progress = new CompletableFuture<>();

    SimulatedEtcd(SimulatedInstance machine, DataDisk disk, String name, long startedAt) {
        this.machine = machine;
        this.disk = disk;
        this.name = name;
        this.startedAt = startedAt;
    }

    public MemberId self() {
        return disk.self;
    }

    public HostAddress address() {
        return machine.address;
    }

    public boolean serves() {
        return ready && !frozen;
    }

    /** What it has applied. It must have a log, as every leader and voter has. */
    public ClusterState state() {
        return Objects.requireNonNull(disk.committed).state();
    }

    void progressed() {
        if (progress.getNumberOfDependents() > 0) {
            progress.complete(true);
            progress = new CompletableFuture<>();
        }
    }

    public boolean leads() {
        return disk.self.equals(leader);
    }

    /** Its own entry in the list, as far as it has applied the log. */
    public Optional<Member> own() {
        return Optional.ofNullable(disk.committed)
                .flatMap(entry -> entry.state().find(self()));
    }

    public boolean voter() {
        return own().filter(Member::voter).isPresent();
    }

    void follow(MemberId whom, int term) {
        disk.term = term;
        leader = whom;
        missingSince = -1;
        matched.clear();
    }
}
