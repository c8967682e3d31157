package io.etcdaws.tls.rules;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds in etcd's log the clients that call a closed port without TLS. No metric tells them apart. */
public final class PlainClients {
    private static final String PLAIN = "first record does not look like a TLS handshake";

    /** In the log's form of etcd 3.5 and later, and in that of 3.4. */
    private static final Pattern ADDRESS =
            Pattern.compile("(?:\"remote-addr\": ?|rejected connection from )\"\\[?([0-9a-fA-F.:]+)]?:\\d+\"");

    private PlainClients() {}

    public static Set<String> in(List<String> log) {
        return log.stream()
                .filter(line -> line.contains(PLAIN) && !line.contains("on peer endpoint"))
                .flatMap(line -> ADDRESS.matcher(line).results())
                .map(it -> it.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
