package io.etcdaws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.backup.rules.SnapshotPosition;
import io.etcdaws.health.rules.ClusterVerdict;
import io.etcdaws.health.server.PrometheusMetrics;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.etcd.credentials.Credentials.Expiry;
import io.etcdaws.platform.jobs.OpenConditions;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the documentation names what the program has. {@code scripts/lab/test_scripts.py} checks links and commands. */
class DocumentationTest {
    private static final Pattern METRIC = Pattern.compile("# TYPE etcd_aws_(\\w+) ");
    private static final Pattern RULE = Pattern.compile("(?m)^- <a name=\"([a-z-]+)\">");
    private static final Pattern VARIABLE = Pattern.compile("`(ETCD_AWS_\\w+)`");
    private static final Pattern VERDICT = Pattern.compile("Level\\.[A-Z]+,\\s+\"([^\"]+)\"");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
    private static final Pattern REFERENCE =
            Pattern.compile("(?:[\"']([A-Za-z][^\"']*)[\"'] in )?(?:/opt/etcd-aws/)?docs/([\\w/-]+\\.md(?:#[\\w-]+)?)");
    private static final Pattern JAVA_REFERENCE =
            Pattern.compile("ManualPage\\.([A-Z_]+)\\s*\\.(?:whole\\(|section\\(\\s*\"([^\"]+)\")");
    private static final Pattern SOURCE_NAME = Pattern.compile("[\\w-]+(\\.(java|conf|yaml|tf|sh|service))?");
    private static final Path MANUAL = Path.of("docs");

    @Test
    void explainsEveryMetric() throws IOException {
        // A metric without a value is not shown.
        PrometheusMetrics metrics = new PrometheusMetrics(new HandClock(), "1", new OpenConditions());
        Optional<SnapshotId> newest = Optional.of(new SnapshotId(Samples.CLUSTER, Samples.T0));
        metrics.agreement(new OwnDataAgreement(
                OwnDataAgreement.Verdict.AGREES, Optional.empty(), Optional.of(Samples.M0), List.of()));
        metrics.awsCall("DescribeInstances", "ok");
        metrics.certificates(List.of(new Expiry("node.pem", Samples.T0)));
        metrics.recording(Optional.of(Samples.recording(Duration.ZERO)));
        metrics.backups(BackupStatus.after(
                Samples.T0,
                Duration.ofHours(1),
                "s3://b",
                newest.map(id -> new SnapshotPosition(id, id.at(), 1)),
                Optional.empty(),
                Optional.empty()));

        assertExplained(
                "operate/monitoring.md", found(METRIC, metrics.text(true, true)).map(name -> "`" + name + "[`{]"));
    }

    @Test
    void explainsEveryCondition() throws IOException {
        assertExplained(
                "operate/monitoring.md",
                Stream.of(Finding.Kind.values()).map(kind -> "`" + kind.name().toLowerCase(Locale.ROOT) + "`"));
    }

    @Test
    void explainsEveryExitCode() throws IOException {
        assertExplained(
                "operate/monitoring.md", Stream.of(ExitCode.values()).map(code -> "(?m)^\\| " + code.code() + " \\|"));
    }

    /** A verdict is a text, so only the source lists all of them. "Serving" alone is never the final verdict. */
    @Test
    void givesAnActionForEveryVerdictOfStatus() throws IOException {
        String file = ClusterVerdict.class.getName().replace('.', '/') + ".java";
        String source = Files.readString(Path.of("src/main/java", file));

        assertExplained(
                "operate/runbooks.md",
                found(VERDICT, source)
                        .filter(verdict -> !verdict.equals("Serving"))
                        .map(verdict -> "(?m)^\\| `" + Pattern.quote(verdict) + "` \\| .+ \\| .+ \\|$"));
    }

    private static void assertExplained(String page, Stream<String> patterns) throws IOException {
        String text = read(page);
        assertEquals(
                List.of(),
                patterns.filter(it -> !Pattern.compile(it).matcher(text).find()).toList(),
                page);
    }

    /** {@code Decider} evaluates the rules in the order of the enum. */
    @Test
    void explainsTheRulesInTheirOrder() throws IOException {
        assertEquals(
                Stream.of(Rule.values()).map(Rule::toString).toList(),
                found(RULE, read("reference/rules.md")).toList());
    }

