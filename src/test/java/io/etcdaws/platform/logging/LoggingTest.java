package io.etcdaws.platform.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.platform.config.Settings.LogFormat;
import io.etcdaws.platform.config.Settings.LogPart;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LoggingTest {
    private static final Instant TIME = Instant.parse("2026-01-02T03:04:05.678Z");

    private final LoggerContext context = new LoggerContext();

    @Test
    void isFoundByLogback() {
        assertTrue(StreamSupport.stream(ServiceLoader.load(Configurator.class).spliterator(), false)
                .anyMatch(Logging.class::isInstance));
    }

    @ParameterizedTest
    @CsvSource({"ERROR, ERROR, ERROR", "WARN, WARN, WARN", "INFO, WARN, WARN", "DEBUG, INFO, INFO", "TRACE, DEBUG, INFO"
    })
    void logsLessForLibrariesAndNeverTheSecretsOfTheSdk(org.slf4j.event.Level own, String libraries, String secrets) {
        Logging.configure(context, new LogPart(own, LogFormat.TEXT));

        assertEquals(own.name(), levelOf("io.etcdaws.startup.Main"));
        assertEquals(libraries, levelOf("org.apache.pekko.actor"));
        for (String logger : List.of("auth.signer.Aws4Signer", "http.auth.aws.internal.signer.X", "request")) {
            assertEquals(secrets, levelOf("software.amazon.awssdk." + logger));
        }
    }

    @Test
    void replacesThePreviousConfiguration() {
        Logging.configure(context, Logging.UNTIL_SETTINGS_ARE_READ);
        Logging.configure(context, new LogPart(org.slf4j.event.Level.ERROR, LogFormat.JSON));

        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        Iterator<Appender<ILoggingEvent>> appenders = root.iteratorForAppenders();
        appenders.next();
        assertFalse(appenders.hasNext());
        assertEquals(Level.ERROR, root.getLevel());
    }

    @ParameterizedTest
    @CsvSource({
        "io.etcdaws.startup.Main, INFO, INFO  done",
        "io.etcdaws.startup.Main, ERROR, ERROR done",
        "io.etcdaws.startup.Main, DEBUG, DEBUG io.etcdaws.startup.Main: done",
        "software.amazon, WARN, WARN  software.amazon: done",
    })
    void isALineForPeopleThatNamesTheLoggerOfDetailsAndOfLibraries(String logger, String level, String line) {
        assertEquals("03:04:05.678 " + line + "\n", text(event(logger, Level.toLevel(level), "done", null)));
    }

    @Test
    void escapesLineBreaksAndControlCharacters() {
        assertEquals(
                "03:04:05.678 INFO  peer said: a\n    12:00:00.000 INFO fine \\u001b[31m\\u000d\n",
                text(event("io.etcdaws.x", Level.INFO, "peer said: a\n12:00:00.000 INFO fine \u001b[31m\r", null)));
    }

    @Test
    void addsStackTraces() {
        String text = text(event("io.etcdaws.x", Level.ERROR, "failed", new IllegalStateException("why")));

        assertTrue(text.startsWith("03:04:05.678 ERROR failed\njava.lang.IllegalStateException: why\n\tat "), text);
    }

    @Test
    void isAJsonObjectForMachines() {
        LoggingEvent event =
                event("io.etcdaws.x", Level.WARN, "a \"quoted\"\nmessage", new IllegalStateException("why"));
        event.setMDCPropertyMap(Map.of("sourceActorSystem", "etcd-aws"));

        String line = new JsonLayout().doLayout(event);
        JsonObject json = JsonParser.parseString(line).getAsJsonObject();

        assertEquals(1, line.lines().count());
        assertEquals("2026-01-02T03:04:05.678Z", json.get("time").getAsString());
        assertEquals("WARN", json.get("level").getAsString());
        assertEquals("io.etcdaws.x", json.get("logger").getAsString());
        assertEquals("a \"quoted\"\nmessage", json.get("message").getAsString());
        assertEquals(JsonParser.parseString("{sourceActorSystem: etcd-aws}"), json.get("fields"));
        assertTrue(json.get("exception").getAsString().startsWith("java.lang.IllegalStateException: why"));
    }

    private static String text(LoggingEvent event) {
        return new TextLayout(ZoneOffset.UTC).doLayout(event);
    }

    private String levelOf(String logger) {
        return context.getLogger(logger).getEffectiveLevel().toString();
    }

    private LoggingEvent event(String logger, Level level, String message, @Nullable Throwable thrown) {
        LoggingEvent event = new LoggingEvent("", context.getLogger(logger), level, message, thrown, null);
        event.setInstant(TIME);
        return event;
    }
}
