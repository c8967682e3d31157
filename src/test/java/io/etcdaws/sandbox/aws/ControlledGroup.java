package io.etcdaws.sandbox.aws;

import static io.etcdaws.sandbox.aws.EmulatedInstance.IN_SERVICE;
import static io.etcdaws.sandbox.aws.EmulatedInstance.RETURNING_WAIT;
import static io.etcdaws.sandbox.aws.EmulatedInstance.RUNNING;
import static io.etcdaws.sandbox.aws.EmulatedInstance.STANDBY;
import static io.etcdaws.sandbox.aws.EmulatedInstance.STOPPED;
import static io.etcdaws.sandbox.aws.EmulatedInstance.TERMINATED;
import static io.etcdaws.sandbox.aws.EmulatedInstance.TERMINATING;
import static io.etcdaws.sandbox.aws.EmulatedInstance.WARMED;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Adds the settings and events that only tests need to the emulated group. */
public final class ControlledGroup extends EmulatedGroup {
    /** Holds when the group stops waiting for each impaired instance to recover. */
    private final Map<String, Instant> unhealthyFrom = new TreeMap<>();

    public ControlledGroup(String group, String network, int desired, InstantSource clock) {
        super(group, network, desired, clock);
    }

    /** Sets how much each instance counts. The API multiplies the desired number of instances by it. */
    public synchronized void setWeight(int units) {
        weight = units;
    }

    /** Sets the zones for whose instances EC2 does not answer. New instances go to the other zones. */
    public synchronized void setDisruptedZones(Set<String> zones) {
        disruptedZones = Set.copyOf(zones);
    }

    public synchronized void setSubnet(SubnetType type) {
        subnet = type;
    }

    /** Adds or removes both lifecycle hooks. */
    public boolean keepsVolumeOf(String instance) {
        return keepingVolume.contains(instance);
    }

    /** As a launch template or an operator does. */
    public void keepVolumeOf(String instance) {
        keepingVolume.add(instance);
    }

    public synchronized void setHooks(boolean present) {
        hooks = present;
    }

    public synchronized void setTerminateTimeout(Duration timeout) {
        terminateTimeout = timeout;
    }

    /** Adds a running instance at the address of a terminated one. */
    public synchronized EmulatedInstance addAt(String address) {
        return launch(address, booted(), RUNNING);
    }

    /** Terminates an instance and removes it from the group at once. */
    public synchronized void remove(String id) {
        move(find(id).orElseThrow(), "", TERMINATED);
    }

    /** Takes an instance out of the group, and leaves it running. */
    public synchronized void detach(String id) {
        move(known(id), "", known(id).state());
    }

    /** Puts an instance on standby. Unless the desired capacity is lowered, the group launches another instance. */
    public synchronized void enterStandby(String id, boolean lowersCapacity) {
        EmulatedInstance instance = known(id);
        if (!instance.lifecycle().equals(IN_SERVICE)) {
            throw AwsErrorException.validation("The instance " + id + " is not in InService.");
        }
        setDesired(lowersCapacity ? desired() - 1 : desired());
        move(instance, STANDBY, instance.state());
    }

    /** Suspends the process Launch. No other process can be suspended here. */
    public synchronized void suspendLaunch() {
        launchSuspended = true;
    }

    /** Begins to terminate an instance. A load balancer drains its connections. */
    public synchronized void drain(String id) {
        move(known(id), TERMINATING, RUNNING);
    }

    /** Returns an instance to the warm pool, through the terminate hook. */
    public synchronized void returnToWarmPool(String id) {
        move(known(id), hooks ? RETURNING_WAIT : WARMED, RUNNING);
    }

    /** Takes an instance out of the warm pool, or puts it back into service after its root volume was replaced. */
    public synchronized void resume(String id) {
        move(known(id), booted(), RUNNING);
    }

    /** Stops an instance. The group replaces it at once, through the terminate hook. */
    public synchronized void stop(String id) {
        move(known(id), known(id).lifecycle(), STOPPED);
    }

    /** Fails the status checks of an instance, which EC2 still reports as running. Like AWS, the group waits before it replaces the instance. */
    public synchronized void impair(String id, Duration wait) {
        unhealthyFrom.put(known(id).id(), clock.instant().plus(wait));
    }

    /** A small group replaces one impaired instance at a time, and waits until the new one is in service. */
    private void replaceImpaired() {
        if (isWhole()) {
            matching(it -> it.inService()
                            && !clock.instant().isBefore(unhealthyFrom.getOrDefault(it.id(), Instant.MAX)))
                    .stream()
                    .findFirst()
                    .ifPresent(this::terminate);
        }
    }

    @Override
    void scale() {
        replaceImpaired();
        super.scale();
    }
}
