package io.etcdaws.startup.wiring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.platform.cli.Command;
import io.etcdaws.platform.cli.CommandUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A message must advise a {@code ShellCommand}. A command in a string is neither tested, nor alone on its line, nor in the JSON. */
@Tag("thorough")
class SpelledCommandsTest {
    private static final Path SOURCES = Path.of("src/main/java/io/etcdaws");

    /** The catalogs, and the sandbox, which types commands as an operator does. */
    private static final List<String> EXEMPT = List.of("model/advice/", "sandbox/");

    private static final List<CommandUsage> USAGES =
            CommandRegistry.ALL.all().stream().map(Command::usage).toList();

    /** The help explains commands. */
    private static final String HELP = USAGES.toString();

    private static final Pattern COMMENT_OR_TEXT = Pattern.compile(
            "//.*|/\\*(?s:.*?)\\*/|'(?:\\\\.|[^'\\\\])'|\"\"\"(?s:.*?)\"\"\"|\"(?:\\\\.|[^\"\\\\])*+\"(?:\\s*\\+\\s*\"(?:\\\\.|[^\"\\\\])*+\")*+");

    private static final String NAMES = USAGES.stream()
            .map(it -> it.name().split(" ", 2)[0])
            .filter(it -> !it.isEmpty())
            .distinct()
            .collect(Collectors.joining("|"));

    /** As the subject of a sentence, the name of a command advises nothing. */
    private static final String AS_SUBJECT = "(?:setup|restart-etcd)(?::|, which| (?:has|did|is|writes)\\b)";

    private static final Pattern COMMAND =
            Pattern.compile("(?<![\\w/-]|output of ')(?:etcd-aws (?!" + AS_SUBJECT + ")(?:" + NAMES
                    + "|help|--[a-z]+)\\b|(?:systemctl|timedatectl) [a-z-]+ [a-z]|journalctl -|etcdctl (?:member|alarm|compact|defrag|endpoint)"
                    + "|aws (?:autoscaling|ec2|s3|s3api|ssm|cloudformation) )");

    @Test
    void noStringSpellsOutACommand() throws IOException {
        List<String> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(SOURCES)) {
            for (Path file : files.filter(it -> it.toString().endsWith(".java")).toList()) {
                String name = SOURCES.relativize(file).toString();
                if (EXEMPT.stream().noneMatch(name::startsWith)) {
                    spelledIn(Files.readString(file)).forEach(text -> found.add(name + ": " + text));
                }
            }
        }

        assertEquals("", String.join("\n", found));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            fail("then run etcd-aws snapshot verify");       | 1
            fail("run etcd-aws" + " --once first");          | 1
            fail("start it (systemctl start etcd)");         | 1
            fail("see journalctl -u " + unit);               | 1
            fail("etcd-aws setup has not run here");         | 0
            run("systemctl", "start"); // "etcd-aws doctor"  | 0
            """)
    void findsCommandsButNotNamesOrComments(String source, int commands) {
        assertEquals(commands, spelledIn(source).size());
    }

    private static List<String> spelledIn(String source) {
        return COMMENT_OR_TEXT
                .matcher(source)
                .results()
                .map(MatchResult::group)
                .filter(it -> it.startsWith("\""))
                .map(it -> it.substring(1, it.length() - 1)
                        .replaceAll("\"\\s*\\+\\s*\"", "")
                        .replace("\\\"", "\""))
                // The help also contains each short command, so only its sentences count.
                .filter(it -> COMMAND.matcher(it).find() && !(it.length() > 30 && HELP.contains(it)))
                .toList();
    }
}
