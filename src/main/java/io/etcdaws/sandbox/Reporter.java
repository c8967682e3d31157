package io.etcdaws.sandbox;

import io.etcdaws.view.Event.Topic;
import io.etcdaws.view.Journal;
import java.time.Instant;
import java.util.List;

/** Sends the same messages to the terminal and the web page. Thread-safe. */
record Reporter(Terminal terminal, Journal journal) {
    void tell(Topic topic, String text) {
        tell(topic, text, "", List.of());
    }

    void tell(Topic topic, String text, String rule, List<String> evidence) {
        terminal.tell(text);
        journal.add(Instant.now(), topic, text, rule, evidence);
    }

    /** Repeats a command that is carried out. */
    void echo(String command) {
        terminal.tell("> " + command);
        journal.add(Instant.now(), Topic.COMMAND, command);
    }

    void explain(String text) {
        terminal.tell("== " + text);
        journal.add(Instant.now(), Topic.STORY, text);
    }

    /** Shows the answer to a command. */
    void print(String title, List<String> lines) {
        terminal.print(lines);
        journal.add(Instant.now(), Topic.ANSWER, title, "", lines);
    }

    /** Says why a command was not carried out. */
    void refuse(String why) {
        terminal.remark(why);
        journal.add(Instant.now(), Topic.ANSWER, why);
    }
}
