package io.etcdaws.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.config.EnvironmentFile;
import io.etcdaws.platform.config.EnvironmentFile.Assignment;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** An environment file gives variables that a process can have, or a refusal that names the line. */
final class EnvironmentFileTarget implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
        return FuzzTarget.texts(
                "# comment\nETCD_AWS_GROUP_NAME=etcd\n\nexport A = 'b c'\r\n; more\nB=\"x\\\"\\\ny\" 'z'",
                "\ufeffA=one \\\n two # three\nexport A\nB=1 C=2\nnonsense\n");
    }

    @Override
    public void check(byte[] input) {
        List<Assignment> assignments;
        try {
            assignments = EnvironmentFile.parse("file", new String(input, StandardCharsets.UTF_8))
                    .assignments();
        } catch (ConfigurationException e) {
            assertTrue(String.valueOf(e.getMessage()).startsWith("file, line "), e.getMessage());
            return;
        }
        StringBuilder clean = new StringBuilder();
        for (Assignment it : assignments) {
            assertTrue(it.name().matches("[A-Za-z_]\\w*") && !it.value().contains("\0"), it.name());
            // The empty quotes keep a line of the value from looking like an assignment.
            String escaped = it.value().replaceAll("[\"\\\\]", "\\\\$0").replaceAll("[\r\n]", "$0\"\"");
            clean.append(it.name()).append("=\"").append(escaped).append("\"\n");
        }
        byte[] again = clean.toString().getBytes(StandardCharsets.UTF_8);
        assertEquals(
                assignments,
                EnvironmentFile.parse("file", new String(again, StandardCharsets.UTF_8))
                        .assignments());
    }
}
