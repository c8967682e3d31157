package io.etcdaws;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import io.etcdaws.management.Metrics;
import io.etcdaws.membership.Condition;
import io.etcdaws.membership.Rule;
import io.etcdaws.reconcile.ExitCode;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the documentation names what the program has. {@code scripts/lab/test_scripts.py} checks links and commands. */
class DocumentationTest {
    private static final Pattern METRIC = Pattern.compile("# TYPE etcd_aws_(\\w+) ");
    private static final Pattern RULE = Pattern.compile("(?m)^\\d+\\. <a name=\"([a-z-]+)\">");
    private static final Pattern VARIABLE = Pattern.compile("`(ETCD_AWS_\\w+)`");

    @Test
    void explainsEveryMetricConditionAndExitCode() throws IOException {
        String documentation = read("*.md");
        Stream<String> metrics = found(METRIC, new Metrics(InstantSource.system(), "1").text(true, true));
        Stream<String> conditions =
                Stream.of(Condition.Kind.values()).map(kind -> "`" + kind.name().toLowerCase(Locale.ROOT) + "`");
        Stream<String> exitCodes = Stream.of(ExitCode.values()).map(code -> "| " + code.code() + " |");

        assertEquals(
                List.of(),
                Stream.of(metrics, conditions, exitCodes)
                        .flatMap(texts -> texts)
                        .filter(text -> !documentation.contains(text))
                        .toList());
    }

    @Test
    void explainsTheRulesInTheirOrder() throws IOException {
        assertEquals(
                Stream.of(Rule.values()).map(Rule::toString).toList(),
                found(RULE, read("rules.md")).toList());
    }

    @Test
    void namesOnlyVariablesThatExist() throws IOException {
        Set<String> keys = ConfigFactory.parseFile(new File("application.conf")).entrySet().stream()
                .map(entry -> entry.getKey().toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"))
                .collect(Collectors.toSet());

        assertEquals(
                List.of(),
                found(VARIABLE, read("configuration.md"))
                        .filter(name -> !keys.contains(name))
                        .toList());
    }

    private static String read(String pages) throws IOException {
        StringBuilder text = new StringBuilder();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(Path.of("docs"), pages)) {
            for (Path file : files) {
                text.append(Files.readString(file));
            }
        }
        return text.toString();
    }

    private static Stream<String> found(Pattern pattern, String text) {
        return pattern.matcher(text).results().map((MatchResult match) -> match.group(1));
    }
}
