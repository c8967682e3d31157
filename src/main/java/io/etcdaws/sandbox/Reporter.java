package io.etcdaws.sandbox;

import io.etcdaws.view.Event.Topic;
import io.etcdaws.view.Journal;
import java.time.Instant;
import java.util.List;

/** Sends the same messages to the terminal and the web page. Thread-safe. */
record Reporter(Terminal terminal, Journal journal) {
    void tell(Instant at, News news) {
        terminal.tell(at, news.text());
        journal.add(at, news.topic(), news.text(), news.rule(), news.evidence());
    }

    void tell(Instant at, Topic topic, String text) {
        tell(at, News.of(topic, text));
    }

    /** Repeats a command that is carried out. */
    void echo(Instant at, String command) {
        terminal.tell(at, "> " + command);
        journal.add(at, Topic.COMMAND, command);
    }

    void explain(Instant at, String text) {
        terminal.tell(at, "== " + text);
        journal.add(at, Topic.STORY, text);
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
