package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.machine.SandboxException.require;

import io.etcdaws.model.advice.Fix;
import io.etcdaws.sandbox.machine.SandboxException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates the commands that a node advises for real machines into the commands of the sandbox. */
final class AdviceTranslator {
    private static final String NODE = "NODE";

    private static final Pattern TYPED = Pattern.compile(
            "(?:on\\s+(?<node>\\S+)\\s+)?(?<line>(?:systemctl|journalctl|aws|etcdctl compact \\$\\().*)");

    private record Row(String advised, String own) {}

    private static final List<Row> TABLE = List.of(
            new Row("systemctl restart etcd", "kill NODE"),
            new Row("systemctl status .*", "show"),
            new Row("journalctl .*", "log NODE"),
            new Row("etcdctl compact \\$\\(.*", "compact NODE"),
            new Row("aws autoscaling set-desired-capacity .* (\\d+)", "capacity $1"),
            new Row("aws autoscaling terminate-instance\\S+ --instance-id (?:node )?(\\S+) --no-.*", "terminate $1"));

    private AdviceTranslator() {}

    /** Returns the sandbox's form of a line that somebody has typed. Its own commands stay as they are. */
    static String typed(String text) {
        Matcher parts = TYPED.matcher(text);
        if (!parts.matches()) {
            return text;
        }
        String own = ownForm(parts.group("line"))
                .orElseThrow(() -> new SandboxException("'" + parts.group("line")
                        + "' only works on real machines. The sandbox starts its services by itself"));
        String node = parts.group("node");
        require(node != null || !own.contains(NODE), "say where it runs. Type, with a node's number: on NODE " + text);
        return own.replace(NODE, String.valueOf(node));
    }

    /** Returns a step of a node's advice for the sandbox's page. Its command names the node on which it runs, unless any node can run it. */
    static Fix.Shown step(Fix.Shown step, NodeState author) {
        String text = withName(step.text(), author);
        String advised = step.command();
        if (advised == null) {
            return plain(text);
        }
        String node = Objects.requireNonNullElse(step.on(), author.name()).replace("node ", "");
        boolean isPlaced = step.on() != null || "this".equals(step.machine());
        String own = ownForm(advised)
                .map(it -> it.replace(NODE, node))
                .orElse(isPlaced && advised.startsWith("etcd-aws ") ? "on " + node + " " + advised : advised);
        try {
            SandboxAction.parse(own);
            return withCommand(text, own);
        } catch (SandboxException _) {
            return plain(text + " (only on real machines)");
        }
    }

    /** The page shows the words of all nodes together, so "this node" needs a name. */
    static String withName(String text, NodeState author) {
        return text.replaceAll("[Tt]his (node|instance|machine)", author.name());
    }

    static Fix.Shown plain(String text) {
        return new Fix.Shown(text, null, null, null, null, null);
    }

    static Fix.Shown withCommand(String text, String command) {
        return new Fix.Shown(text, command, null, null, null, null);
    }

    private static Optional<String> ownForm(String advised) {
        return TABLE.stream()
                .filter(row -> advised.matches(row.advised()))
                .findFirst()
                .map(row -> advised.replaceFirst(row.advised(), row.own()));
    }
}
