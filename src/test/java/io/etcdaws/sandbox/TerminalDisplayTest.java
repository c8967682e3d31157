package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.Fixtures.converged;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TerminalDisplayTest {
    private static final List<String> LONG =
            IntStream.range(0, 25).mapToObj(number -> "help " + number + ".").toList();

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    private TerminalDisplay.Size size = new TerminalDisplay.Size(20, 60);
    private final TerminalDisplay live = new TerminalDisplay(out, true, true, () -> Optional.of(size));

    @Test
    void detectsClosedOutput() {
        PrintStream closed = new PrintStream(OutputStream.nullOutputStream());
        closed.close();
        TerminalDisplay nowhere = new TerminalDisplay(closed, false, true, Optional::empty);
        nowhere.remark("unseen");
        assertTrue(nowhere.isGone());
        assertFalse(live.isGone());
    }

    @Test
    void drawsEachRowOnceAndALineToTypeIn() {
        String drawn = draw();
        assertEquals(18, drawn.split("\r\n", -1).length - 1);
        assertTrue(drawn.endsWith("\u001b[J> "), drawn);
        assertFalse(draw().contains("> "), "what was typed stays");
        live.typed("kill");
        assertTrue(draw().endsWith("> "), "there is room for the next one");
    }

    @Test
    void movesTheLineToTypeInWithTheSize() {
        draw();
        size = new TerminalDisplay.Size(12, 60);
        String drawn = draw();
        assertEquals(10, drawn.split("\r\n", -1).length - 1);
        assertTrue(drawn.endsWith("> "), drawn);
    }

    @Test
    void showsALongAnswerUntilItIsRead() {
        draw();
        live.typed("help");
        live.print(LONG);
        String first = draw();
        assertTrue(first.contains("help 0.") && first.contains("help 15.") && first.contains("(Enter: more"), first);
        assertFalse(first.contains("help 16.") || first.contains("InService"), first);
        live.typed("");
        String second = draw();
        assertTrue(
                second.contains("help 16.") && second.contains("help 24.") && second.contains("(Enter: back)"), second);
        live.typed("");
        assertTrue(draw().contains("InService"));
    }

    @Test
    void leavesALongAnswerForACommand() {
        draw();
        live.print(LONG);
        live.typed("kill 1");
        assertTrue(draw().contains("InService"));
    }

    @Test
    void putsALongAnswerIntoTheTimelineOfAScript() {
        TerminalDisplay watched = new TerminalDisplay(out, true, false, () -> Optional.of(size));
        watched.print(LONG);
        watched.draw(converged());
        String drawn = bytes.toString(StandardCharsets.UTF_8);
        assertTrue(drawn.contains("help 24.") && drawn.contains("InService") && !drawn.contains("(Enter"), drawn);
    }

    @Test
    void printsLinesIfNothingCanBeDrawn() {
        TerminalDisplay file = new TerminalDisplay(out, false, true, Optional::empty);
        file.print("node 1 is launched");
        file.remark("that is for scripts");
        file.print(List.of("help 0."));
        file.draw(converged());
        file.leave(converged());
        String printed = bytes.toString(StandardCharsets.UTF_8);
        assertTrue(
                printed.matches("\\d\\d:\\d\\d:\\d\\d  node 1 is launched\\Rthat is for scripts\\Rhelp 0\\.\\R"),
                printed);
        assertEquals("", file.restoration());
    }

    private String draw() {
        bytes.reset();
        live.draw(converged());
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
