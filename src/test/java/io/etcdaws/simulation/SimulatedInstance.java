package io.etcdaws.simulation;

import io.etcdaws.membership.Address;
import io.etcdaws.membership.InstanceId;
import io.etcdaws.membership.InstanceState;
import io.etcdaws.membership.MemberId;
import io.etcdaws.membership.Node;
import io.etcdaws.membership.Notice;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An instance: its disk, its etcd, and the copies of the program that run on it. */
final class SimulatedInstance {
    final InstanceId id;
    Address address;
    final List<Address> oldAddresses = new ArrayList<>();
    final String zone;
    final List<Program> programs = new ArrayList<>();

    InstanceState state = InstanceState.PENDING;

    /** Whether its auto scaling group counts it among its instances. */
    boolean inGroup;

    /** Its lifecycle state in the group. */
    String lifecycle = "Pending";

    /** What ends its last wait at a lifecycle hook. */
    VirtualTime.@Nullable Event hookTimeout;

    /** When that wait has begun. */
    long waitsSince;

    Optional<Notice> notice = Optional.empty();

    @Nullable
    EtcdProcess etcd;

    @Nullable
    DataDisk data;

    @Nullable
    String peersFile;

    /** Which copy of the program has the lock for deciding how etcd starts. */
    @Nullable
    Program lockedBy;

    /** The one-shot run that has last allowed etcd to start. */
    @Nullable
    Program decider;

    /** An operator's restore that runs here. */
    @Nullable
    RestoreCommand restore;

    /** Whether that has the lock. */
    boolean lockedByRestore;

    /** The data that it has made, and not put in place. */
    @Nullable
    DataDisk prepared;

    /** Whether that is in place, and the restore has not ended. */
    boolean placed;

    /** When etcd was last allowed to start, in milliseconds. */
    long allowedAt = Long.MIN_VALUE / 2;

    /** Whether the file was put in place, or found right, since this machine has started. */
    boolean fileReady;

    /** Of a machine outside of AWS: whether its member's name looks like an instance's id. */
    boolean namedLikeAnInstance;

    /** Since when its etcd has hung or been down; never if it has not. */
    long goneSince = Long.MAX_VALUE;

    /** The name of its member, if an operator has formed the cluster before the program came. */
    Optional<String> givenName = Optional.empty();

    /** The cluster that the operator gives up, in the unit of etcd. */
    Optional<String> givenUp = Optional.empty();

    /** Until when the whole machine does nothing, in milliseconds since the beginning. Then it answers nobody. */
    long pausedUntil;

    /** Until when the service manager does not start etcd. */
    long etcdDisabledUntil;

    /** When it has last booted, in milliseconds since the beginning. */
    long bootedAt;

    /** How far its wall clock is ahead, in milliseconds. */
    long wallAhead;

    /** Whether the disk refuses the peers file. */
    boolean fileUnwritable;

    SimulatedInstance(InstanceId id, Address address, String zone) {
        this.id = id;
        this.address = address;
        this.zone = zone;
    }

    /** The copies of the program that stay. */
    List<Program> periodic() {
        return programs.stream().filter(Program::isPeriodic).toList();
    }

    boolean hasDataOf(MemberId member) {
        return data != null && data.self.equals(member);
    }

    /** Whether its data was copied from another machine. */
    boolean holdsCopy() {
        return data != null && data.writtenOn != null && !data.writtenOn.equals(id);
    }

    boolean runs() {
        return state == InstanceState.RUNNING;
    }

    Node node() {
        return new Node(id, address, "eu-central-1", zone);
    }

    @Override
    public String toString() {
        return id + " (" + address + ")";
    }
}
