package io.etcdaws.sandbox;

import io.etcdaws.health.page.RecentEvents;
import io.etcdaws.health.page.TimelineEvent.Topic;
import io.etcdaws.sandbox.machine.NodeNews;
import java.time.Instant;
import java.util.List;

/**
 * Sends the same messages to the terminal and the web page. Thread-safe.
 *
 * @param brief whether the terminal gets the {@link BriefTimeline} instead of the events of the group and its nodes
 */
record SandboxReporter(TerminalDisplay terminal, RecentEvents events, boolean brief) {
    void report(Topic topic, String text) {
        report(topic, text, "", List.of());
    }

    void report(Topic topic, String text, String rule, List<String> evidence) {
        if (!brief || topic == Topic.ANSWER || topic == Topic.ALERT) {
            terminal.print(text);
        }
        events.add(Instant.now(), topic, text, rule, evidence);
    }

    /** Repeats a command that is carried out. */
    void echo(String command) {
        terminal.print("> " + command);
        events.add(Instant.now(), Topic.COMMAND, command);
    }

    void explain(String text) {
        if (brief) {
            terminal.print(List.of("", "== " + text));
        } else {
            terminal.print("== " + text);
        }
        events.add(Instant.now(), Topic.STORY, text);
    }

    /** Shows the answer to a command. */
    void print(String title, List<String> lines) {
        terminal.print(lines);
        events.add(Instant.now(), Topic.ANSWER, title, "", lines);
    }

    /** Shows a line that a command has printed. The page has its own times. */
    void showOutput(String line) {
        terminal.print("  " + line);
        events.add(Instant.now(), Topic.ANSWER, NodeNews.messageOf(line));
    }

    /** Says why a command was not carried out. */
    void refuse(String why) {
        terminal.remark(why);
        events.add(Instant.now(), Topic.ANSWER, why);
    }
}
