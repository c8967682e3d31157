package io.etcdaws.backup.restore;

import static io.etcdaws.Samples.monotonic;

import io.etcdaws.Samples;
import io.etcdaws.backup.changes.RecordedKeyHash;
import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.replay.ChangeReplayer;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.os.FakeClock;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.simulation.etcd.DatabaseImage;
import io.etcdaws.simulation.etcd.MemberFiles;
import io.etcdaws.simulation.program.ToolsModel;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The groups of {@link RestoreSelectionTableTest}. Cluster c1 had the members a, b and c, and the command runs on a. */
enum GroupCase {
    /** All three have revision 40. */
    SERVES("c1", 40),
    /** The same, with the alarm CORRUPT and without quorum. */
    CORRUPT("c1", 40),
    /** Only a is left, with revision 35. */
    SURVIVOR("c1", 35),
    /** Only a is left, with revision 22. Its etcd is stopped. */
    BEHIND("c1", 22),
    /** a has revision 35, and b provides revision 40. */
    NEWER_PEER("c1", 35),
    /** a has revision 35. b reports revision 40, but provides no snapshot. */
    UNFETCHABLE("c1", 35),
    /** a has revision 35. etcd is stopped on b and c. */
    STOPPED("c1", 35),
    /** a has revision 35. b and c do not answer. */
    SILENT("c1", 35),
    /** All instances are new. */
    LOST("c1", 0),
    /** All instances are new, and the group has no tag. */
    UNTAGGED("", 0),
    /** All instances are new, after a restore whose node is gone. */
    ABANDONED("replacing c3 on i-0000001f replaces c1", 0);

    static final Instant NOW = Samples.T0.plusSeconds(3600);
    private static final List<Member> MEMBERS = List.of(Samples.A, Samples.B, Samples.C);

    private final String tag;
    private final long ownRevision;

    GroupCase(String tag, long ownRevision) {
        this.tag = tag;
        this.ownRevision = ownRevision;
    }

    /** The data directory of a. */
    Path createData(Path directory) throws IOException {
        Files.createDirectories(directory);
        if (ownRevision > 0) {
            MemberFiles files = MemberFiles.in(directory);
            files.create(
                    Samples.A.id(), Samples.CLUSTER, new DatabaseImage(BackupCase.keysAt(ownRevision), 0), List.of());
            Files.setLastModifiedTime(files.database(), FileTime.from(BackupCase.timeOf(Samples.CLUSTER, ownRevision)));
        }
        return directory;
    }

    private PeerState etcdOn(int node) {
        PeerState.Serving alone =
                Samples.serving(Samples.CLUSTER, new MemberId(node), MEMBERS, Optional.empty(), false, false);
        if (this == SERVES || this == CORRUPT) {
            return this == SERVES
                    ? Samples.serving(node, Samples.A, Samples.B, Samples.C)
                    : alone.at(10, new DatabaseStatus(1, 1, false, true));
        }
        if ((node == 1 && ownRevision == 35) || (node == 2 && this == NEWER_PEER)) {
            return alone;
        }
        if (node == 2 && this == UNFETCHABLE) {
            return new PeerState.HoldsData(Samples.CLUSTER, MEMBERS, "3.5.0");
        }
        return this == SILENT ? new PeerState.Silent("timed out") : new PeerState.NotServing();
    }

    /** Gives the current thread the time of each case, until the returned action runs. */
    static Runnable useClock() {
        return Threads.use(new FakeClock() {
            @Override
            public Instant wallClock() {
                return NOW;
            }
        });
    }

    private List<Integer> nodes() {
        return switch (this) {
            case SERVES, CORRUPT, STOPPED, SILENT -> List.of(1, 2, 3);
            case NEWER_PEER, UNFETCHABLE -> List.of(1, 2, 5);
            default -> List.of(1, 4, 5);
        };
    }

    Observation observe() {
        Map<HostAddress, PeerState> peers = new HashMap<>();
        nodes().forEach(node -> peers.put(Samples.address(node), etcdOn(node)));
        ScalingGroup group = new ScalingGroup(
                "etcd",
                3,
                nodes().stream().map(Samples::instance).toList(),
                Optional.of(tag).filter(it -> !it.isEmpty()).map(ClusterTag::parse));
        DataDirectory data = ownRevision > 0 ? DataDirectory.of(Samples.A.id(), Samples.CLUSTER) : DataDirectory.EMPTY;
        return Samples.observation(monotonic(NOW), Samples.SELF, group, data, peers);
    }

    RestorePorts ports(Path data, Optional<SnapshotStore> own) {
        return new FakePorts(data) {
            @Override
            public Observation observe() {
                return GroupCase.this.observe();
            }

            @Override
            public OptionalLong revision(HostAddress address) {
                return OptionalLong.of(address.equals(Samples.SELF.address()) ? ownRevision : 40);
            }

            @Override
            public MemberSnapshot snapshotOf(HostAddress member) {
                long revision = revision(member).orElseThrow();
                byte[] database = new DatabaseImage(BackupCase.keysAt(revision), 0).toBytes();
                return new MemberSnapshot(
                        Samples.CLUSTER,
                        Samples.A.id(),
                        MEMBERS,
                        "3.6.7",
                        revision,
                        new ByteArrayInputStream(database));
            }

            @Override
            public Optional<SnapshotRepository> snapshots(Observation observation) {
                return own.map(it -> SnapshotRepository.of(it, "etcd"));
            }

            @Override
            public ChangeReplayer replay(EtcdSnapshotTool tool) {
                return new ChangeReplayer(
                        tool,
                        (directory, _, _, hash) -> ToolsModel.applyLog(directory, hash.map(RecordedKeyHash::revision)));
            }
        }.ports();
    }
}
