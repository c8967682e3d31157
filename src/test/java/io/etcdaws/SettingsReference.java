package io.etcdaws;

import static java.util.stream.Collectors.joining;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import java.io.File;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/** Makes docs/reference/settings.md from {@code application.conf}, the CloudFormation templates and the Terraform modules. */
final class SettingsReference {
    private static final String INTRODUCTION = """
            # Settings

            <!-- Generated from the sources. Do not edit: SettingsReferenceTest says how to write it again. -->

            This page lists the [settings of etcd-aws](#settings-of-etcd-aws), the [parameters of the templates](#cloudformation-parameters), and the [variables of the Terraform module](#terraform-variables).
            [Configuration](../operate/configuration.md) says how to change a setting.

            ## Settings of etcd-aws

            Each row has a key of [application.conf](../../application.conf), and its environment variable. A name in brackets is another way to set it. An empty default means "not set".
            A duration needs a unit, such as `500ms`, `2s`, `5m` or `1h`, and is at most 30 days.

            Other pages explain the variables that have no key: [`METADATA_USERS`](../../SECURITY.md#other-processes-on-an-instance), [`JVM_OPTIONS`](../operate/configuration.md#java-options), and [those of an HTTP proxy](../start/requirements.md#http-proxy).""";

    private static final String REQUIRED = "required";
    private static final Path MEMBERS = Path.of("cloudformation/etcd-peers.yaml");
    private static final Pattern VARIABLE = Pattern.compile("(?ms)^variable \"(\\w+)\" \\{\n(.*?)^}");

    /** A setting, a parameter or a variable. The last two components are Markdown. */
    private record Input(String name, String defaultValue, String meaning) {
        String row() {
            return "| `" + name + "` | " + defaultValue + " | " + meaning + " |";
        }
    }

    private SettingsReference() {}

    static String page() throws IOException {
        List<String> blocks = new ArrayList<>(List.of(INTRODUCTION));
        ConfigObject own = ConfigFactory.parseFile(new File("application.conf")).getObject("etcd-aws");
        for (Map.Entry<String, ConfigValue> section : inOrder(own)) {
            blocks.add("### " + section.getKey());
            blocks.add(commentOf(section.getValue()));
            blocks.add(table(
                    "key and variable", settings(section.getKey(), (ConfigObject) section.getValue(), "").stream()));
        }
        blocks.addAll(templates());
        blocks.addAll(modules());
        return String.join("\n\n", blocks) + "\n";
    }

    /** A key without a comment shares that of the key before it. The first key of a subsection also gets the subsection's comment. */
    private static List<Input> settings(String path, ConfigObject section, String introduction) {
        List<Input> found = new ArrayList<>();
        for (Map.Entry<String, ConfigValue> entry : inOrder(section)) {
            String key = path + "." + entry.getKey();
            String comment = commentOf(entry.getValue());
            if (entry.getValue() instanceof ConfigObject subsection) {
                found.addAll(settings(key, subsection, comment + "<br>"));
            } else {
                String variable = "ETCD_AWS_" + key.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_");
                found.add(new Input(
                        key + "`<br>`" + variable,
                        code(entry.getValue().unwrapped().toString()),
                        (found.isEmpty() ? introduction : "") + (comment.isEmpty() ? "See the row above." : comment)));
            }
        }
        return found;
    }

    private static List<Map.Entry<String, ConfigValue>> inOrder(ConfigObject section) {
        return section.entrySet().stream()
                .sorted(Comparator.comparing(it -> it.getValue().origin().lineNumber()))
                .toList();
    }

    /** An indented line of a comment is a value with its meaning. */
    private static String commentOf(ConfigValue value) {
        return prose(String.join(
                        "",
                        value.origin().comments().stream()
                                .map(line -> line.replaceFirst("^ {3}(\\S+) +", "\n`$1`: "))
                                .toList())
                .strip());
    }

    private static List<String> templates() throws IOException {
        List<String> blocks = new ArrayList<>(
                List.of(
                        "## CloudFormation parameters",
                        "[`scripts/deploy`](../install/cloudformation.md#change-a-stack) takes each parameter as `--parameter NAME=VALUE`. It sets those of the software and the AMI by itself."));
        List<Input> ofMembers = parameters(MEMBERS);
        blocks.addAll(List.of("### " + MEMBERS.getFileName(), table("parameter", ofMembers.stream())));
        try (Stream<Path> files = Files.list(Path.of("cloudformation"))) {
            for (Path template : files.filter(it -> it.toString().endsWith(".yaml") && !it.equals(MEMBERS))
                    .sorted()
                    .toList()) {
                List<Input> all = parameters(template);
                blocks.add("### " + template.getFileName());
                blocks.add(table("parameter", all.stream().filter(it -> !ofMembers.contains(it))));
                String shared = all.stream()
                        .filter(ofMembers::contains)
                        .map(it -> code(it.name()))
                        .collect(joining(", "));
                if (!shared.isEmpty()) {
                    blocks.add("As in `" + MEMBERS.getFileName() + "`: " + shared + ".");
                }
            }
        }
        return blocks;
    }

