package io.etcdaws.startup.wiring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.platform.cli.Command;
import io.etcdaws.platform.cli.CommandTree;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.Option;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CommandReferenceTest {
    private static final Path PAGE = Path.of("docs/reference/commands.md");
    private static final Path GENERATED = Path.of("target/commands.md");
    private static final Pattern OPTIONS_OF = Pattern.compile("takes the options of \\[(.+?)]");

    @Test
    void thePageMatchesTheHelp() throws IOException {
        Files.writeString(GENERATED, CommandReference.of(CommandRegistry.ALL));

        assertEquals(-1, Files.mismatch(PAGE, GENERATED), PAGE + " is out of date. Run: cp " + GENERATED + " " + PAGE);
    }

    @Test
    void eachCommandForOperatorsHasASectionThatNamesItsOptions() {
        String page = CommandReference.of(CommandRegistry.ALL);
        CommandTree typed = new CommandTree(
                CommandRegistry.ALL.root(),
                () -> CommandRegistry.ALL.topics().get().stream()
                        .filter(it -> !it.isInternal())
                        .toList());
        for (Command command : typed.all()) {
            String name = command.usage().name();
            String own = section(page, name.isEmpty() ? "Without a command" : name);
            Matcher link = OPTIONS_OF.matcher(own);
            String text = link.find() ? own + section(page, link.group(1)) : own;
            for (Option<?> option : CommandTree.optionsOf(command)) {
                boolean everywhere = option.equals(CommonOptions.HELP) || option.equals(CommonOptions.VERSION);
                Pattern named = Pattern.compile("`" + option.name() + "[` ]");
                assertTrue(everywhere || named.matcher(text).find(), name + " " + option.name());
            }
        }
    }

    private static String section(String page, String heading) {
        List<String> found = Stream.of(page.split("(?m)^##+ "))
                .filter(it -> it.startsWith(heading + "\n"))
                .toList();
        assertEquals(1, found.size(), heading);
        return found.getFirst();
    }
}
