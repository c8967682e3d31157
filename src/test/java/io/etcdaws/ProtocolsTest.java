package io.etcdaws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that each actor handles every message of its protocol. The compiler cannot check a table of handlers. */
class ProtocolsTest {
    private static final Pattern HANDLER = Pattern.compile("\\.onMessage(?:Equals)?\\(\\s*(\\w+)\\.class,");

    private static final Pattern ACTOR = Pattern.compile("sealed interface Command\\b");
    private static final Path SOURCES = Path.of("src/main/java");

    @Test
    void everyPermittedMessageHasAHandler() throws IOException, ClassNotFoundException {
        List<Path> actors = actors();
        assertTrue(actors.size() >= 18, () -> "only " + actors);
        for (Path file : actors) {
            String source = Files.readString(file);
            Class<?> actor = Class.forName(
                    SOURCES.relativize(file).toString().replace(".java", "").replace('/', '.'));
            Stream<String> handled = HANDLER.matcher(source).results().map(handler -> handler.group(1));
            assertEquals(permitted(actor), handled.collect(Collectors.toSet()), actor.getSimpleName());
        }
    }

    private static List<Path> actors() throws IOException {
        List<Path> actors = new ArrayList<>();
        try (Stream<Path> files = Files.walk(SOURCES)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (ACTOR.matcher(Files.readString(file)).find()) {
                    actors.add(file);
                }
            }
        }
        return actors;
    }

    private static Set<String> permitted(Class<?> actor) {
        Class<?> protocol = Arrays.stream(actor.getDeclaredClasses())
                .filter(nested -> nested.getSimpleName().equals("Command"))
                .findFirst()
                .orElseThrow();
        return messagesOf(protocol);
    }

    private static Set<String> messagesOf(Class<?> protocol) {
        assertTrue(protocol.isSealed(), "a protocol is sealed");
        Set<String> messages = new TreeSet<>();
        for (Class<?> message : protocol.getPermittedSubclasses()) {
            assertTrue(!message.isSealed(), "a protocol is flat");
            messages.add(message.getSimpleName());
        }
        return messages;
    }
}
