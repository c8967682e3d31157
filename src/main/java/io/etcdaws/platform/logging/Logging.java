package io.etcdaws.platform.logging;

import static org.slf4j.event.Level.INFO;
import static org.slf4j.event.Level.WARN;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.etcdaws.platform.config.Settings.LogFormat;
import io.etcdaws.platform.config.Settings.LogPart;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * Configures the log on standard error, in code, which is faster than XML. {@code logback-test.xml} and {@code
 * -Dlogback.configurationFile} override it.
 */
@ConfiguratorRank(ConfiguratorRank.CUSTOM_HIGH_PRIORITY)
public final class Logging extends ContextAwareBase implements Configurator {
    static final LogPart UNTIL_SETTINGS_ARE_READ = new LogPart(INFO, LogFormat.TEXT);

    static final String OWN = "io.etcdaws";

    /** These loggers of the AWS SDK log secrets below INFO. */
    private static final List<String> WITH_SECRETS = List.of(
            "software.amazon.awssdk.auth", "software.amazon.awssdk.http.auth", "software.amazon.awssdk.request");

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (isConfiguredElsewhere()) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        configure(context, UNTIL_SETTINGS_ARE_READ);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    public static void apply(LogPart settings) {
        if (!isConfiguredElsewhere() && LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            configure(context, settings);
        }
    }

    /** A command observes again and again, and would repeat the same warnings. */
    public static void applyForCommand(LogPart settings) {
        apply(quiet(settings));
        if (!isConfiguredElsewhere() && LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME)
                    .iteratorForAppenders()
                    .forEachRemaining(appender -> appender.addFilter(new FirstWarnings()));
        }
    }

    /** For commands that write results to standard output: logs only warnings, unless a lower level than INFO is set. */
    static LogPart quiet(LogPart settings) {
        return settings.level() == INFO ? new LogPart(WARN, settings.format()) : settings;
    }

    /** Whether another Logback configuration exists. */
    private static boolean isConfiguredElsewhere() {
        return System.getProperty("logback.configurationFile") != null
                || Logging.class.getClassLoader().getResource("logback-test.xml") != null;
    }

    static void configure(LoggerContext context, LogPart settings) {
        context.reset();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setLayout(
                settings.format() == LogFormat.JSON ? new JsonLayout() : new TextLayout(ZoneId.systemDefault()));
        encoder.setCharset(StandardCharsets.UTF_8);
        encoder.setContext(context);
        encoder.start();
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setTarget("System.err");
        appender.setEncoder(encoder);
        appender.setContext(context);
        appender.start();
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.addAppender(appender);
        root.setLevel(levelOfLibraries(settings));
        WITH_SECRETS.forEach(name -> context.getLogger(name).setLevel(atLeastInfo(root.getLevel())));
        context.getLogger(OWN).setLevel(Level.toLevel(settings.level().name()));
    }

    private static Level atLeastInfo(Level level) {
        return level.isGreaterOrEqual(Level.INFO) ? level : Level.INFO;
    }

    private static Level levelOfLibraries(LogPart settings) {
        return switch (settings.level()) {
            case ERROR -> Level.ERROR;
            case WARN, INFO -> Level.WARN;
            case DEBUG -> Level.INFO;
            case TRACE -> Level.DEBUG;
        };
    }
}
