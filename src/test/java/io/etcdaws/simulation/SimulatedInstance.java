package io.etcdaws.simulation;

import io.etcdaws.model.Address;
import io.etcdaws.model.InstanceId;
import io.etcdaws.model.InstanceState;
import io.etcdaws.model.MemberId;
import io.etcdaws.model.Node;
import io.etcdaws.model.Notice;
import io.etcdaws.model.PeerUrl;
import io.etcdaws.model.Trial;
import io.etcdaws.model.Witnesses;
import io.etcdaws.restore.Restore;
import io.etcdaws.rules.membership.Announcements;
import io.etcdaws.rules.membership.Announcements.Rebalance;
import io.etcdaws.rules.membership.Announcements.SpotAction;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** An instance: its disk, its etcd, and the copies of the program that run on it. */
final class SimulatedInstance {
    final InstanceId id;
    Address address;
    final List<Address> oldAddresses = new ArrayList<>();
    final String zone;
    final List<Program> programs = new ArrayList<>();

    /** The members that the program has recorded as rebuilt. */
    final Set<MemberId> rebuilt = new HashSet<>();

    /** The file beside the peers file. */
    Optional<Witnesses> witnesses = Optional.empty();

    InstanceState state = InstanceState.PENDING;

    /** Whether its auto scaling group counts it among its instances. */
    boolean inGroup;

    String lifecycle = "Pending";

    /** Its target lifecycle state. */
    String target = "InService";

    /** Whether EC2 has announced its interruption. */
    boolean interrupted;

    /** Whether EC2 has recommended rebalancing. */
    boolean atRisk;

    @Nullable
    SimulatedEtcd etcd;

    @Nullable
    DataDisk data;

    @Nullable
    String peersFile;

    /** Which copy of the program has the lock for deciding how etcd starts. */
    @Nullable
    Program lockedBy;

    /** The one-shot run that last allowed etcd to start. */
    @Nullable
    Program decider;

    /** An operator's restore that runs here. */
    @Nullable
    RestoreRun restore;

    /** Whether the restore holds the lock. */
    boolean lockedByRestore;

    /** The data directory as real files, once a restore has run here. */
    @Nullable
    Path files;

    /** The data that was set aside, the oldest first. */
    final List<DataDisk> setAside = new ArrayList<>();

    /** The restore that an operator has begun here, until it is done. */
    Optional<Restore.Request> unfinished = Optional.empty();

    /** When etcd was last allowed to start, in milliseconds. */
    long allowedAt = VirtualTime.NEVER;

    /** Whether the peers file was written or found up to date since the last boot. */
    boolean fileReady;

    /** For a machine outside AWS: whether its member's name looks like an instance id. */
    boolean namedLikeAnInstance;

    /** When its etcd hung or went down; {@code Long.MAX_VALUE} if it has not. */
    long goneSince = Long.MAX_VALUE;

    /** Its member's name, if an operator formed the cluster before installing the program. */
    Optional<String> givenName = Optional.empty();

    /** What etcd reads instead of the peers file. */
    Optional<Launcher.PeersFileText> configFile = Optional.empty();

    /** The cluster that {@code --force-new-cluster} names in etcd's unit. */
    Optional<String> givenUp = Optional.empty();

    /** When the paused machine resumes, in milliseconds since the beginning. It does not answer until then. */
    long pausedUntil;

    /** The service manager does not start etcd before this time. */
    long etcdDisabledUntil;

    /** When it last booted, in milliseconds since the beginning. */
    long bootedAt;

    /** How far its wall clock is ahead, in milliseconds. */
    long wallAhead;

    /** What {@link #wallAhead} was before each step of the clock. */
    final List<Long> earlierWallAhead = new ArrayList<>();

    /** Why etcd fails here with any data. */
    Optional<StartFaults.Setup> brokenSetup = Optional.empty();

    /** The error with which etcd has last exited, unless it has served since. */
    Optional<String> etcdError = Optional.empty();

    /** The data with which etcd was last allowed to start, unless it has served since. */
    @Nullable
    DataDisk startedWith;

    /** The latest trial of that data. */
    Optional<Trial> trial = Optional.empty();

    /** Whether writing the peers file fails. */
    boolean fileUnwritable;

    /** Whether its disk has no room for a copy of the database. */
    boolean shortOfRoom;

    /** Since when its disk is slow, in milliseconds. */
    long slowSince = Long.MAX_VALUE;

    SimulatedInstance(int number, Address address, String zone) {
        this.id = new InstanceId("i-%08x".formatted(number));
        this.address = address;
        this.zone = zone;
    }

    /** The copies of the program that run in periodic mode. */
    List<Program> periodic() {
        return programs.stream().filter(Program::isPeriodic).toList();
    }

    PeerUrl peerUrl() {
        return PeerUrl.of("http", address, 2380);
    }

    boolean isLeaving() {
        return lifecycle.startsWith("Terminating");
    }

    /** Whether it is in the warm pool, or on its way there. It is then not {@link #inGroup}. */
    boolean isWarm() {
        return lifecycle.startsWith("Warmed");
    }

    /** What the program makes of its metadata. */
    Optional<Notice> notice() {
        return new Announcements(
                        Optional.of(target),
                        Optional.of(new SpotAction("terminate", Optional.empty()))
                                .filter(it -> interrupted),
                        Optional.of(new Rebalance(Optional.empty())).filter(it -> atRisk))
                .notice();
    }

    boolean hasData(Predicate<DataDisk> which) {
        return data != null && which.test(data);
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

    void stepClock(long millis) {
        earlierWallAhead.add(wallAhead);
        wallAhead += millis;
    }
}
