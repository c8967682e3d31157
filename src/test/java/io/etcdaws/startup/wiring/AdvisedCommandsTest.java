package io.etcdaws.startup.wiring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.node.rules.setup.SetupOptionsValidator;
import io.etcdaws.node.setup.SetupOptionsReader;
import io.etcdaws.platform.cli.CommandGroup;
import io.etcdaws.platform.cli.CommandLineParser;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.ParsedCommandLine;
import io.etcdaws.platform.cli.UsageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Gives every command that a message can advise to the real parser, and to the checks of its options. */
@Tag("thorough")
class AdvisedCommandsTest {
    private static final List<ShellCommand> ALL = AdvisedCommands.all();

    @Test
    void theProgramAcceptsEachOfItsCommandsAlsoWithAConfigurationFile() {
        List<ShellCommand> own = ALL.stream()
                .filter(it -> it.words().getFirst().equals(EtcdAwsCommand.PROGRAM))
                .flatMap(it -> Stream.of(it, EtcdAwsCommand.withConfiguration(it, "/etc/my file.conf")))
                .distinct()
                .toList();
        List<String> refused = new ArrayList<>();
        for (ShellCommand command : own) {
            try {
                check(command.words().subList(1, command.words().size()));
            } catch (UsageException e) {
                refused.add(command.line() + " => " + e.getMessage());
            }
        }

        assertEquals(List.of(), refused);
        assertTrue(own.contains(EtcdAwsCommand.RESTORE_LATEST) && own.size() > 50, own::toString);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "doctr",
                "snapshot",
                "doctor --replace",
                "status --once",
                "snapshot list --as-of never",
                "iam-policy snapshots",
                "setup --again --etcd latest"
            })
    void aWrongCommandWouldBeFound(String line) {
        assertThrows(UsageException.class, () -> check(List.of(line.split(" "))));
    }

    @Test
    void aShellReadsTheSameWordsFromEachLine() throws IOException {
        List<ShellCommand> simple =
                ALL.stream().filter(it -> !it.words().getFirst().equals("sh")).toList();
        Process shell = new ProcessBuilder("sh").start();
        Thread writer = new Thread(() -> {
            try (var script = shell.outputWriter(StandardCharsets.UTF_8)) {
                for (ShellCommand command : simple) {
                    script.write("printf '[%s]' " + command.line() + "; echo\n");
                }
            } catch (IOException _) {
                shell.destroy();
            }
        });
        writer.start();

        assertEquals(
                simple.stream()
                        .map(it -> it.words().stream().collect(Collectors.joining("][", "[", "]")))
                        .toList(),
                shell.inputReader(StandardCharsets.UTF_8).lines().toList());
    }

    private static void check(List<String> printed) throws UsageException {
        // The text before the command tells the operator to replace this word.
        List<String> words =
                printed.stream().map(it -> it.equals("OLD") ? "3.5.23" : it).toList();
        ParsedCommandLine parsedCommandLine =
                new CommandLineParser(CommandRegistry.ALL, words.toArray(String[]::new)).parse();
        if (parsedCommandLine.has(CommonOptions.HELP)) {
            return;
        }
        parsedCommandLine.command().check(parsedCommandLine);
        Optional<String> mistake = parsedCommandLine.warnings().stream().findFirst();
        if (parsedCommandLine.command() instanceof CommandGroup) {
            mistake = Optional.of("it names no command");
        } else if (words.getFirst().equals("setup")) {
            // With --again, setup adds the stored options before it checks them.
            mistake = SetupOptionsValidator.first(SetupOptionsReader.of(words.stream()
                    .skip(1)
                    .filter(it -> !it.equals(SetupOptionsReader.AGAIN))
                    .toList()));
        }
        if (mistake.isPresent()) {
            throw new UsageException(mistake.get());
        }
    }
}
