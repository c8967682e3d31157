package io.etcdaws.health.page;

import io.etcdaws.health.page.TimelineEvent.Topic;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The latest events. Thread-safe. */
public final class RecentEvents {
    private static final int MOST = 1000;

    private final Deque<TimelineEvent> events = new ArrayDeque<>();
    private long last;

    public void add(Instant at, Topic topic, String text, String... evidence) {
        add(at, topic, text, "", List.of(evidence));
    }

    public synchronized void add(Instant at, Topic topic, String text, String rule, List<String> evidence) {
        events.addLast(new TimelineEvent(++last, at.toEpochMilli(), topic, text, rule, List.copyOf(evidence)));
        if (events.size() > MOST) {
            events.removeFirst();
        }
    }

    /** The events after the one with this id, the oldest first. */
    public synchronized List<TimelineEvent> after(long id) {
        return events.stream().filter(event -> event.id() > id).toList();
    }
}
