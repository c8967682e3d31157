package io.etcdaws.it;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs the blocks of commands in a page of the manual on lab nodes.
 *
 * <p>A lab node has no systemd and no user {@code etcd}. So {@code setup --again} is not run: its settings become the node's variables.
 * The node's directory takes the place of {@code /etc/etcd-aws}.
 *
 * @param variables those that the page tells the reader to set
 */
public record Procedure(Path page, Map<String, String> variables) {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(\\w*)\n(.*?)^```$");
    private static final String SETUP = "etcd-aws setup --again";
    private static final Pattern OPTION = Pattern.compile(" --(?:etcd-)?set (\\w+)=(\\S*)| --restart-etcd \\w+");

    /** Runs the one block that contains this text. Each command must succeed. */
    public void run(LabNode node, String text) {
        String commands = block(text)
                .replace("/etc/etcd-aws", node.directory().toString())
                .replace(" -o etcd ", " ")
                .replace(" &&\n" + SETUP, "\n" + SETUP);
        StringBuilder script = new StringBuilder();
        for (String line : commands.lines().toList()) {
            if (line.startsWith(SETUP)) {
                runInShell(node, script.toString());
                script.setLength(0);
                applySettings(node, line.substring(SETUP.length()));
            } else {
                script.append(line).append('\n');
            }
        }
        runInShell(node, script.toString());
    }

    private String block(String text) {
        List<String> blocks = BLOCK.matcher(assertDoesNotThrow(() -> Files.readString(page)))
                .results()
                .filter(block -> block.group(1).isEmpty() && block.group(2).contains(text))
                .map(block -> block.group(2))
                .toList();
        assertEquals(1, blocks.size(), () -> "blocks with '" + text + "' in " + page + ": " + blocks);
        return blocks.getFirst();
    }

    private void runInShell(LabNode node, String script) {
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("PATH", node.variable("PATH"));
        environment.put("ETCDCTL_ENDPOINTS", node.labUrl());
        environment.put("ETCDCTL_COMMAND_TIMEOUT", "30s");
        environment.put("ETCDCTL_DIAL_TIMEOUT", "30s");
        Processes.start(node.directory(), "block-" + System.nanoTime(), environment, List.of("bash", "-ec", script))
                .await(LabNode.LIMIT)
                .succeeded();
    }

    private static void applySettings(LabNode node, String options) {
        assertEquals("", OPTION.matcher(options).replaceAll(""), "options of setup that a lab node cannot apply");
        for (Matcher option = OPTION.matcher(options); option.find(); ) {
            if (option.group(1) == null) {
                node.killEtcd();
                node.startEtcd();
                LabGroup.awaitHealthy(List.of(node));
            } else if (option.group(2).isEmpty()) {
                node.without(option.group(1));
            } else {
                node.with(option.group(1), option.group(2));
            }
        }
    }
}
