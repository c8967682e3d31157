package io.etcdaws.node.rules.reports;

import io.etcdaws.model.etcd.PeersFileOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The members in a peers file.
 *
 * @param skipped the entries that are not of the form {@code name=http://host:port}
 */
public record PeersFileMembers(List<ClientEndpoints.Host> hosts, List<String> skipped) {
    private static final Pattern ENTRY = Pattern.compile("[^=]*+=(https?)://(.*):\\d*+", Pattern.DOTALL);

    public static PeersFileMembers in(String peersFile) {
        List<ClientEndpoints.Host> hosts = new ArrayList<>();
        List<String> skipped = new ArrayList<>();
        Stream.of(PeersFileOptions.in(peersFile)
                        .getOrDefault("initial-cluster", "")
                        .split(","))
                .map(String::strip)
                .filter(entry -> !entry.isEmpty())
                .forEach(entry -> {
                    Matcher url = ENTRY.matcher(entry);
                    if (url.matches()) {
                        hosts.add(new ClientEndpoints.Host(url.group(1), url.group(2)));
                    } else {
                        skipped.add(entry);
                    }
                });
        return new PeersFileMembers(List.copyOf(hosts), List.copyOf(skipped));
    }
}
