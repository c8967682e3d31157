package io.etcdaws.it.membership;

import io.etcdaws.it.Firewall;
import io.etcdaws.it.Firewall.Cut;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Recorder.Entry;
import io.etcdaws.sandbox.aws.EmulatedOutage;
import io.etcdaws.sandbox.machine.ControlledServices;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Injects one fault after another into a live group with lifecycle hooks. */
final class FaultInjector {
    /** Says for how long a fault lasts if nothing else is broken. */
    enum Lasts {
        /** The group replaces, adds or removes members. */
        FOR_GOOD,
        /** The fault is temporary, and the members do not change. */
        BRIEFLY,
        /** The fault is temporary, but lasts longer than it takes to confirm that a member is gone. */
        LONG
    }

    /** Names a fault in a group. Many faults affect only one node. */
    enum Fault {
        TERMINATED(Lasts.FOR_GOOD),
        RETIRED(Lasts.FOR_GOOD),
        GROWN(Lasts.FOR_GOOD),
        SHRUNK(Lasts.FOR_GOOD),
        DISK_WIPED(Lasts.FOR_GOOD),
        REBOOTED(Lasts.BRIEFLY),
        HUNG(Lasts.LONG),
        CUT_OFF_INBOUND(Lasts.LONG),
        CUT_OFF_OUTBOUND(Lasts.LONG),
        CUT_OFF(Lasts.LONG),
        ETCD_KILLED(Lasts.BRIEFLY),
        PROGRAM_KILLED(Lasts.BRIEFLY),
        PROGRAM_HUNG(Lasts.BRIEFLY),
        QUORUM_LOST(Lasts.LONG),
        AWS_THROTTLES(Lasts.BRIEFLY),
        AWS_FAILS(Lasts.BRIEFLY),
        AWS_HANGS(Lasts.BRIEFLY),
        AWS_SENDS_GARBAGE(Lasts.BRIEFLY),
        AWS_KNOWS_NOTHING(Lasts.LONG),
        EC2_KNOWS_NO_INSTANCE(Lasts.LONG),
        METADATA_GONE(Lasts.LONG);

        private final Lasts lasts;

        Fault(Lasts lasts) {
            this.lasts = lasts;
        }

        Lasts lasts() {
            return lasts;
        }
    }

    private static final int SMALLEST = 3;
    private static final int LARGEST = 5;

    /** Holds a temporary fault. The node is empty if the fault is not on a node. */
    private record Temporary(long untilNanos, String node, Runnable heal) {}

    private final LiveGroup live;
    private final Random random;
    private final Map<Fault, Integer> injected = new EnumMap<>(Fault.class);
    private final List<Temporary> temporary = new ArrayList<>();
    private final Set<LabNode> leaving = new HashSet<>();
    private final Set<String> wiped = new HashSet<>();
    private int desired;

    FaultInjector(LiveGroup live, Random random) {
        this.live = live;
        this.random = random;
        this.desired = live.running().size();
    }

    /** Injects a random fault that the cluster can survive now. */
    void injectAny() {
        settle();
        Fault fault;
        LabNode node;
        do {
            fault = Fault.values()[random.nextInt(Fault.values().length)];
            node = live.running().get(random.nextInt(live.running().size()));
        } while (!isSurvivable(fault, node));
        inject(fault, node);
    }

    private boolean isSurvivable(Fault fault, LabNode node) {
        return switch (fault) {
            case TERMINATED, REBOOTED, HUNG, CUT_OFF_INBOUND, CUT_OFF_OUTBOUND, CUT_OFF, ETCD_KILLED ->
                hasQuorumWithout(node);
            case GROWN -> desired < LARGEST;
            case SHRUNK -> desired > SMALLEST && isWhole();
            // The loss of quorum is temporary.
            case RETIRED, DISK_WIPED, QUORUM_LOST -> isWhole();
            default -> true;
        };
    }

    private boolean hasQuorumWithout(LabNode node) {
        List<String> voters = live.recorder().members().stream()
                .filter(member -> !member.learner())
                .map(Entry::name)
                .toList();
        Set<String> healthy = live.recorder().healthyNodes();
        long left = voters.stream()
                .filter(voter -> healthy.contains(voter) && !isTouched(voter) && !voter.equals(node.id()))
                .count();
        return left > voters.size() / 2 && !isTouched(node.id()) && !leaving.contains(node);
    }

    private boolean isTouched(String node) {
        return temporary.stream().anyMatch(one -> one.node().equals(node));
    }

    private boolean isWhole() {
        return temporary.isEmpty() && leaving.isEmpty() && live.isConverged();
    }

