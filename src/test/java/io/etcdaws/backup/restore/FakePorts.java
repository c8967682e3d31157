package io.etcdaws.backup.restore;

import static io.etcdaws.Samples.SELF;
import static io.etcdaws.Samples.monotonic;

import io.etcdaws.Samples;
import io.etcdaws.backup.ports.GroupStores;
import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.ports.RestoreRunningException;
import io.etcdaws.backup.restore.replay.ChangeReplayer;
import io.etcdaws.backup.restore.rules.MachineBoot;
import io.etcdaws.backup.rules.SnapshotConfirmation;
import io.etcdaws.backup.snapshot.SnapshotConfirmer;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.DatabaseQuota;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Progress;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.KeysHash;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.etcd.client.ChangeSource;
import io.etcdaws.platform.os.FakeClock;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A group of two, in which much time passes between observations. The other node confirms at once that it has no old
 * data, and etcd starts here as soon as it may. If the other node does not confirm, every second answer from AWS omits
 * it.
 */
class FakePorts
        implements RestorePorts.Aws, RestorePorts.Peers, GroupStores, RestorePorts.Machine, RestorePorts.Operator {
    /** The cluster whose ids are in {@code Samples.writeAheadLog(0)}. */
    static final String RESTORED = "31c6e9f19e0fb0d9";

    /** The process was killed. */
    static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    private final Path data;
    private boolean complete = true;
    private Instant now = Instant.now();
    private Instant clock = now;
    private Instant bootedAt = now;
    String said = "";
    String tag = "c1";
    Optional<SnapshotRepository> snapshots = Optional.empty();

    /** Measures the waits. A test replaces it if its store must see the same time pass. */
    FakeClock monotonic = new FakeClock();

    /** The restore is interrupted once, at this call counted from now. */
    int callsLeft = Integer.MAX_VALUE;

    /** After this node has tagged the group, so many answers show a restore on the other node instead. */
    int overtakenAnswers;

    /** Each tag that this node has written. */
    final List<String> written = new ArrayList<>();

    /** The tag that another node writes once, just after this node has begun its restore. */
    Optional<String> overtakenBy = Optional.empty();

    /** Happens while the restore waits for its lock. */
    Runnable beforeLock = () -> {};

    Optional<String> reservedFor = Optional.empty();

    /** Happens when the restore releases its lock, and begins to wait for etcd. */
    Runnable beforeFinishing = () -> {};

    Runnable whileTagging = () -> {};

    boolean othersConfirm = true;
    boolean othersCancel;
    boolean mayTag = true;
    boolean etcdServes = true;
    boolean unitRuns = true;
    boolean restoredHasLostQuorum;
    boolean killedAfterTagging;
    boolean losesAnswerOfTag;
    boolean killedAfterSettingAside;

    /** If present, etcd runs here with the old data, without a leader, and reports this revision. */
    OptionalLong oldRevision = OptionalLong.empty();

    Optional<DatabaseQuota> quota = Optional.empty();

    /** If present, changes can be replayed, and lead to keys with this hash. */
    OptionalLong hashAfterReplay = OptionalLong.empty();

    FakePorts(Path data) {
        this.data = data;
    }

    private void count() {
        callsLeft--;
        if (callsLeft == 0) {
            throw new Killed();
        }
    }

    @Override
    public Observation observe() {
        count();
        if (othersConfirm && !tag.contains("fenced")) {
            tag = tag.replace(" on i-0000000a", " on i-0000000a fenced i-0000000b");
        }
        if (othersCancel && tag.startsWith("restoring")) {
            tag = "c1";
        }
        complete = othersConfirm || !complete;
        DataDirectory here = new EtcdData(data, EtcdData.Origin.SETTING, Optional.empty())
                .inspect()
                .directory();
        now = now.plusSeconds(20);
        monotonic.sleep(Duration.ofSeconds(20));
        String shown = tag;
        if (overtakenAnswers > 0 && tag.startsWith("restoring")) {
            overtakenAnswers--;
            shown = "restoring c3 on i-0000000b replaces c1";
        }
        ScalingGroup group = new ScalingGroup(
                "etcd",
                2,
                Stream.of(Samples.instance(1), Samples.instance(2))
                        .limit(complete ? 2 : 1)
                        .toList(),
                Optional.of(ClusterTag.parse(shown)));
        return Samples.observation(monotonic(now), SELF, group, here, Map.of(SELF.address(), etcd(here)));
    }

    /** Only the restored data can serve: the old cluster has no quorum. */
    private PeerState etcd(DataDirectory here) {
        Optional<DataDirectory.Identity> restored =
                here.identity().filter(own -> own.cluster().toString().equals(RESTORED));
        if (restored.isEmpty() && here.identity().isPresent() && oldRevision.isPresent()) {
            DataDirectory.Identity old = here.identity().get();
            return Samples.serving(old.cluster(), old.member(), List.of(), Optional.empty(), false, false);
        }
        return restored.isEmpty() || !unitRuns
                ? new PeerState.NotServing()
                : Samples.serving(
                        restored.get().cluster(),
                        restored.get().member(),
                        restoredHasLostQuorum ? List.of(Samples.A, Samples.B) : List.of(),
                        restoredHasLostQuorum ? Optional.empty() : Optional.of(new MemberId(1)),
                        !restoredHasLostQuorum,
                        false);
    }

    @Override
    public void writeTag(ClusterTag next, Observation observation) throws CommandFailedException {
        count();
        whileTagging.run();
        if (!mayTag) {
            throw new CommandFailedException(ExitCode.AWS, "cannot write the group's tag: not allowed");
        }
        tag = next.toString();
        written.add(tag);
        if (next.restore().isPresent()) {
            tag = overtakenBy.orElse(tag);
            overtakenBy = Optional.empty();
        }
        if (losesAnswerOfTag && next.restore().isPresent()) {
            throw new CommandFailedException(ExitCode.AWS, "no answer");
        }
        if (killedAfterTagging && next.restore().isPresent()) {
            throw new Killed();
        }
    }

    @Override
    public Map<HostAddress, PeerState> probe(Set<HostAddress> addresses) {
        return addresses.stream().collect(Collectors.toMap(address -> address, _ -> new PeerState.NotServing()));
    }

    @Override
    public SnapshotConfirmer confirmer(Observation observation) {
        return _ -> SnapshotConfirmation.ALONE;
    }

    @Override
    public Optional<DatabaseQuota> quota() {
        return quota;
    }

    @Override
    public MemberSnapshot snapshotOf(HostAddress member) {
        count();
        throw new EtcdException(EtcdException.Kind.CONNECTION_REFUSED, "no etcd runs there");
    }

    @Override
    public Optional<URI> configuredLocation() {
        return snapshots.map(_ -> URI.create("s3://bucket"));
    }

    @Override
    public SnapshotStore store(URI location) {
        return new DirectoryStore(Path.of(location.getPath()));
    }

    @Override
    public InputStream standardInput() {
        return InputStream.nullInputStream();
    }

    @Override
    public ChangeReplayer replay(EtcdSnapshotTool tool) throws IOException {
        long hash = hashAfterReplay.orElseThrow(() -> new IOException("this fake has no etcd"));
        return new ChangeReplayer(
                tool,
                (_, _, expected, _) ->
                        new ChangeReplayer.Applied(expected, Optional.of(new KeysHash(expected, -1, hash))));
    }

    @Override
    public boolean tryLock() {
        beforeLock.run();
        return true;
    }

    @Override
    public Closeable reserveFor(String restore) throws RestoreRunningException {
        if (reservedFor.isPresent()) {
            throw new RestoreRunningException(reservedFor.get());
        }
        reservedFor = Optional.of(restore);
        return () -> reservedFor = Optional.empty();
    }

    @Override
    public void unlock() {
        beforeFinishing.run();
    }

    @Override
    public OptionalLong usersVersion(HostAddress member) {
        return OptionalLong.empty();
    }

    @Override
    public void requireMemory(long size) {}

    @Override
    public Optional<String> serveInScratch(Path dataDirectory) throws IOException {
        count();
        if (!etcdServes) {
            throw new IOException("etcd does not start with the restored data: unsupported version");
        }
        return Optional.empty();
    }

    @Override
    public void endOldAlarms(Observation observation) {
        throw new AssertionError("there is no alarm");
    }

    @Override
    public Progress progress(String label) {
        return new Progress(label);
    }

    @Override
    public OptionalLong revision(HostAddress address) {
        return address.equals(SELF.address()) ? oldRevision : OptionalLong.empty();
    }

    @Override
    public Optional<SnapshotRepository> snapshots(Observation observation) {
        return snapshots;
    }

    @Override
    public void say(String line) {
        count();
        if (killedAfterSettingAside && line.contains("is kept in")) {
            throw new Killed();
        }
        said += line + "\n";
    }

    @Override
    public boolean confirm(String question) {
        return true;
    }

    Instant now() {
        return clock;
    }

    void sleep(Duration time) {
        monotonic.sleep(time);
        clock = clock.plus(time);
    }

    /** The clocks of this node, for the thread that restores. */
    FakeClock clocks() {
        return new FakeClock() {
            @Override
            public Instant wallClock() {
                return FakePorts.this.now();
            }

            @Override
            public long nanoTime() {
                return monotonic.nanoTime();
            }

            @Override
            public synchronized void sleep(Duration time) {
                FakePorts.this.sleep(time);
            }
        };
    }

    @Override
    public Optional<ChangeSource.Confirmed> confirmed(Observation seen) {
        return Optional.empty();
    }

    RestorePorts ports() {
        return new RestorePorts(this, this, this, this, this);
    }

    @Override
    public Map<InstanceId, Instance> lookUp(Set<InstanceId> ids, Observation seen) {
        return ids.stream().collect(Collectors.toMap(id -> id, Instance::notFound));
    }

    @Override
    public Optional<MachineBoot> boot() {
        return Optional.of(new MachineBoot("first", bootedAt));
    }

    void stepClock(Duration step) {
        clock = clock.plus(step);
        now = now.plus(step);
        bootedAt = bootedAt.plus(step);
    }
}
