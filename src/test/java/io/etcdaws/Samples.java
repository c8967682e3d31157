package io.etcdaws;

import static java.util.Optional.empty;

import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.backup.rules.RestorableRanges;
import io.etcdaws.membership.observe.EarlierBackupSource;
import io.etcdaws.model.ActionResults;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.DecisionPolicy.JoinAs;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.GroupStability;
import io.etcdaws.model.LastSnapshotState;
import io.etcdaws.model.MemberRecord;
import io.etcdaws.model.MemberRecord.Standing;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedFiles;
import io.etcdaws.model.ObservedHistory;
import io.etcdaws.model.OwnLifecycle;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeersFileState;
import io.etcdaws.model.PeriodicWaits;
import io.etcdaws.model.ReconcilerProcessFacts;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.LifecycleHookState;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.config.Defaults;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32C;

/** Sample values for tests. Member n is at 10.0.0.n, on instance i-0000000a, b, c and so on; this node is the first. */
public final class Samples {
    public static final Instant T0 = Instant.parse("2026-01-01T12:00:00Z");

    /** The monotonic clock has this reading at {@link #T0}. */
    public static final MonotonicTime M0 = new MonotonicTime(Duration.ZERO);

    /** Returns the date of a reading, if nobody has set the wall clock. */
    public static Instant date(MonotonicTime time) {
        return T0.plus(M0.until(time));
    }

    /** Returns the reading at a date, if nobody has set the wall clock. */
    public static MonotonicTime monotonic(Instant date) {
        return M0.plus(Duration.between(T0, date));
    }

    public static final ClusterId CLUSTER = new ClusterId(0xc1);
    public static final LocalNode SELF = new LocalNode(new InstanceId("i-0000000a"), address(1), "eu-central-1", "a");
    public static final Member A = member(1);
    public static final Member B = member(2);
    public static final Member C = member(3);

    /** Names the node that most tests run on. */
    public static final String PEERS_FILE =
            "ETCD_INITIAL_CLUSTER_STATE=existing\nETCD_NAME=i-0000000a\nETCD_INITIAL_CLUSTER=\"i-0000000a=http://10.0.0.1:2380\"\n";

    /** What a process knows in its first round. */
    public static final ReconcilerProcessFacts FIRST_ROUND = new ReconcilerProcessFacts(
            new OwnLifecycle(empty(), M0, false, LifecycleHookState.UNKNOWN, LastSnapshotState.IMPOSSIBLE),
            ActionResults.NONE);

    private static final PeriodicWaits NO_WAITS = PeriodicWaits.NONE;

    private Samples() {}

    public static DecisionPolicy policy(Role role, boolean periodic) {
        return policy(
                role,
                JoinAs.AUTO,
                Duration.ofMinutes(1),
                empty(),
                empty(),
                periodic ? Optional.of(Defaults.PERIODIC.build()) : empty());
    }

    public static DecisionPolicy policy(
            Role role,
            JoinAs joinAs,
            Duration removeAfter,
            Optional<String> givenUp,
            Optional<DecisionPolicy.RestoreFrom> restoreFrom,
            Optional<DecisionPolicy.Periodic> periodic) {
        return Defaults.POLICY
                .with("role", role)
                .with("membership.joinAs", joinAs)
                .with("membership.removeAfter", removeAfter)
                .with("bootstrap.givenUp", givenUp)
                .with("bootstrap.restoreFrom", restoreFrom)
                // As on the nodes that etcd-aws setup installs.
                .with("bootstrap.uniqueToken", true)
                .with("periodic", periodic)
                .build();
    }

    public static DecisionPolicy waitingIfBackupExists(DecisionPolicy policy) {
        return Defaults.of(policy).with("bootstrap.waitsIfBackupExists", true).build();
    }

    public static HostAddress address(int last) {
        return HostAddress.parse("10.0.0." + last);
    }

    public static EtcdEndpoint endpoint(HostAddress address) {
        return new EtcdEndpoint(address, "http://" + address.inUrl() + ":2379", "http://" + address.inUrl() + ":2380");
    }

    public static ScalingGroup group(Instance... instances) {
        return new ScalingGroup("etcd", instances.length, List.of(instances), empty());
    }

    /** In service and running. */
    public static Instance instance(int number) {
        return instance(name(number), "10.0.0." + number, "InService", InstanceState.RUNNING);
    }

    public static Instance instance(String id, String address, String lifecycle, InstanceState state) {
        return new Instance(
                new InstanceId(id),
                Optional.of(lifecycle).filter(text -> !text.isEmpty()).map(LifecycleState::new),
                state,
                Optional.of(HostAddress.parse(address)),
                Set.of(HostAddress.parse("alias-of-" + id)),
                "a");
    }

    /** A voter that has started. */
    public static Member member(int number) {
        return member(number, name(number), "http://10.0.0." + number + ":2380", "http://10.0.0." + number + ":2379");
    }

