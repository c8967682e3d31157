package io.etcdaws.sandbox.machine;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the services of a node have written since the last look.
 *
 * @param once the new lines in the log of one-shot mode
 * @param periodic the new lines in the log of periodic mode
 * @param peersFile the lines of the peers file with which etcd has started since then; empty if it has not
 */
public record NodeNews(String id, List<String> once, List<String> periodic, List<String> peersFile) {
    private static final Pattern TIME_AND_LEVEL = Pattern.compile("^\\S+ (?:DEBUG|INFO|WARN|ERROR) +");

    /** Returns a line of a log without its time and level. Other lines stay as they are. */
    public static String messageOf(String line) {
        return TIME_AND_LEVEL.matcher(line).replaceFirst("");
    }

    public Stream<String> logLines() {
        return Stream.concat(once.stream(), periodic.stream());
    }
}
