package io.etcdaws.it;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.it.ProgramLogs.Audit;
import io.etcdaws.it.Recorder.Change;
import io.etcdaws.it.Recorder.Entry;
import io.etcdaws.membership.peersfile.LastAgreementFile;
import io.etcdaws.sandbox.aws.ControlledAws;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.awaitility.Awaitility;

/** Runs a group whose nodes run periodic mode, under continuous writes and monitoring. */
public final class LiveGroup {
    /** These settings give machine-readable logs, and shorter waits than in production. */
    private static final Map<String, String> SETTINGS = Map.of(
            "ETCD_AWS_LOG_LEVEL", "debug",
            "ETCD_AWS_LOG_FORMAT", "json",
            "ETCD_AWS_RECONCILE_INTERVAL", "2s",
            "ETCD_AWS_METADATA_WATCH_INTERVAL", "2s",
            "ETCD_AWS_MEMBERSHIP_CONFIRM_AFTER", "2s",
            "ETCD_AWS_MEMBERSHIP_REMOVE_AFTER", "4s",
            "ETCD_AWS_MEMBERSHIP_LEARNER_TIMEOUT", "20s");

    private final LabGroup group;
    private final Consumer<LabNode> setUp;
    private final List<LabNode> running = new CopyOnWriteArrayList<>();
    private final Set<String> mayLeave = ConcurrentHashMap.newKeySet();
    private final Recorder recorder;
    private final Writer writer;
    private final Repeater polls;
    private final Repeater writes;
    private Predicate<Change> mayBeUnaudited = _ -> false;

    /** The machines are still switched off. {@code setUp} configures each node before it is switched on. */
    public LiveGroup(LabGroup group, Consumer<LabNode> setUp) {
        this.group = group;
        this.setUp = setUp;
        group.nodes().forEach(this::prepare);
        recorder = new Recorder(running, group.node(0).directory().resolveSibling(group.name() + "-timeline"));
        writer = new Writer(running);
        polls = Repeater.start(Duration.ofMillis(200), recorder::poll);
        writes = Repeater.start(Duration.ofMillis(100), writer::write);
    }

    private LabNode prepare(LabNode node) {
        SETTINGS.forEach(node::with);
        node.knowingItsData().with("ETCD_AWS_MANAGEMENT_ADDRESS", node.address() + ":2378");
        setUp.accept(node);
        return node;
    }

    /** Switches all nodes of the group on, and waits until they are its members. */
    public LiveGroup formed() {
        group.nodes().forEach(this::switchOn);
        awaitConverged();
        group.awaitClients();
        return this;
    }

    public void switchOn(LabNode node) {
        recorder.remark("on: " + node.id());
        running.add(node);
        node.machine().boot();
        node.machine().supervise();
    }

    /** Launches and boots a new instance. */
    public LabNode join() {
        return join(group.launch());
    }

    public LabNode join(LabNode node) {
        switchOn(prepare(node));
        return node;
    }

    /** Terminates the instance without a notice. */
    public void terminate(LabNode node) {
        recorder.remark("gone: " + node.id());
        running.remove(node);
        mayLeave(node.id());
        node.terminate();
        // Otherwise the data of terminated nodes would fill this machine's disk.
        node.wipeData();
    }

    /** Enables the group's launch and termination hooks. */
    public void enableHooks() {
        group.cloud().setHooks(true);
    }

    /** Terminates an instance through its lifecycle hook. */
    public void retire(LabNode node) {
        recorder.remark("retired: " + node.id());
        mayLeave(node.id());
        group.cloud().retire(node.id());
    }

    /** Returns the lifecycle state of a node's instance, which is empty if the group does not hold it. */
    public String lifecycle(LabNode node) {
        return group.cloud().find(node.id()).orElseThrow().lifecycle();
    }

    /** Returns whether a retired node has completed its lifecycle hook. */
    public boolean isReleased(LabNode node) {
        return lifecycle(node).equals("Terminating:Proceed");
    }

    /**
     * Waits until the node's member is removed and the removal is logged. A node may remove itself, so switching it off
     * as soon as the list changes could lose the audit line.
     */
    public void awaitLeft(LabNode node) {
        Awaitility.await(node.id() + " to leave")
                .until(() -> recorder.members().stream()
                                .noneMatch(member -> member.name().equals(node.id()))
                        && unaudited().isEmpty());
    }

    /** Terminates an instance and boots another one in its place. */
    public void replace(LabNode node) {
        terminate(node);
        join();
    }

