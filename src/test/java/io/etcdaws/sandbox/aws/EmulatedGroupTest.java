package io.etcdaws.sandbox.aws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class EmulatedGroupTest {
    private Instant now = Instant.EPOCH;
    private final ControlledGroup emulatedGroup = new ControlledGroup("group", "127.77.0", 3, () -> now);

    @Test
    void launchesWhatIsMissingAndHoldsItInItsHook() {
        assertEquals(List.of("1 Pending pending", "2 Pending pending", "3 Pending pending"), after(0));
        assertEquals(List.of("1 Pending:Wait running", "2 Pending:Wait running", "3 Pending:Wait running"), after(2));
        emulatedGroup.complete(EmulatedGroup.LAUNCH_HOOK, "i-00000002", true);
        assertEquals(List.of("1 Pending:Wait running", "2 InService running", "3 Pending:Wait running"), after(2));
    }

    @Test
    void spreadsInstancesOverZonesAndGivesEachAnAddressOfItsOwn() {
        inService();
        assertEquals(
                List.of("127.77.0.1 us-east-1a", "127.77.0.2 us-east-1b", "127.77.0.3 us-east-1c"),
                emulatedGroup.instances().stream()
                        .map(it -> it.address() + " " + it.zone())
                        .toList());
    }

    @Test
    void replacesAnInstanceThatItRetiresAtOnceAndEndsItAfterItsHook() {
        inService();
        emulatedGroup.retire("i-00000002");
        assertEquals(
                List.of(
                        "1 InService running",
                        "2 Terminating:Wait running",
                        "3 InService running",
                        "4 Pending pending"),
                after(0));
        emulatedGroup.complete(EmulatedGroup.TERMINATE_HOOK, "i-00000002", true);
        assertEquals("2 Terminating:Proceed shutting-down", after(1).get(1));
        assertEquals("2  terminated", after(2).get(1));
    }

    @Test
    void listsALostInstanceUntilItNotices() {
        inService();
        emulatedGroup.lose("i-00000003");
        assertEquals("3 InService terminated", after(1).get(2));
        assertEquals("3  terminated", after(2).get(2));
    }

    @Test
    void waitsForImpairedInstancesAndReplacesTheNextOnlyWhenTheLastReplacementIsInService() {
        inService();
        emulatedGroup.setTerminateTimeout(Duration.ofMinutes(5));
        emulatedGroup.impair("i-00000001", Duration.ofMinutes(3));
        emulatedGroup.impair("i-00000002", Duration.ofMinutes(3));
        assertEquals(List.of("1 InService running", "2 InService running", "3 InService running"), after(179));
        assertEquals(List.of("1 Terminating:Wait running", "2 InService running"), after(1).subList(0, 2));
        assertEquals("1 Terminating:Wait running", after(299).getFirst());
        after(1);
        assertEquals(
                List.of("1  terminated", "2 InService running", "3 InService running", "4 Pending:Wait running"),
                after(60));
        completeAll();
        assertEquals("2 Terminating:Wait running", after(0).get(1));
    }

    @Test
    void replacesStoppedInstancesAtOnceAndReportsOnlyTheTimeOfTheLatestChange() {
        inService();
        Instant stop = now;
        emulatedGroup.stop("i-00000001");
        emulatedGroup.stop("i-00000002");
        assertEquals(List.of("1 Terminating:Wait stopped", "2 Terminating:Wait stopped"), after(1).subList(0, 2));
        assertEquals(stop, emulatedGroup.instances().getFirst().endedAt().orElseThrow());
        assertEquals("1 Terminating:Proceed shutting-down", after(600).getFirst());
        assertEquals(now, emulatedGroup.instances().getFirst().endedAt().orElseThrow());
    }

    @Test
    void scalesInByTheOldest() {
        inService();
        emulatedGroup.setDesired(2);
        assertEquals(List.of("1 Terminating:Wait running", "2 InService running", "3 InService running"), after(0));
        assertThrows(AwsErrorException.class, () -> emulatedGroup.setDesired(10));
    }

    @Test
    void refreshesOneInstanceAfterTheOther() {
        inService();
        emulatedGroup.refresh();
        for (int round = 0; round < 20; round++) {
            long leaving = emulatedGroup.instances().stream()
                    .filter(it -> it.lifecycle().startsWith("Terminating"))
                    .count();
            assertEquals(true, leaving <= 1, "one at a time");
            completeAll();
            after(2);
        }
        assertEquals(false, emulatedGroup.refreshing());
        assertEquals(
                List.of("4 InService running", "5 InService running", "6 InService running"), after(0).subList(3, 6));
    }

    @Test
    void endsAnInstanceWhoseHookIsForgottenAndHoldsOneWithAHeartbeat() {
        after(0);
        after(2);
        now = now.plus(EmulatedGroup.HOOK_TIMEOUT).minusSeconds(1);
        emulatedGroup.heartbeat(EmulatedGroup.LAUNCH_HOOK, "i-00000001");
        assertEquals(List.of("1 Pending:Wait running", "2 Terminating:Proceed shutting-down"), after(1).subList(0, 2));
    }

    @Test
    void refusesActionsThatNoHookWaitsFor() {
        inService();
        AwsErrorException awsErrorException = assertThrows(
                AwsErrorException.class,
                () -> emulatedGroup.complete(EmulatedGroup.TERMINATE_HOOK, "i-00000001", true));
        assertTrue(awsErrorException.toXml().startsWith("<Code>ValidationError</Code>"));
        assertEquals("No active Lifecycle Action found with instance ID i-00000001", awsErrorException.getMessage());
    }

    private void inService() {
        after(0);
        after(2);
        completeAll();
    }

    private void completeAll() {
        emulatedGroup.instances().forEach(instance -> {
            if (instance.lifecycle().endsWith(":Wait")) {
                boolean launch = instance.lifecycle().startsWith("Pending");
                emulatedGroup.complete(
                        launch ? EmulatedGroup.LAUNCH_HOOK : EmulatedGroup.TERMINATE_HOOK, instance.id(), true);
            }
        });
    }

    private List<String> after(int seconds) {
        now = now.plus(Duration.ofSeconds(seconds));
        emulatedGroup.advance();
        return emulatedGroup.instances().stream()
                .map(instance -> instance.number() + " " + instance.lifecycle() + " " + instance.state())
                .toList();
    }
}
