package io.etcdaws.it;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.Processes.Running;
import io.etcdaws.it.Tools.Etcd;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Types the commands of docs/start/first-hour.md into the sandbox, and waits for the answers that the page shows. They are in its blocks of
 * the kind {@code text}. An answer may have other numbers, and any text in place of "…".
 */
@Tag("first-hour")
class FirstHourIT {
    private static final Pattern BLOCK = Pattern.compile("(?s)```text\n(.*?)```");
    private static final String REVISION = "--revision \\d+";
    private static final String TIME = "^[0-9:]{8} +";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    /** How much of the output was read. */
    private int position;

    private String advisedRevision = "";

    @Test
    void eachCommandGivesTheAnswerOnThePage() throws IOException {
        List<String> lines = BLOCK.matcher(Files.readString(Path.of("docs/start/first-hour.md")))
                .results()
                .flatMap(block -> block.group(1).lines())
                .toList();
        assertTrue(lines.containsAll(List.of("> etcd-aws status", "> quit")), lines::toString);
        Running sandbox = start();
        try {
            for (String line : lines) {
                if (line.startsWith("> ")) {
                    run(line.substring(2).replaceFirst(REVISION, advisedRevision));
                } else {
                    read(line);
                }
            }
            sandbox.await(LabNode.LIMIT).succeeded();
        } finally {
            sandbox.process().destroy();
        }
    }

    private Running start() {
        Processes.run("mkfifo " + directory.resolve("keyboard"));
        List<String> command = new ArrayList<>(List.of("sh", "-c", "exec \"$@\" <>keyboard", "sh"));
        command.addAll(Tools.runJar());
        command.addAll(List.of("sandbox", "--etcd", Etcd.CURRENT.binary("etcd")));
        return Processes.start(directory, "sandbox", Map.of("JVM_OPTIONS", "-Xmx256m"), command);
    }

    private void run(String command) throws IOException {
        if (command.equals("quit")) {
            type(command);
        } else if (command.equals("etcd-aws status")) {
            await("the first restore drill").pollInterval(Duration.ofSeconds(5)).untilAsserted(() -> {
                // The exit code also depends on the disk of this machine.
                exitCodeOf(command);
                assertTrue(unread().matches("(?s).*: 3 of 3 voters, one can fail.*last drill: \\d.*"), unread());
            });
        } else if (command.startsWith("etcd-aws ")) {
            assertEquals("0", exitCodeOf(command), command + unread());
        } else {
            begin(command);
        }
    }

    private String exitCodeOf(String command) {
        begin(command);
        return awaitOutput("\\(exit code (\\d+)\\)").group(1);
    }

    /** During an election, the sandbox does not begin a command that needs the leader. */
    private void begin(String command) {
        await("a leader").until(() -> {
            type(command);
            MatchResult answer = awaitOutput(TIME + "(> ).*|^no etcd leads a cluster now");
            position += answer.end();
            return answer.group(1) != null;
        });
    }

    private void read(String line) {
        String pattern = Pattern.quote(line)
                .replaceAll("\\d+", Matcher.quoteReplacement("\\E\\d+\\Q"))
                .replaceAll(" +", Matcher.quoteReplacement("\\E +\\Q"))
                .replace("…", "\\E.*\\Q");
        MatchResult answer = awaitOutput(TIME + pattern + "$");
        position += answer.end();
        Pattern.compile(REVISION).matcher(answer.group()).results().forEach(it -> advisedRevision = it.group());
    }

    private MatchResult awaitOutput(String regex) {
        Matcher matcher = Pattern.compile(regex, Pattern.MULTILINE).matcher("");
        await().untilAsserted(() -> assertTrue(matcher.reset(unread()).find(), regex + " is not in:" + unread()));
        return matcher.toMatchResult();
    }

    private String unread() throws IOException {
        return Files.readString(directory.resolve("sandbox.stdout")).substring(position);
    }

    /** Opens the pipe for reading, too. Otherwise this would block if the sandbox has ended. */
    private void type(String command) throws IOException {
        try (RandomAccessFile keyboard =
                new RandomAccessFile(directory.resolve("keyboard").toFile(), "rw")) {
            keyboard.write((command + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }
}