    /** Allows this member to leave although it is healthy, because its instance is terminating or lost its disk. */
    public void mayLeave(String member) {
        mayLeave.add(member);
    }

    /** Reverts {@link #mayLeave}. */
    public void mustStay(String member) {
        mayLeave.remove(member);
    }

    /**
     * Allows changes without an audit line: manual ones, or those of a process that was killed before it logged them.
     */
    public void mayBeUnaudited(Predicate<Change> changes) {
        mayBeUnaudited = changes;
    }

    /** Stops the writes and the monitoring, for a test that loses the quorum or goes back in time. */
    public void withoutInvariants() {
        writes.stop();
        polls.stop();
    }

    /** Stops only the writes. */
    public LiveGroup withoutWrites() {
        writes.stop();
        return this;
    }

    public LabGroup group() {
        return group;
    }

    public ControlledAws aws() {
        return group.aws();
    }

    /** Returns the nodes that are switched on. */
    public List<LabNode> running() {
        return List.copyOf(running);
    }

    /** Waits until the node has compared its data with all members. Until then, it takes the others for new members, which cannot outvote it. */
    public void awaitWitnesses(LabNode node) {
        Awaitility.await("a comparison with all members")
                .until(() -> new LastAgreementFile(node.peersFile())
                        .read()
                        .ifKnown()
                        .filter(it -> it.renewals() > 0
                                && running.stream()
                                        .allMatch(other -> it.standingOf(LabGroup.memberId(other))
                                                .isPresent()))
                        .isPresent());
    }

    public Recorder recorder() {
        return recorder;
    }

    public Writer writer() {
        return writer;
    }

    /** Returns the node whose etcd leads. */
    public LabNode leader() {
        return Awaitility.await("a leader")
                .until(() -> running.stream().filter(LiveGroup::leads).toList(), leaders -> !leaders.isEmpty())
                .getFirst();
    }

    private static boolean leads(LabNode node) {
        return EtcdGateway.status(node, Duration.ofSeconds(1))
                .join()
                .filter(status -> status.has("leader")
                        && status.get("leader")
                                .equals(status.getAsJsonObject("header").get("member_id")))
                .isPresent();
    }

    public LabNode follower() {
        LabNode leader = leader();
        return running.stream().filter(node -> node != leader).findFirst().orElseThrow();
    }

    /** Waits until the healthy voters are exactly the nodes that are switched on. */
    public void awaitConverged() {
        Awaitility.await("the members to be the group").untilAsserted(() -> assertEquals("", difference()));
    }

    public boolean isConverged() {
        return difference().isEmpty();
    }

    /** Describes how the cluster differs from the expected state; empty if it does not. */
    private String difference() {
        Set<String> wanted = running.stream()
                .map(node -> node.id() + " at " + node.peerUrl())
                .collect(toSet());
        Set<String> voters = recorder.members().stream().map(Entry::toString).collect(toSet());
        Set<String> healthy = recorder.healthyNodes();
        boolean allHealthy = running.stream().allMatch(node -> healthy.contains(node.id()));
        return wanted.equals(voters) && allHealthy
                ? ""
                : "wanted " + wanted + ", members " + voters + ", healthy " + healthy;
    }

    /** Checks the invariants after every test: the members match the group, and no write was lost. */
    public void verify() {
        awaitConverged();
        writes.stop();
        assertEquals(Set.of(), writer.lost(), "acknowledged writes that cannot be read");
        polls.stop();
        assertEquals(List.of(), violations(), () -> "audits: " + ProgramLogs.audits(group.nodes()));
        // A node logs a change after it has made it.
        Awaitility.await("a line in a log for each change of the member list").until(this::unaudited, List::isEmpty);
    }

    private List<Change> unaudited() {
        List<Audit> audits = ProgramLogs.audits(group.nodes());
        return recorder.transitions().stream()
                .flatMap(transition -> transition.changes().stream())
                .filter(change -> !mayBeUnaudited.test(change))
                .filter(change -> audits.stream().noneMatch(audit -> audit.describes(change)))
                .toList();
    }

    /** Returns the violated invariants and the forbidden log lines. */
    public List<String> violations() {
        List<String> violations = new ArrayList<>(recorder.violations(mayLeave::contains));
        for (LabNode node : group.nodes()) {
            ProgramLogs.messages(node)
                    .filter(line -> line.matches("(?s).*(unexpected(:| error)|NullPointerException).*"))
                    .forEach(line -> violations.add(node.id() + " said " + line));
        }
        return violations;
    }

    void close() {
        group.close();
        writes.stop();
        polls.stop();
    }
}
