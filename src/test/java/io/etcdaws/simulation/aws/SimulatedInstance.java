package io.etcdaws.simulation.aws;

import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.model.CustomNamePlacements;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.TrialStartResult;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.aws.MetadataAnnouncements;
import io.etcdaws.model.aws.MetadataAnnouncements.Rebalance;
import io.etcdaws.model.aws.MetadataAnnouncements.SpotAction;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.model.etcd.StartNote;
import io.etcdaws.model.tag.LastAgreement;
import io.etcdaws.simulation.LocalReadFault;
import io.etcdaws.simulation.StartFaults;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.Launcher;
import io.etcdaws.simulation.program.Program;
import io.etcdaws.simulation.program.Purpose;
import io.etcdaws.simulation.program.RestoreRun;
import io.etcdaws.simulation.time.VirtualTime;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** An instance: its disk, its etcd, and the copies of the program that run on it. */
public final class SimulatedInstance {
    public final InstanceId id;
    public HostAddress address;
    public final List<HostAddress> oldAddresses = new ArrayList<>();
    final String zone;
    public final List<Program> programs = new ArrayList<>();

    /** The members that the program has recorded as rebuilt. */
    public final Set<MemberId> rebuilt = new HashSet<>();

    /** The file beside the peers file. */
    public Optional<LastAgreement> lastAgreement = Optional.empty();

    /** The highest log entry, in another file there. */
    public Map<Identity, Long> notedEntry = Map.of();

    /** In a third file there. */
    public CustomNamePlacements placements = CustomNamePlacements.NONE;
    /** When it last confirmed a restore, by its own clock. */
    public Optional<Instant> confirmedAt = Optional.empty();

    /** Its notes about the start of etcd. */
    public final Map<StartNote.Kind, StartNote> startNotes = new EnumMap<>(StartNote.Kind.class);

    /** When it was last let form a cluster, in milliseconds, and {@link #directoryChanges} at that time. */
    public long foundedAt;

    public int changesAtFounding;

    /** Counts how often etcd has created data in the data directory, or its disk was replaced. */
    public int directoryChanges;

    /** Its EBS volume with the data, and the one that the program has noted. 0 stands for none. */
    public int volume = 1;

    public int notedVolume;

    /** Whether it has lost the directory of the peers file. */
    public boolean hasLostNotes;

    /** Whether it had begun to form a cluster when it lost its notes. It may have voted, and must not begin again. */
    public boolean hasLostFounding;

    /** Whether AWS has refused the tag that says that it begins to form a cluster. */
    public boolean isUnrecordedFounder;

    /** Whether its data volume outlives it. */
    public boolean keepsVolume;

    /** What goes wrong when the program reads on this machine. */
    public final Set<LocalReadFault> readFaults = new HashSet<>();

    public InstanceState state = InstanceState.PENDING;

    /** Whether its hardware has failed for good. EC2 still reports it as running. */
    public boolean impaired;

    /** When it was launched, or last started after a stop. */
    Optional<Instant> startedAt = Optional.empty();

    /** When its stop or termination began, if EC2 says so. */
    Optional<Instant> endedAt = Optional.empty();

    /** Whether EC2 has forgotten it. */
    public boolean forgotten;

    /** Whether its settings have {@code recovery.automatic = on}. */
    public boolean recovers;

    /** Whether its auto scaling group counts it among its instances. */
    public boolean inGroup;

    public String lifecycle = "Pending";

    public boolean protectedFromScaleIn;

    /** When it last entered or left standby, or was attached, in milliseconds. */
    public long rearrangedAt = VirtualTime.NEVER;

    /** Its target lifecycle state. */
    public String target = "InService";

    /** Whether EC2 has announced its interruption. */
    public boolean interrupted;

    /** Whether EC2 has recommended rebalancing. */
    public boolean atRisk;

    public @Nullable SimulatedEtcd etcd;

    public @Nullable DataDisk data;

    public @Nullable String peersFile;

    /** Which copy of the program has the lock for deciding how etcd starts. */
    public @Nullable Program lockedBy;

    /** The one-shot run that last allowed etcd to start. */
    public @Nullable Program decider;

    /** An operator's restore that runs here. */
    public @Nullable RestoreRun restore;

    /** The restore that holds the lock. */
    public RestorePorts.@Nullable Machine lockedByRestore;

    /** The restore beside which no other one begins on this machine. */
    public RestorePorts.@Nullable Machine reservedByRestore;

    /** The data directory as real files, once a restore has run here. */
    public @Nullable Path files;

    /** The data that was set aside, the oldest first. */
    public final List<DataDisk> setAside = new ArrayList<>();

    /** The restore that an operator has begun here, until it is done. */
    public Optional<Purpose> unfinished = Optional.empty();

