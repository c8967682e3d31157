package io.etcdaws.node.setup.commands;

import io.etcdaws.Samples;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.GroupRecord;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.node.rules.takeover.TakeOverPreflight;
import io.etcdaws.node.takeover.TakeOverCluster;
import io.etcdaws.platform.aws.AwsCallException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A group of this machine and another one, which {@code setup} may only look at. By default, its tag names a cluster. */
final class SurveyedGroup implements TakeOverCluster {
    static final Optional<ClusterTag> TAG = Optional.of(ClusterTag.of(Samples.CLUSTER));

    final Queue<AwsCallException> failures = new ArrayDeque<>();
    Optional<ClusterTag> tag = TAG;
    PeerState other = new PeerState.NotServing();
    int surveys;
    final Map<String, String> tags = new HashMap<>();

    /** Without one, the upload is denied. */
    @Nullable
    ReadResult<String> bucket = new ReadResult.Absent<>();

    @Override
    public TakeOverPreflight survey() {
        surveys++;
        if (!failures.isEmpty()) {
            throw failures.remove();
        }
        return new TakeOverPreflight(
                Samples.address(1),
                group(),
                Map.of(Samples.address(1), new PeerState.NotServing(), Samples.address(2), other));
    }

    @Override
    public PeerState probe(HostAddress address) {
        throw new AssertionError("only a takeover probes");
    }

    @Override
    public void write(String group, RecordChange change) {
        tags.put(change.keyBeside("etcd-aws:cluster-id"), change.value());
    }

    @Override
    public ReadResult<String> whyBackupIsOpen() throws IOException {
        if (bucket == null) {
            throw new IOException("s3:PutObject was denied");
        }
        return bucket;
    }

    @Override
    public Optional<String> lock(Duration time) {
        throw new AssertionError("only a takeover locks");
    }

    @Override
    public void unlock() {
        throw new AssertionError("only a takeover locks");
    }

    @Override
    public ScalingGroup group() {
        return new ScalingGroup(
                "etcd",
                2,
                List.of(Samples.instance(1), Samples.instance(2)),
                GroupRecord.in(tags).with(tag),
                Map.of(),
                Set.of(),
                false);
    }
}
