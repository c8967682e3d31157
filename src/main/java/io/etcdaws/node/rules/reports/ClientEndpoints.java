package io.etcdaws.node.rules.reports;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The client endpoints of a cluster, sorted and without duplicates. They are safe in a shell. */
public record ClientEndpoints(List<String> urls, List<String> addresses) {
    /** Strict, because shells evaluate the output and another user writes the peers file. */
    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]*|\\[[0-9A-Fa-f:.]+\\]");

    private static final int MOST_SHOWN = 80;

    /** A member's host, with the scheme that its clients probably use. */
    public record Host(String scheme, String name) {}

    /**
     * The scheme overrides those of the hosts.
     *
     * @throws IllegalArgumentException if a name is not a host name or address
     */
    public static ClientEndpoints of(List<Host> hosts, Optional<String> scheme, String port) {
        List<Host> sorted = hosts.stream()
                .distinct()
                .sorted(Comparator.comparing(Host::scheme).thenComparing(Host::name))
                .toList();
        for (Host host : sorted) {
            if (!HOST.matcher(host.name()).matches()) {
                throw new IllegalArgumentException(show(host.name()) + " is not a host name or address");
            }
        }
        return new ClientEndpoints(
                sorted.stream()
                        .map(host -> scheme.orElse(host.scheme()) + "://" + host.name() + ":" + port)
                        .toList(),
                sorted.stream().map(host -> host.name() + ":" + port).toList());
    }

    /** Quotes hostile text for a message, so that it means nothing to a terminal or a shell. */
    public static String show(String text) {
        String start = text.length() > MOST_SHOWN ? text.substring(0, MOST_SHOWN) + "..." : text;
        return "'" + start.replaceAll("[^ -&(-~]", "?") + "'";
    }
}