    /** When etcd was last allowed to start, in milliseconds. */
    public long allowedAt = VirtualTime.NEVER;

    /** Whether the peers file was written or found up to date since the last boot. */
    public boolean fileReady;

    /** For a machine outside AWS: whether its member's name looks like an instance id. */
    public boolean namedLikeAnInstance;

    /** When its etcd hung or went down; {@code Long.MAX_VALUE} if it has not. */
    public long goneSince = Long.MAX_VALUE;

    /** Its member's name, if an operator formed the cluster before installing the program. */
    public Optional<String> givenName = Optional.empty();

    /** What etcd reads instead of the peers file. */
    public Optional<Launcher.PeersFileText> configFile = Optional.empty();

    /** The variables of etcd's unit, besides those of the peers file. */
    public Map<String, String> etcdVariables = Map.of();

    /** The cluster that {@code --force-empty-cluster} names in etcd's unit. */
    public Optional<String> givenUp = Optional.empty();

    /** When the paused machine resumes, in milliseconds since the beginning. It does not answer until then. */
    public long pausedUntil;

    /** When the last freeze of its etcd ends. */
    public long frozenUntil;

    /** The service manager does not start etcd before this time. */
    public long etcdDisabledUntil;

    /** When it last booted, in milliseconds since the beginning. */
    public long bootedAt;

    /** How far its wall clock is ahead, in milliseconds. */
    public long wallAhead;

    /** What {@link #wallAhead} was before each step of the clock. */
    public final List<Long> earlierWallAhead = new ArrayList<>();

    /** Why etcd fails here with any data. */
    public Optional<StartFaults.Setup> brokenSetup = Optional.empty();

    /** The error with which etcd has last exited, unless it has served since. */
    public Optional<String> etcdError = Optional.empty();

    /** The data with which etcd was last allowed to start, unless it has served since. */
    public @Nullable DataDisk startedWith;

    /** The latest trial of that data. */
    public Optional<TrialStartResult> trial = Optional.empty();

    /** Whether writing the peers file fails. */
    public boolean fileUnwritable;

    /** Whether its disk has no room for a copy of the database. */
    public boolean shortOfRoom;

    /** See {@code Step.Kind#WRITE_BETWEEN_SAMPLES}. */
    public boolean writesBetweenSamples;

    /** In milliseconds, see {@code Step.Kind#RECOVER_BEFORE_TAG}. */
    public long recoveryBeforeTag;

    /** In milliseconds, see {@code Step.Kind#START_BEFORE_TAG}. */
    public long startBeforeTag;

    /** Since when its disk is slow, in milliseconds. */
    public long slowSince = Long.MAX_VALUE;

    /** When its metadata first said that the group terminates it. */
    public long terminatesSince = Long.MAX_VALUE;

    public SimulatedInstance(int number, HostAddress address, String zone) {
        this.id = new InstanceId("i-%08x".formatted(number));
        this.address = address;
        this.zone = zone;
    }

    /** The copies of the program that run in periodic mode. */
    public List<Program> periodic() {
        return programs.stream().filter(Program::isPeriodic).toList();
    }

    public PeerUrl peerUrl() {
        return PeerUrl.of("http", address, 2380);
    }

    public boolean isLeaving() {
        return lifecycle.startsWith("Terminating");
    }

    public boolean isOnStandby() {
        return inGroup && lifecycle.endsWith("Standby");
    }

    /** Whether it is in the warm pool, or on its way there. It is then not {@link #inGroup}. */
    public boolean isWarm() {
        return lifecycle.startsWith("Warmed");
    }

    /** What the program makes of its metadata. */
    public Optional<TerminationNotice> notice() {
        return new MetadataAnnouncements(
                        Optional.of(target),
                        Optional.of(new SpotAction("terminate", Optional.empty()))
                                .filter(_ -> interrupted),
                        Optional.of(new Rebalance(Optional.empty())).filter(_ -> atRisk))
                .notice();
    }

    public boolean hasData(Predicate<DataDisk> which) {
        return data != null && which.test(data);
    }

    public boolean hasDataOf(MemberId member) {
        return data != null && data.self.equals(member);
    }

    /** Whether its data was copied from another machine. */
    public boolean holdsCopy() {
        return data != null && data.writtenOn != null && !data.writtenOn.equals(id);
    }

    public boolean runs() {
        return state == InstanceState.RUNNING && !impaired;
    }

    public LocalNode node() {
        return new LocalNode(id, address, "eu-central-1", zone);
    }

    @Override
    public String toString() {
        return id + " (" + address + ")";
    }

    public void stepClock(long millis) {
        earlierWallAhead.add(wallAhead);
        wallAhead += millis;
    }

    void terminates(long now) {
        target = "Terminated";
        terminatesSince = Math.min(terminatesSince, now);
    }
}
