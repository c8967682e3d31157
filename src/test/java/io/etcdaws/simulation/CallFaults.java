package io.etcdaws.simulation;

import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.simulation.time.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/** The current latency, failure rate and staleness of calls to etcd and AWS. */
public final class CallFaults {
    private static final long REMEMBERED = 60_000;

    private final VirtualTime time;
    private final RandomGenerator random;
    private long inaccurateAt = VirtualTime.NEVER;
    private long failedAt = VirtualTime.NEVER;

    /** The percentage of messages to etcd that are lost. */
    public int lost;

    /** The percentage of messages to etcd that take seconds. */
    public int slow;

    /** The percentage of AWS calls that fail. */
    public int awsFailing;

    /** The percentage of answers about the group that omit instances. */
    int awsPartial;

    /** Whether AWS gives one instance the address of another. */
    public boolean awsMixes;

    /** The instance in a disrupted zone. */
    public Optional<InstanceId> undescribed = Optional.empty();

    public boolean tagRefused;
    public boolean bucketFails;

    /** The maximum age of AWS answers, in milliseconds. */
    public long awsLag;

    CallFaults(VirtualTime time, RandomGenerator random) {
        this.time = time;
        this.random = random;
    }

    /** Whether AWS has answered correctly for the last minute. */
    public boolean awsIsAccurate() {
        return awsPartial == 0 && awsLag == 0 && !awsMixes && time.now() - inaccurateAt >= REMEMBERED;
    }

    /** Clears all faults. Wrong AWS answers are remembered for longer than any program acts on them. */
    void clear() {
        if (!awsIsAccurate()) {
            inaccurateAt = time.now();
        }
        lost = 0;
        slow = 0;
        awsFailing = 0;
        awsPartial = 0;
        awsMixes = false;
        undescribed = Optional.empty();
        tagRefused = false;
        bucketFails = false;
        awsLag = 0;
    }

    public boolean losesMessage() {
        return happens(lost);
    }

    public boolean awsFails() {
        boolean fails = happens(awsFailing);
        failedAt = fails ? time.now() : failedAt;
        return fails;
    }

    public boolean awsFailedSince(long moment) {
        return failedAt >= moment;
    }

    /** How long a message to etcd takes, in milliseconds. */
    public long etcdLatency() {
        return happens(slow) ? 200 + random.nextLong(2_800) : 1 + random.nextLong(8);
    }

    /** How long a call to AWS takes. */
    public long awsLatency() {
        return 20 + random.nextLong(150);
    }

    /** The age of the next AWS answer. */
    public long awsAge() {
        return awsLag == 0 ? 0 : random.nextLong(awsLag);
    }

    /** The group as AWS reports it in this call. */
    public ScalingGroup report(ScalingGroup group) {
        List<Instance> instances = new ArrayList<>(group.instances());
        if (awsMixes && group.expected().size() > 1) {
            Optional<HostAddress> wrong = group.expected().get(0).address();
            Instance one = group.expected().get(1);
            Instance mixed = new Instance(one.id(), one.lifecycle(), one.state(), wrong, one.aliases(), one.zone());
            instances.set(instances.indexOf(one), mixed);
        }
        if (happens(awsPartial)) {
            instances.removeIf(_ -> random.nextInt(2) != 0);
        }
        instances.replaceAll(this::report);
        return group.withInstances(instances);
    }

    /** An instance as EC2 reports it in this call. */
    public Instance report(Instance it) {
        return undescribed.equals(Optional.of(it.id()))
                ? new Instance(
                        it.id(), it.lifecycle(), InstanceState.UNDESCRIBED, Optional.empty(), Set.of(), it.zone())
                : it;
    }

    private boolean happens(int percent) {
        return percent > 0 && random.nextInt(100) < percent;
    }
}
