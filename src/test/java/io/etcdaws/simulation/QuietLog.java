package io.etcdaws.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** Switches the program's log off for a test class. It would write a hundred lines per schedule. */
public final class QuietLog implements BeforeAllCallback, AfterAllCallback {
    private final Logger program = (Logger) LoggerFactory.getLogger("io.etcdaws");
    private final @Nullable Level before = program.getLevel();

    @Override
    public void beforeAll(ExtensionContext context) {
        program.setLevel(Level.OFF);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        program.setLevel(before);
    }
}
