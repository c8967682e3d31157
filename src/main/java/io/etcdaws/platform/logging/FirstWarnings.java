package io.etcdaws.platform.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.HashSet;
import java.util.Set;

/** Drops a warning that was logged before. */
final class FirstWarnings extends Filter<ILoggingEvent> {
    /** Bounds the memory of a command that runs for long. */
    private static final int REMEMBERED = 1_000;

    private final Set<String> logged = new HashSet<>();

    @Override
    public synchronized FilterReply decide(ILoggingEvent event) {
        if (logged.size() == REMEMBERED) {
            logged.clear();
        }
        boolean repeated = event.getLevel().equals(Level.WARN) && !logged.add(event.getFormattedMessage());
        return repeated ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
}
