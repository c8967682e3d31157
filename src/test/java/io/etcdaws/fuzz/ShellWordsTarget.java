package io.etcdaws.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.platform.os.ShellWordSplitter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/** Any text is one word after quoting, and splitting refuses only an open quote. */
final class ShellWordsTarget implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
        return FuzzTarget.texts("systemctl restart 'etcd prod $(id)' \"a \\\" b\" c\\ d ''");
    }

    @Override
    public void check(byte[] input) {
        String text = new String(input, StandardCharsets.UTF_8);
        assertEquals(List.of(text), ShellWordSplitter.split(ShellCommand.quote(text)));
        List<String> words;
        try {
            words = ShellWordSplitter.split(text);
        } catch (IllegalArgumentException e) {
            assertEquals("a quote is not closed, or there is a backslash at the end", e.getMessage());
            return;
        }
        assertEquals(
                words,
                ShellWordSplitter.split(words.stream().map(ShellCommand::quote).collect(Collectors.joining(" "))));
    }
}
