package io.etcdaws.it.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.Tools;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/** A Prometheus server with the alerts of {@code monitoring}, in either way that docs/operate/monitoring.md sets it up. */
final class Prometheus implements AutoCloseable {
    private static final Pattern YAML = Pattern.compile("(?s)```yaml\n(.*?)```");
    private static final Map<String, String> EMULATED_KEY =
            Map.of("AWS_ACCESS_KEY_ID", "lab", "AWS_SECRET_ACCESS_KEY", "lab", "AWS_EC2_METADATA_DISABLED", "true");

    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<LabNode, Process> agents = new HashMap<>();
    private final String address;
    private final String group;
    private final Process server;

    private Prometheus(Path directory, LabGroup group, String scrapeConfigs) throws IOException {
        this.address = group.node(0).address() + ":9090";
        this.group = group.name();
        String rules = "rule_files: ['" + Path.of("monitoring/alerts.yaml").toAbsolutePath() + "']\n";
        this.server = start(
                directory,
                rules + scrapeConfigs,
                "--web.listen-address=" + address,
                "--web.enable-remote-write-receiver",
                "--storage.tsdb.path=" + directory.resolve("prometheus"));
    }

    /** A server that waits for agents. */
    static Prometheus receiving(Path directory, LabGroup group) throws IOException {
        return new Prometheus(directory, group, "");
    }

    /** A server with the manual's {@code scrape_configs}. Only the group's name and the endpoint of EC2 differ. */
    static Prometheus scraping(Path directory, LabGroup group) throws IOException {
        String discovery = "ec2_sd_configs:\n      - ";
        String documented = documented("ec2_sd_configs");
        assertEquals(
                documented.split("ec2_sd_configs", -1).length,
                documented.split(discovery, -1).length,
                "a discovery without the endpoint would ask AWS");
        String endpoint = "endpoint: " + group.node(0).variable("AWS_ENDPOINT_URL") + "\n        ";
        return new Prometheus(
                directory,
                group,
                documented.replace(discovery, discovery + endpoint).replace("[etcd]", "[" + group.name() + "]"));
    }

    private static String documented(String word) throws IOException {
        return YAML.matcher(Files.readString(Path.of("docs/operate/monitoring.md")))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(word))
                .findFirst()
                .orElseThrow(() -> new AssertionError("docs/operate/monitoring.md has no configuration with " + word));
    }

    private static Process start(Path directory, String configuration, String... options) throws IOException {
        Path file = Files.writeString(directory.resolve("prometheus.yaml"), configuration);
        List<String> command = new ArrayList<>(List.of(Tools.required("PROMETHEUS"), "--config.file=" + file));
        command.addAll(List.of(options));
        return Processes.start(directory, "prometheus", EMULATED_KEY, command).process();
    }

    void awaitReady() {
        Awaitility.await("Prometheus").ignoreExceptions().until(() -> query("1 * vector(1)"), it -> it.size() == 1);
    }

    void startAgent(LabNode node) throws IOException {
        String configuration = documented("remote_write")
                .replace("127.0.0.1", node.address())
                .replace("group: etcd, instance: i-694fad83", "group: " + group + ", instance: " + node.id())
                .replace("https://prometheus.example.com", "http://" + address);
        agents.put(
                node,
                start(
                        node.directory(),
                        configuration,
                        "--enable-feature=agent",
                        "--web.listen-address=" + node.address() + ":9091",
                        "--storage.agent.path=" + node.directory().resolve("prometheus")));
    }

    /** Ends a node's agent, if it has one, as the death of its machine does: it marks no series as stale. */
    void killAgent(LabNode node) {
        Process agent = agents.get(node);
        if (agent != null) {
            agent.destroyForcibly().onExit().join();
        }
    }

    List<JsonObject> query(String expression) throws IOException, InterruptedException {
        URI uri = URI.create(
                "http://" + address + "/api/v1/query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8));
        HttpResponse<String> answer = http.send(
                HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(30)).build(), BodyHandlers.ofString());
        assertEquals(200, answer.statusCode(), answer::body);
        JsonObject data =
                JsonParser.parseString(answer.body()).getAsJsonObject().getAsJsonObject("data");
        return objects(data, "result");
    }

    List<Double> values(String expression) throws IOException, InterruptedException {
        return query(expression).stream()
                .map(sample -> sample.getAsJsonArray("value").get(1).getAsDouble())
                .toList();
    }

    /** The names of the alerts in an expression's result, sorted. */
    List<String> alerts(String expression) throws IOException, InterruptedException {
        return query(expression).stream()
                .map(sample -> sample.getAsJsonObject("metric").get("alertname").getAsString())
                .distinct()
                .sorted()
                .toList();
    }

    /** The values that each panel of the dashboard shows now, by its title. */
    Map<String, List<Double>> dashboard() throws IOException, InterruptedException {
        JsonElement dashboard = JsonParser.parseString(Files.readString(Path.of("monitoring/dashboard.json")));
        Map<String, List<Double>> panels = new HashMap<>();
        for (JsonObject panel : objects(dashboard.getAsJsonObject(), "panels")) {
            List<Double> shown = new ArrayList<>();
            for (JsonObject target : objects(panel, "targets")) {
                shown.addAll(values(target.get("expr").getAsString().replace("$group", group)));
            }
            panels.put(panel.get("title").getAsString(), shown);
        }
        return panels;
    }

    private static List<JsonObject> objects(JsonObject parent, String array) {
        return parent.getAsJsonArray(array).asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    @Override
    public void close() {
        agents.keySet().forEach(this::killAgent);
        server.destroyForcibly().onExit().join();
    }
}
