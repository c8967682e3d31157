package io.etcdaws.platform.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Logs time, level and message. Debug messages and libraries also show their logger. */
final class TextLayout extends LayoutBase<ILoggingEvent> {
    private final DateTimeFormatter time;

    TextLayout(ZoneId zone) {
        time = DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT).withZone(zone);
    }

    @Override
    public String doLayout(ILoggingEvent event) {
        StringBuilder line = new StringBuilder()
                .append(time.format(Instant.ofEpochMilli(event.getTimeStamp())))
                .append(' ')
                .append(event.getLevel())
                .append(" ".repeat(Math.max(1, 6 - event.getLevel().toString().length())));
        if (namesLogger(event)) {
            line.append(event.getLoggerName()).append(": ");
        }
        appendVisibly(line, event.getFormattedMessage());
        line.append('\n');
        @Nullable IThrowableProxy thrown = event.getThrowableProxy();
        return thrown == null
                ? line.toString()
                : line.append(ThrowableProxyUtil.asString(thrown)).toString();
    }

    private static boolean namesLogger(ILoggingEvent event) {
        return !event.getLoggerName().startsWith(Logging.OWN)
                || !event.getLevel().isGreaterOrEqual(Level.INFO);
    }

    /** Escapes control characters in the answers of peers. */
    private static void appendVisibly(StringBuilder line, String message) {
        for (int i = 0; i < message.length(); i++) {
            char character = message.charAt(i);
            if (character == '\n') {
                line.append("\n    ");
            } else if (Character.isISOControl(character) && character != '\t') {
                line.append(String.format(Locale.ROOT, "\\u%04x", (int) character));
            } else {
                line.append(character);
            }
        }
    }
}
