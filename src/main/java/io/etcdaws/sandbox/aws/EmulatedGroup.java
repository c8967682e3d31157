package io.etcdaws.sandbox.aws;

import static io.etcdaws.sandbox.aws.EmulatedInstance.IN_SERVICE;
import static io.etcdaws.sandbox.aws.EmulatedInstance.PENDING;
import static io.etcdaws.sandbox.aws.EmulatedInstance.PENDING_WAIT;
import static io.etcdaws.sandbox.aws.EmulatedInstance.RETURNING_WAIT;
import static io.etcdaws.sandbox.aws.EmulatedInstance.RUNNING;
import static io.etcdaws.sandbox.aws.EmulatedInstance.SHUTTING_DOWN;
import static io.etcdaws.sandbox.aws.EmulatedInstance.STANDBY;
import static io.etcdaws.sandbox.aws.EmulatedInstance.STOPPED;
import static io.etcdaws.sandbox.aws.EmulatedInstance.TERMINATED;
import static io.etcdaws.sandbox.aws.EmulatedInstance.TERMINATING_PROCEED;
import static io.etcdaws.sandbox.aws.EmulatedInstance.TERMINATING_WAIT;
import static io.etcdaws.sandbox.aws.EmulatedInstance.WARMED;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Emulates an auto scaling group with its instances. It keeps the desired capacity and supports the lifecycle hooks {@value #LAUNCH_HOOK} and {@value
 * #TERMINATE_HOOK}. Time only passes in {@link #advance}. It is thread-safe.
 */
public class EmulatedGroup {
    public static final String REGION = "us-east-1";
    static final String LAUNCH_HOOK = "etcd-aws-launch";
    static final String TERMINATE_HOOK = "etcd-aws-terminate";
    static final int MAX_SIZE = 9;

    /** A launch or termination takes this long. AWS takes minutes. */
    static final Duration TRANSITION = Duration.ofSeconds(2);

    static final Duration HOOK_TIMEOUT = Duration.ofMinutes(10);

    private static final int MOST_INSTANCES = 254;
    private static final String LAUNCH = "Launch";

    private static final List<String> ZONES = List.of(REGION + "a", REGION + "b", REGION + "c");

    private final String group;
    private final String network;
    final InstantSource clock;
    private final List<EmulatedInstance> instances = new ArrayList<>();
    private final Map<String, String> tags = new TreeMap<>();

    /** The instances whose volume outlives them. Each instance has one. */
    final Set<String> keepingVolume = ConcurrentHashMap.newKeySet();

    // Only tests change the following settings.
    boolean launchSuspended;
    Duration terminateTimeout = HOOK_TIMEOUT;
    Set<String> disruptedZones = Set.of();
    SubnetType subnet = SubnetType.IPV4_ONLY;
    boolean hooks = true;
    int weight = 1;

    private boolean refreshing;
    private int desired;
    private int maxSize = MAX_SIZE;

    /** A refresh replaces the instances up to this number. */
    private int lastToReplace;

    /** Creates an empty group. {@code network} has the first three numbers of its addresses, such as {@code 127.77.0}. */
    public EmulatedGroup(String group, String network, int desired, InstantSource clock) {
        this.group = group;
        this.network = network;
        this.desired = desired;
        this.clock = clock;
    }

    public String group() {
        return group;
    }

    public synchronized int desired() {
        return desired;
    }

    public synchronized Map<String, String> tags() {
        return Map.copyOf(tags);
    }

    /** Returns all instances, also terminated ones. */
    public synchronized List<EmulatedInstance> instances() {
        return List.copyOf(instances);
    }

    public List<EmulatedInstance> inGroup() {
        return matching(EmulatedInstance::inGroup);
    }

    public synchronized boolean refreshing() {
        return refreshing;
    }

    public synchronized void tag(String key, String value) {
        tags.put(key, value);
    }

    public synchronized void untag(String key) {
        tags.remove(key);
    }

    public synchronized void setDesired(int capacity) {
        if (capacity < 0 || capacity > maxSize) {
            throw AwsErrorException.validation("New SetDesiredCapacity value " + capacity
                    + " is not between min value 0 and max" + " value " + maxSize + ".");
        }
        desired = capacity;
    }

    public synchronized void setMaxSize(int size) {
        maxSize = size;
        desired = Math.min(desired, size);
    }

    synchronized int weight() {
        return weight;
    }

    synchronized Set<String> disruptedZones() {
        return disruptedZones;
    }

    public synchronized SubnetType subnet() {
        return subnet;
    }

    synchronized List<String> hooks() {
        return hooks ? List.of(LAUNCH_HOOK, TERMINATE_HOOK) : List.of();
    }

    /** Adds a running instance at once, whatever the desired capacity is. */
    public synchronized EmulatedInstance add() {
        return launch(nextAddress(), booted(), RUNNING);
    }

    /** Returns an instance to service through the launch hook, and raises the desired capacity. */
    synchronized void exitStandby(String id) {
        EmulatedInstance instance = known(id);
        if (!instance.lifecycle().equals(STANDBY) || launchSuspended) {
            throw AwsErrorException.validation("The instance " + id + " is not in Standby, or Launch is suspended.");
        }
        setDesired(desired + 1);
        move(instance, booted(), instance.state());
    }

    /** Adds running instances through the launch hook, and raises the desired capacity. It adds none if the maximum size does not allow all. */
    synchronized void attach(List<String> ids) {
        List<EmulatedInstance> outside = matching(
                it -> ids.contains(it.id()) && !it.inGroup() && it.state().equals(RUNNING));
        if (outside.size() != ids.size()) {
            throw AwsErrorException.validation("The instances " + ids + " are not all running outside the group.");
        }
        setDesired(desired + outside.size());
        outside.forEach(instance -> move(instance, booted(), RUNNING));
    }

    /** Resumes these processes, or all if the list is empty. */
    synchronized void resumeProcesses(List<String> names) {
        launchSuspended &= !names.isEmpty() && !names.contains(LAUNCH);
    }

    synchronized List<String> suspendedProcesses() {
        return launchSuspended ? List.of(LAUNCH) : List.of();
    }

    /** Terminates an instance with its lifecycle hook. */
    public synchronized void retire(String id) {
        EmulatedInstance instance = known(id);
        if (!instance.counts()) {
            throw AwsErrorException.validation("The instance " + id + " is not in InService or Pending.");
        }
        terminate(instance);
    }

    /** Terminates an instance without its lifecycle hook. */
    public synchronized void lose(String id) {
        EmulatedInstance instance = known(id);
        if (!instance.state().equals(TERMINATED)) {
            move(instance, instance.lifecycle(), TERMINATED);
        }
    }

    public synchronized void refresh() {
        if (refreshing) {
            throw new AwsErrorException("InstanceRefreshInProgress", "An instance refresh is already in progress.");
        }
        refreshing = true;
        lastToReplace = instances.size();
    }

    synchronized void complete(String hook, String id, boolean proceed) {
        EmulatedInstance instance = held(hook, id);
        if (instance.lifecycle().equals(PENDING_WAIT) && proceed) {
            move(instance, IN_SERVICE, RUNNING);
        } else if (instance.lifecycle().equals(RETURNING_WAIT) && proceed) {
            move(instance, WARMED, RUNNING);
        } else {
            move(instance, TERMINATING_PROCEED, SHUTTING_DOWN);
        }
    }

    synchronized void heartbeat(String hook, String id) {
        EmulatedInstance instance = held(hook, id);
        move(instance, instance.lifecycle(), instance.state()); // This starts the hook's timeout again.
    }

    private EmulatedInstance held(String hook, String id) {
        EmulatedInstance instance = known(id);
        String holding = switch (instance.lifecycle()) {
            case PENDING_WAIT -> LAUNCH_HOOK;
            case TERMINATING_WAIT, RETURNING_WAIT -> TERMINATE_HOOK;
            default -> "";
        };
        if (!hook.equals(holding)) {
            throw AwsErrorException.validation("No active Lifecycle Action found with instance ID " + id);
        }
        return instance;
    }

    public Optional<EmulatedInstance> find(String id) {
        return instances().stream().filter(instance -> instance.id().equals(id)).findFirst();
    }

    EmulatedInstance known(String id) {
        return find(id).filter(EmulatedInstance::inGroup)
                .orElseThrow(() -> AwsErrorException.validation(
                        "Instance Id not found - No managed instance found for instance ID " + id));
    }

    public synchronized void advance() {
        instances().forEach(this::advance);
        scale();
        replace();
    }

    private void advance(EmulatedInstance instance) {
        Duration age = Duration.between(instance.since(), clock.instant());
        if (instance.over() && instance.inGroup() && age.compareTo(TRANSITION) >= 0) {
            move(instance, "", TERMINATED);
        } else if (instance.lifecycle().equals(PENDING) && age.compareTo(TRANSITION) >= 0) {
            move(instance, booted(), RUNNING);
        } else if (instance.state().equals(STOPPED) && instance.counts()) {
            terminate(instance);
        } else if (!instance.over()
                && instance.lifecycle().endsWith(":Wait")
                && age.compareTo(timeoutOf(instance)) >= 0) {
            move(instance, TERMINATING_PROCEED, SHUTTING_DOWN);
        }
    }

    private Duration timeoutOf(EmulatedInstance held) {
        return held.lifecycle().equals(PENDING_WAIT) ? HOOK_TIMEOUT : terminateTimeout;
    }

    boolean isWhole() {
        return matching(EmulatedInstance::inService).size() == desired
                && inGroup().size() == desired;
    }

    void scale() {
        List<EmulatedInstance> counted = matching(EmulatedInstance::counts);
        int most = launchSuspended ? 0 : desired;
        for (int missing = counted.size(); missing < most && instances.size() < MOST_INSTANCES; missing++) {
            launch(nextAddress(), PENDING, "pending");
        }
        counted.stream().limit(Math.max(0, counted.size() - desired)).forEach(this::terminate);
    }

    private void replace() {
        if (!refreshing || !isWhole()) {
            return;
        }
        matching(it -> it.counts() && it.number() <= lastToReplace).stream()
                .findFirst()
                .ifPresentOrElse(this::terminate, () -> refreshing = false);
    }

    EmulatedInstance launch(String address, String lifecycle, String state) {
        int number = instances.size() + 1;
        instances.add(new EmulatedInstance(number, address, emptiestZone(), lifecycle, state, clock.instant()));
        return instances.get(number - 1);
    }

    void terminate(EmulatedInstance instance) {
        if (hooks) {
            move(instance, TERMINATING_WAIT, instance.state());
        } else {
            move(instance, TERMINATING_PROCEED, SHUTTING_DOWN);
        }
    }

    private String nextAddress() {
        return network + "." + (instances.size() + 1);
    }

    String booted() {
        return hooks ? PENDING_WAIT : IN_SERVICE;
    }

    private String emptiestZone() {
        return ZONES.stream()
                .filter(zone -> !disruptedZones.contains(zone))
                .min(Comparator.comparing(zone ->
                        matching(it -> it.counts() && it.zone().equals(zone)).size()))
                .orElseThrow();
    }

    synchronized List<EmulatedInstance> matching(Predicate<EmulatedInstance> which) {
        return instances.stream().filter(which).toList();
    }

    void move(EmulatedInstance instance, String lifecycle, String state) {
        instances.set(instance.number() - 1, instance.moved(lifecycle, state, clock.instant()));
    }
}