    @Test
    void namesOnlyVariablesThatExist() throws IOException {
        Set<String> keys = ConfigFactory.parseFile(new File("application.conf")).entrySet().stream()
                .map(entry -> entry.getKey().toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"))
                .collect(Collectors.toSet());

        assertEquals(
                List.of(),
                found(VARIABLE, read("operate/configuration.md") + read("connect/tls.md"))
                        .filter(name -> !keys.contains(name))
                        .toList());
    }

    /** The package has no pages for maintainers, so the index of the manual cannot lead to them. */
    @Test
    void listsEveryPageInTheIndexOrForContributors() throws IOException {
        String index = read("README.md");
        String contributing = Files.readString(Path.of("CONTRIBUTING.md"));

        assertEquals(
                List.of(),
                filesIn(MANUAL).stream()
                        .map(file -> MANUAL.relativize(file).toString())
                        .filter(page -> page.endsWith(".md") && !page.equals("README.md"))
                        .filter(page -> !(page.startsWith("maintainers/")
                                ? contributing.contains("](docs/" + page + ")")
                                : index.contains("](" + page + ")")))
                        .toList());
    }

    @Test
    void hasEveryPlaceThatAMessageNames() throws IOException {
        Set<String> named = new TreeSet<>();
        for (String source : List.of(
                "src/main/java",
                "application.conf",
                "cloudformation",
                "monitoring",
                "terraform",
                "scripts/node",
                "scripts/operator")) {
            for (Path file : filesIn(Path.of(source))) {
                if (SOURCE_NAME.matcher(file.toFile().getName()).matches()) {
                    placesNamedIn(Files.readString(file, StandardCharsets.ISO_8859_1))
                            .forEach(named::add);
                }
            }
        }
        assertFalse(named.isEmpty());

        for (Path file : filesIn(MANUAL)) {
            String page = MANUAL.relativize(file).toString();
            if (page.endsWith(".md")) {
                named.remove(page);
                found(HEADING, read(page)).forEach(heading -> named.remove(link(page, heading)));
            }
        }
        assertEquals(Set.of(), named, "the manual lacks these pages or headings");
    }

    @Test
    void namesAPageOnANodeAndInTheRepository() {
        assertEquals(
                "\"Go back\" in /opt/etcd-aws/docs/install/take-over.md (or docs/install/take-over.md in the repository)",
                ManualPage.TAKE_OVER.section("Go back"));
    }

    @Test
    void theProgramNamesPagesOnlyThroughManualPage() throws IOException {
        for (Path file : filesIn(Path.of("src/main/java"))) {
            String code = Files.readString(file).replaceAll("(?s)/\\*\\*\\s.*?\\*/|https://\\S+", "");
            assertEquals(file.endsWith("ManualPage.java"), code.contains("docs/"), file::toString);
            assertEquals(
                    Pattern.compile("ManualPage\\.").matcher(code).results().count(),
                    JAVA_REFERENCE.matcher(code).results().count(),
                    () -> file + " must give each heading as a literal");
        }
    }

    /** A message can span several string literals, or several lines of YAML. Javadoc does not count. */
    private static Stream<String> placesNamedIn(String source) {
        if (source.contains("ManualPage.")) {
            return JAVA_REFERENCE.matcher(source).results().map(it -> {
                String page = ManualPage.valueOf(it.group(1)).fileName();
                return it.group(2) == null ? page : link(page, it.group(2));
            });
        }
        if (!source.contains("docs/")) {
            return Stream.empty();
        }
        String text = source.replaceAll("(?s)/\\*\\*\\s.*?\\*/", "")
                .replaceAll("\"\\s+\\+ \"|\\\\", "")
                .replaceAll("\\s+(# )?", " ");
        return REFERENCE
                .matcher(text)
                .results()
                .map(it -> it.group(1) == null ? it.group(2) : link(it.group(2), it.group(1)));
    }

    private static String link(String page, String heading) {
        return page + "#"
                + heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    private static String read(String page) throws IOException {
        return Files.readString(MANUAL.resolve(page));
    }

    private static Stream<String> found(Pattern pattern, String text) {
        List<String> found =
                pattern.matcher(text).results().map(match -> match.group(1)).toList();
        assertFalse(found.isEmpty(), "nothing matches " + pattern);
        return found.stream();
    }

    @Test
    void leadsFromEveryAlertAndAlarmToItsRunbook() throws IOException {
        String sources = Files.readString(Path.of("monitoring/alerts.yaml"))
                + Files.readString(Path.of("cloudformation/etcd-peers.yaml"));
        List<String> names = Pattern.compile("(?m)(?<=alert: )\\w+|(?<=^  )\\w+Alarm(?=:\\n    Type)")
                .matcher(sources)
                .results()
                .map(it -> "`" + it.group() + "`")
                .toList();
        String page = Files.readString(Path.of("docs/operate/monitoring.md"));

        assertTrue(names.containsAll(List.of("`EtcdNoQuorum`", "`NoLeaderAlarm`")), names::toString);
        assertEquals(List.of(), names.stream().filter(it -> !page.contains(it)).toList());
    }
}
