package io.etcdaws.sandbox;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.view.Journal;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeyboardTest {
    private final Terminal terminal =
            new Terminal(new PrintStream(OutputStream.nullOutputStream()), true, true, Optional::empty);

    private final Keyboard keyboard = new Keyboard(new Reporter(terminal, new Journal()));

    @Test
    void readsCommandsAndQuitsAtTheEndOfInput() {
        InputStream input = new ByteArrayInputStream("explode\nadd\n".getBytes(StandardCharsets.UTF_8));
        keyboard.listen(input);
        await().until(this::next, Optional.of(new Command.Add())::equals);
        await().until(this::next, Optional.of(new Command.Quit())::equals);
    }

    @Test
    void goesThroughAStoryUntilACommandOfItFails() {
        keyboard.type("story replace");
        await().until(
                        this::next,
                        command -> command.filter(Command.Say.class::isInstance).isPresent());
        assertEquals(Optional.of(new Command.OnNode(Command.Deed.TERMINATE, "leader")), next());
        keyboard.failed("no node leads");
        assertEquals(Optional.empty(), next());
        assertFalse(keyboard.isScript());
    }

    private Optional<Command> next() {
        return keyboard.next(Sights.converged(), Instant.EPOCH);
    }
}
