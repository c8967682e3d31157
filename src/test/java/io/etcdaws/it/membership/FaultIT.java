package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.Certificates;
import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Recorder.Transition;
import io.etcdaws.it.SharedGroupTest;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.membership.FaultInjector.Fault;
import io.etcdaws.it.membership.FaultInjector.Lasts;
import io.etcdaws.sandbox.aws.EmulatedOutage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Injects machine, disk, network and AWS faults into a group whose etcd requires client certificates. The members must
 * match the group again, without data loss. {@code scripts/developer/soak} runs this for longer.
 */
@Tag("faults")
class FaultIT extends SharedGroupTest {
    private static final int SEED = number("SOAK_SEED", 1);
    private static final int FAULTS_IN_A_ROW = 5;

    /** After this time, a round would remove a member that is really gone: one interval, and remove-after. */
    private static final Duration TIME_TO_REMOVE = Duration.ofSeconds(6);

    private static int number(String variable, int otherwise) {
        String value = System.getenv(variable);
        return value == null || value.isEmpty() ? otherwise : Integer.parseInt(value);
    }

    @Override
    public LiveGroup make() {
        LabGroup group = new LabGroup(number("SOAK_NODES", 3 + new Random(SEED).nextInt(3)), directory, Etcd.CURRENT)
                .withOrdinaryClients();
        Certificates certificates = Certificates.create(directory, group);
        LiveGroup live = new LiveGroup(
                group, node -> certificates.protect(node.behindFirewall().with("ETCD_AWS_LOG_LEVEL", "info")));
        live.mayBeUnaudited(_ -> true); // etcd-aws may be killed before it logs a change
        return live;
    }

    @Test
    void eachFaultAlone() {
        LiveGroup live = live();
        FaultInjector faults = new FaultInjector(live, new Random(SEED));
        for (Fault fault : Fault.values()) {
            int before = transitions().size();
            live.writer().forgetSilence();
            LabNode victim = live.leader();
            faults.inject(fault, victim);
            switch (fault.lasts()) {
                case FOR_GOOD ->
                    Awaitility.await("a change after " + fault)
                            .until(() -> transitions().size() > before);
                case BRIEFLY -> awaitScans(live.running().size());
                case LONG -> awaitRoundAfter(Instant.now().plus(TIME_TO_REMOVE), victim);
            }
            faults.converge();
            List<Transition> changes =
                    transitions().subList(before, transitions().size());
            assertEquals(fault.lasts() == Lasts.FOR_GOOD, !changes.isEmpty(), () -> fault + ": " + changes);
            if (fault == Fault.RETIRED || fault == Fault.GROWN || fault == Fault.SHRUNK) {
                // In the worst allowed case, a busy machine freezes the leader.
                Duration silence = live.writer().longestSilence();
                assertTrue(silence.toSeconds() < 5, () -> fault + ": no write was acknowledged for " + silence);
            }
        }
    }

    /** Waits until AWS has been asked for the group this many more times. Each round begins with such a call. */
    private void awaitScans(int more) {
        LongSupplier scans = () -> live().aws().requests().entrySet().stream()
                .filter(request -> request.getKey().startsWith("DescribeAutoScaling"))
                .mapToLong(Map.Entry::getValue)
                .sum();
        long before = scans.getAsLong();
        Awaitility.await("new rounds").until(() -> scans.getAsLong() >= before + more);
    }

    /** Waits until another node than the victim has finished a round that began after this time. */
    private void awaitRoundAfter(Instant time, LabNode victim) {
        Awaitility.await("a round after " + time)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> live().running().stream()
                        .filter(node -> node != victim)
                        .flatMap(node -> EtcdGateway.lastRound(node).stream())
                        .anyMatch(round -> Instant.parse(round.get("startedAt").getAsString())
                                .isAfter(time)));
    }

    @Test
    void aLostMachineIsReplacedWhileAwsThrottlesAndTheOthersHaveNoMetadata() {
        LiveGroup live = live();
        LabNode lost = live.leader();
        List<String> old = live.running().stream().map(LabNode::id).toList();
        AtomicInteger calls = new AtomicInteger();
        live.aws().failMetadata(instance -> old.contains(instance) ? EmulatedOutage.SERVER_ERROR : EmulatedOutage.NONE);
        live.aws().failApis(_ -> calls.incrementAndGet() <= 40 ? EmulatedOutage.THROTTLED : EmulatedOutage.NONE);

        live.replace(lost);

        live.awaitConverged();
        live.aws().failApis(_ -> EmulatedOutage.NONE);
        live.aws().failMetadata(_ -> EmulatedOutage.NONE);
    }

    @Test
    void manyFaultsInARow() throws InterruptedException {
        LiveGroup live = live();
        Random random = new Random(SEED);
        FaultInjector faults = new FaultInjector(live, random);
        long start = System.nanoTime();
        long length = Duration.ofMinutes(number("SOAK_MINUTES", 1)).toNanos();
        while (System.nanoTime() - start < length) {
            for (int number = 0; number < FAULTS_IN_A_ROW; number++) {
                faults.injectAny();
                Thread.sleep(1000 + random.nextInt(4000));
            }
            faults.converge();
            assertEquals(List.of(), live.violations());
        }
        System.out.printf(
                "seed %d: the group survived %s, with %d membership changes and %d writes%n",
                SEED, faults.injected(), transitions().size(), live.writer().acknowledged());
    }
}