    private static List<Input> parameters(Path template) throws IOException {
        try (Reader text = Files.newBufferedReader(template)) {
            Node parameters =
                    Objects.requireNonNull(fields(new Yaml().compose(text)).get("Parameters"));
            return fields(parameters).entrySet().stream()
                    .map(it -> parameter(it.getKey(), fields(it.getValue())))
                    .toList();
        }
    }

    private static Input parameter(String name, Map<String, Node> fields) {
        StringBuilder meaning =
                new StringBuilder(prose(textOf(Objects.requireNonNull(fields.get("Description"), name))));
        if (fields.get("AllowedValues") instanceof SequenceNode allowed) {
            meaning.append(allowed.getValue().stream()
                    .map(it -> textOf(it).isEmpty() ? "empty" : code(textOf(it)))
                    .collect(joining(", ", " Values: ", ".")));
        }
        Optional.ofNullable(fields.get("MinValue")).ifPresent(it -> meaning.append(" At least " + textOf(it) + "."));
        Optional.ofNullable(fields.get("MaxValue")).ifPresent(it -> meaning.append(" At most " + textOf(it) + "."));
        return new Input(
                name,
                Optional.ofNullable(fields.get("Default"))
                        .map(it -> code(textOf(it)))
                        .orElse(REQUIRED),
                meaning.toString());
    }

    private static Map<String, Node> fields(Node mapping) {
        Map<String, Node> fields = new LinkedHashMap<>();
        ((MappingNode) mapping).getValue().forEach(it -> fields.put(textOf(it.getKeyNode()), it.getValueNode()));
        return fields;
    }

    private static String textOf(Node scalar) {
        return ((ScalarNode) scalar).getValue();
    }

    private static List<String> modules() throws IOException {
        List<String> ofTemplate = parameters(MEMBERS).stream().map(Input::name).toList();
        return List.of(
                "## Terraform variables",
                "### The module for members",
                "[Deploy with Terraform](../install/terraform.md) shows how to use `terraform/modules/members`.",
                table("variable", variables("terraform/modules/members")),
                "### The module for a CloudFormation stack",
                "The module in `terraform` takes the parameters of `" + MEMBERS.getFileName() + "`, and these:",
                table("variable", variables("terraform").filter(it -> !ofTemplate.contains(it.name()))));
    }

    /** Relies on the layout of {@code tofu fmt}, with each argument on one line. */
    private static Stream<Input> variables(String module) throws IOException {
        StringBuilder text = new StringBuilder();
        try (Stream<Path> files = Files.list(Path.of(module))) {
            for (Path file :
                    files.filter(it -> it.toString().endsWith(".tf")).sorted().toList()) {
                text.append(Files.readString(file));
            }
        }
        return VARIABLE.matcher(text).results().map(SettingsReference::variable);
    }

    private static Input variable(MatchResult block) {
        String quoted = argument(block, "description").orElseThrow();
        String description = quoted.substring(1, quoted.length() - 1).replace("\\\"", "\"");
        return new Input(
                block.group(1),
                argument(block, "default")
                        .map(it -> it.equals("null") ? "" : code(it))
                        .orElse(REQUIRED),
                prose(description) + " Type: " + code(argument(block, "type").orElseThrow()) + ".");
    }

    private static Optional<String> argument(MatchResult block, String name) {
        return Pattern.compile("(?m)^  " + name + " += (.+)$")
                .matcher(block.group(2))
                .results()
                .findFirst()
                .map(it -> it.group(1));
    }

    private static String table(String heading, Stream<Input> inputs) {
        return "| " + heading + " | default | meaning |\n|---|---|---|\n"
                + inputs.map(Input::row).collect(joining("\n"));
    }

    private static String code(String text) {
        return text.isEmpty() ? "" : "`" + text + "`";
    }

    /** The sources are plain text with backticks. A page of the manual becomes a link. */
    private static String prose(String text) {
        return text.replaceAll("[\\\\*<|\\[$~]", "\\\\$0")
                .replace("\n", "<br>")
                .replaceAll("docs/([\\w/-]+\\.md)(#[\\w-]+)?", "[$1](../$1$2)");
    }
}