    /** Injects a fault. Faults that are not specific to a node ignore the given node. */
    void inject(Fault fault, LabNode node) {
        live.recorder().remark(fault + " " + node.id());
        injected.merge(fault, 1, Integer::sum);
        ControlledServices machine = node.machine();
        switch (fault) {
            case TERMINATED -> {
                live.terminate(node);
                live.join(live.group().launchAt(node.address()));
            }
            case RETIRED -> {
                retire(node);
                live.join();
            }
            case GROWN -> {
                int joining = LARGEST - desired;
                resize(LARGEST);
                IntStream.range(0, joining).forEach(_ -> live.join());
            }
            case SHRUNK -> {
                int ending = desired - SMALLEST;
                resize(SMALLEST);
                withOthers(node, ending).forEach(this::retire);
            }
            case DISK_WIPED -> {
                live.mayLeave(node.id());
                wiped.add(node.id());
                machine.powerOff();
                node.wipeData();
                machine.boot();
            }
            case REBOOTED -> {
                machine.powerOff();
                machine.boot();
                healLater(node.id(), () -> {});
            }
            case HUNG -> {
                machine.signal("STOP");
                healLater(node.id(), () -> machine.signal("CONT"));
            }
            case CUT_OFF_INBOUND -> cutOff(node, Cut.INBOUND);
            case CUT_OFF_OUTBOUND -> cutOff(node, Cut.OUTBOUND);
            case CUT_OFF -> cutOff(node, Cut.BOTH);
            case ETCD_KILLED -> machine.etcd().kill();
            case PROGRAM_KILLED -> machine.periodic().kill();
            case PROGRAM_HUNG -> {
                machine.periodic().signal("STOP");
                healLater("", () -> machine.periodic().signal("CONT"));
            }
            case QUORUM_LOST -> {
                List<ControlledServices> lost = withOthers(node, live.running().size() / 2 + 1)
                        .map(LabNode::machine)
                        .toList();
                lost.forEach(ControlledServices::powerOff);
                healLater("", () -> lost.forEach(ControlledServices::boot));
            }
            case AWS_THROTTLES -> breakAws(_ -> EmulatedOutage.THROTTLED);
            case AWS_FAILS -> breakAws(_ -> EmulatedOutage.SERVER_ERROR);
            case AWS_HANGS -> breakAws(_ -> EmulatedOutage.NO_ANSWER);
            case AWS_SENDS_GARBAGE -> breakAws(_ -> EmulatedOutage.GARBAGE);
            case AWS_KNOWS_NOTHING -> breakAws(_ -> EmulatedOutage.EMPTY);
            case EC2_KNOWS_NO_INSTANCE ->
                breakAws(action -> action.equals("DescribeInstances") ? EmulatedOutage.EMPTY : EmulatedOutage.NONE);
            case METADATA_GONE -> {
                live.aws().failMetadata(_ -> EmulatedOutage.SERVER_ERROR);
                healLater("", () -> live.aws().failMetadata(_ -> EmulatedOutage.NONE));
            }
        }
    }

    /** Returns this number of nodes, beginning with the given one. */
    private Stream<LabNode> withOthers(LabNode node, int number) {
        return Stream.concat(Stream.of(node), live.running().stream().filter(other -> other != node))
                .limit(number);
    }

    private void retire(LabNode node) {
        leaving.add(node);
        live.retire(node);
    }

    private void resize(int capacity) {
        desired = capacity;
        live.group().cloud().setDesired(capacity);
    }

    private void cutOff(LabNode node, Cut cut) {
        Firewall.cut(node, cut);
        healLater(node.id(), () -> Firewall.heal(node));
    }

    private void breakAws(Function<String, EmulatedOutage> byAction) {
        live.aws().failApis(byAction);
        healLater("", () -> live.aws().failApis(_ -> EmulatedOutage.NONE));
    }

    private void healLater(String node, Runnable heal) {
        Duration time = Duration.ofMillis(2000 + random.nextInt(6000));
        temporary.add(new Temporary(System.nanoTime() + time.toNanos(), node, heal));
    }

    /** Heals expired faults and terminates released instances. */
    private void settle() {
        long now = System.nanoTime();
        heal(temporary.stream().filter(one -> one.untilNanos() <= now).toList());
        List<LabNode> gone = leaving.stream().filter(live::isReleased).toList();
        gone.forEach(live::terminate);
        leaving.removeAll(gone);
    }

    private void heal(List<Temporary> over) {
        temporary.removeAll(over);
        over.forEach(one -> one.heal().run());
    }

    /** Heals all temporary faults, then waits until the members match the group and all instances are in service. */
    void converge() {
        live.recorder().remark("all healed");
        heal(List.copyOf(temporary));
        Awaitility.await("the group to be whole").until(() -> {
            settle();
            return isWhole()
                    && live.running().stream()
                            .allMatch(node -> live.lifecycle(node).equals("InService"));
        });
        wiped.forEach(live::mustStay);
        wiped.clear();
    }

    /** Returns how often each fault was injected. */
    Map<Fault, Integer> injected() {
        return injected;
    }
}
