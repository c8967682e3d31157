package io.etcdaws.node.rules.setup;

import io.etcdaws.model.etcd.Member;
import java.net.URL;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the data on a node says about its cluster. A settings file may never have worked, but this has.
 *
 * @param members empty if the database cannot be read
 */
public record StoredMemberFacts(String directory, long databaseBytes, List<Member> members) {
    private static final Pattern URL = Pattern.compile("(https?)://(.+):(\\d+)");

    /** For each member that shows it, the values with which a setting of etcd-aws would fit that member. */
    List<Set<String>> valuesOf(String setting) {
        if (setting.endsWith("DATA_DIR")) {
            return List.of(Set.of(directory));
        }
        if (!setting.matches(".*_(SCHEME|PORT)")) {
            return List.of();
        }
        return members.stream()
                .map(member -> urlsOf(member, setting.contains("_PEER_"))
                        .map(url -> url.group(setting.endsWith("SCHEME") ? 1 : 3))
                        .collect(Collectors.toSet()))
                .filter(values -> !values.isEmpty())
                .toList();
    }

    /** No other node uses a local URL, and a client URL with another host may be that of a load balancer. */
    private static Stream<Matcher> urlsOf(Member member, boolean ofPeers) {
        return (ofPeers ? member.peerUrlTexts() : member.clientUrls())
                .stream()
                        .map(URL::matcher)
                        .filter(Matcher::matches)
                        .filter(url -> member.peerUrls().stream()
                                .anyMatch(peer ->
                                        !peer.host().isLocal() && peer.text().contains("//" + url.group(2) + ":")));
    }
}
