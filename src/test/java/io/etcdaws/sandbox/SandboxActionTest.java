package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.Fixtures.failure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.sandbox.SandboxAction.Verb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class SandboxActionTest {
    @ParameterizedTest
    @EnumSource(from = "KILL", to = "LOG")
    void parsesAndExplainsEachActionOnANode(Verb verb) {
        assertEquals(Optional.of(new SandboxAction(verb, "leader")), SandboxAction.parse("  " + verb + "   leader "));
        assertTrue(SandboxAction.help("").stream().anyMatch(line -> line.startsWith(verb + " NODE")));
    }

    @Test
    void readsTheOthers() {
        assertEquals(Optional.of(new SandboxAction(Verb.ADD, "")), SandboxAction.parse("add"));
        assertEquals(Optional.of(new SandboxAction(Verb.CAPACITY, "5")), SandboxAction.parse("capacity 5"));
        assertEquals(Optional.of(new SandboxAction(Verb.REFRESH, "")), SandboxAction.parse("REFRESH"));
        assertEquals(Optional.of(new SandboxAction(Verb.SAY, "now it goes")), SandboxAction.parse("say now it goes"));
        assertEquals(Optional.of(SandboxAction.QUIT), SandboxAction.parse("quit"));
        assertEquals(Optional.empty(), SandboxAction.parse("  # a remark"));
        assertEquals(Optional.empty(), SandboxAction.parse(""));
    }

    @Test
    void readsWaits() {
        assertEquals(new ScriptWait(OptionalInt.empty(), Duration.ofSeconds(5)), ScriptWait.parse("5s"));
        assertEquals(new ScriptWait(OptionalInt.of(0), Duration.ofMinutes(2)), ScriptWait.parse("converged"));
        assertEquals(new ScriptWait(OptionalInt.of(0), Duration.ofSeconds(60)), ScriptWait.parse("converged 60s"));
        assertEquals(new ScriptWait(OptionalInt.of(5), Duration.ofMinutes(3)), ScriptWait.parse("voters 5 3m"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            explode 2           | unknown command 'explode 2'. Type help for a list
            add 2               | add does not accept '2'
            kill                | kill requires a node, such as 2, leader or follower
            kill 1 2            | kill requires a node, such as 2, leader or follower
            capacity many       | 'many' is not a number from 0 to 9
            wait converged soon | a limit must be like 60s or 2m
            wait                | wait requires a time such as 5s, 'converged' or 'voters 3'; the last two accept a limit
            wait voters         | wait requires a time such as 5s, 'converged' or 'voters 3'; the last two accept a limit
            wait 5s 6s          | wait requires a time such as 5s, 'converged' or 'voters 3'; the last two accept a limit
            wait for it         | wait requires a time such as 5s, 'converged' or 'voters 3'; the last two accept a limit
            """)
    void explainsInvalidCommands(String line, String message) {
        assertEquals(message, failure(() -> SandboxAction.parse(line)));
        List<String> script = List.of("# a remark", "wait converged", line);
        assertEquals("line 3 of the script: " + message, failure(() -> SandboxAction.parseScript(script)));
    }

    @Test
    void acceptsStoriesInScripts() {
        List<SandboxAction> commands = new ArrayList<>(GuidedScript.POWER.commands());
        commands.add(new SandboxAction(Verb.SHOW, ""));
        assertEquals(commands, SandboxAction.parseScript(List.of("story power", "show")));
    }
}