    public static Member member(int id, String name, String url, String... clientUrls) {
        return new Member(new MemberId(id), name, List.of(PeerUrl.parse(url)), List.of(clientUrls), false);
    }

    /** The state of a member of a healthy cluster. The first listed member is the leader. */
    public static PeerState serving(int self, Member... members) {
        return serving(CLUSTER, new MemberId(self), List.of(members), Optional.of(members[0].id()), true, false);
    }

    public static PeerState.Serving serving(
            ClusterId cluster,
            MemberId self,
            List<Member> members,
            Optional<MemberId> leader,
            boolean healthy,
            boolean learner) {
        return new PeerState.Serving(
                cluster,
                self,
                members,
                leader,
                healthy,
                learner,
                new PeerState.Versions("3.5.16", "3.5.0", PeerState.Api.V3),
                new PeerState.RaftPosition(2, 10),
                DatabaseStatus.UNKNOWN);
    }

    /** The observation of a node that has a peers file and no memory of earlier rounds. */
    public static Observation observation(
            MonotonicTime at,
            LocalNode self,
            ScalingGroup group,
            DataDirectory data,
            Map<HostAddress, PeerState> peers) {
        return observation(
                at,
                self,
                group,
                peers,
                new ObservedFiles(data, PeersFileState.CURRENT, NextEtcdStart.UNKNOWN),
                firstHistory(new GroupStability(at, at, 2), Map.of()),
                FIRST_ROUND);
    }

    public static Observation observation(
            MonotonicTime at,
            LocalNode self,
            ScalingGroup group,
            Map<HostAddress, PeerState> peers,
            ObservedFiles files,
            ObservedHistory history,
            ReconcilerProcessFacts process) {
        FoundClusters found = ClusterFinder.find(group, self, peers);
        return new Observation(at, self, group, peers, found, files, EarlierBackupSource.NOT_READ, history, process);
    }

    /** The history of a process that waits for nothing. */
    public static ObservedHistory firstHistory(GroupStability stability, Map<MemberId, InstanceSighting> sightings) {
        Map<MemberId, MemberRecord> records = new HashMap<>();
        sightings.forEach(
                (member, it) -> records.put(member, record(Standing.STABLE, empty(), empty(), Optional.of(it))));
        return new ObservedHistory(stability, records, empty(), empty(), NO_WAITS);
    }

    public static Map<MemberId, InstanceSighting> sightings(Observation seen) {
        Map<MemberId, InstanceSighting> all = new HashMap<>();
        seen.history().members().forEach((id, record) -> record.sighting().ifPresent(it -> all.put(id, it)));
        return all;
    }

    /** A record with only the parts that the rules read. */
    public static MemberRecord record(
            Standing standing,
            Optional<MonotonicTime> unreachedSince,
            Optional<MonotonicTime> idleSince,
            Optional<InstanceSighting> sighting) {
        return new MemberRecord(
                standing,
                MonotonicTime.LONG_AGO,
                empty(),
                false,
                unreachedSince,
                empty(),
                idleSince.map(since -> new MemberRecord.Progress(0, since)),
                sighting);
    }

    public static OperatorPause pause() {
        return new OperatorPause(T0, T0.plusSeconds(3600), "alice@i-0000000a", "moving the disks", List.of());
    }

    /** The start of a write-ahead log of etcd 3.4.23 and 3.6.7, with different ids for each number. */
    public static byte[] writeAheadLog(int number) {
        byte[] log = HexFormat.of()
                .parseHex("040000000000008408041000000000001e0000000000008208011085d4c083051a14088dd1b79cf1d8e2d96910"
                        + "d9e1bef099bebae33100000e00000000000082080510e3b69ffc051a0408001000");
        log[51] ^= (byte) number;
        CRC32C crc = new CRC32C();
        crc.update(log, 34, 20);
        putChecksum(crc, log, 27);
        crc.update(log, 74, 4);
        putChecksum(crc, log, 67);
        return log;
    }

    /** Writes a varint of five bytes. */
    private static void putChecksum(CRC32C crc, byte[] log, int offset) {
        for (int part = 0; part < 5; part++) {
            log[offset + part] = (byte) (((crc.getValue() >>> (7 * part)) & 0x7f) | (part < 4 ? 0x80 : 0));
        }
    }

    private static String name(int number) {
        return "i-0000000" + Integer.toHexString(9 + number);
    }

    /** Two spans around a gap. */
    public static RecordingHealth recording(Duration behind) {
        List<RestorableRanges.Span> spans = List.of(
                new RestorableRanges.Span(T0, T0.plusSeconds(60), 1, 50),
                new RestorableRanges.Span(T0.plusSeconds(120), T0.plusSeconds(180), 90, 99));
        return new RecordingHealth(
                Duration.ofSeconds(5),
                Optional.of(behind),
                Optional.empty(),
                Optional.of(new RestorableRanges(spans, false)));
    }
}
