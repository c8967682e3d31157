package io.etcdaws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.typesafe.config.ConfigFactory;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsReferenceTest {
    private static final Path PAGE = Path.of("docs/reference/settings.md");
    private static final Path GENERATED = Path.of("target/settings.md");

    @Test
    void thePageMatchesItsSources() throws IOException {
        Files.writeString(GENERATED, SettingsReference.page());

        assertEquals(-1, Files.mismatch(PAGE, GENERATED), PAGE + " is out of date. Run: cp " + GENERATED + " " + PAGE);
    }

    @Test
    void eachKeyHasARow() throws IOException {
        assertNamed(ConfigFactory.parseFile(new File("application.conf")).getConfig("etcd-aws").entrySet().stream()
                .map(it -> it.getKey().replace("\"", ""))
                .toList());
    }

    /** Finds the names in another way than the page does. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            cloudformation/etcd-peers.yaml;           (\\w+):\\n +Type:
            cloudformation/quickstart.yaml;           (\\w+):\\n +Type:
            cloudformation/etcd-proxy.yaml;           (\\w+):\\n +Type:
            cloudformation/network.yaml;              (\\w+):\\n +Type:
            cloudformation/backup-copy.yaml;          (\\w+):\\n +Type:
            terraform/modules/members/variables.tf;   variable "(\\w+)"
            terraform/variables.tf;                   variable "(\\w+)"
            """)
    void eachInputIsNamed(String file, String declaration) throws IOException {
        String inputs = Files.readString(Path.of(file)).split("\nResources:\n", 2)[0];

        assertNamed(Pattern.compile(declaration)
                .matcher(inputs)
                .results()
                .map(it -> it.group(1))
                .toList());
    }

    private static void assertNamed(List<String> names) throws IOException {
        String page = SettingsReference.page();

        assertFalse(names.isEmpty());
        assertEquals(
                List.of(),
                names.stream().filter(it -> !page.contains("`" + it + "`")).toList());
    }
}
