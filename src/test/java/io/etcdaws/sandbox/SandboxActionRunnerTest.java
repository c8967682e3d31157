package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.Fixtures.failure;
import static io.etcdaws.sandbox.Fixtures.node;
import static io.etcdaws.sandbox.Fixtures.silent;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.sandbox.SandboxAction.Verb;
import io.etcdaws.sandbox.machine.SandboxMachine.EtcdState;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class SandboxActionRunnerTest {
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"RESUME", "HEAL"})
    void doesMostThingsToANodeThatRuns(Verb verb) {
        assertDoesNotThrow(() -> SandboxActionRunner.check(verb, node(1, true)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            KILL   | DOWN | cannot kill etcd of node 1: it is not running
            HANG   | DOWN | cannot hang etcd of node 1: it is not running
            RESUME | RUNS | cannot resume etcd of node 1: it is not frozen
            HEAL   | RUNS | cannot heal node 1: it is not isolated
            WIPE   |      | cannot wipe node 1: its instance is not running
            """)
    void refusesCommandsWithoutAnEffect(Verb verb, @Nullable EtcdState etcd, String message) {
        assertEquals(
                message,
                failure(() -> SandboxActionRunner.check(verb, silent(1, "InService", Optional.ofNullable(etcd)))));
    }

    @Test
    void resumesAnEtcdThatHangs() {
        assertDoesNotThrow(
                () -> SandboxActionRunner.check(Verb.RESUME, silent(1, "InService", Optional.of(EtcdState.HANGS))));
    }
}
