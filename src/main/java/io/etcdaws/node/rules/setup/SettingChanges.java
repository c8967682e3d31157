package io.etcdaws.node.rules.setup;

import io.etcdaws.model.Passwords;
import io.etcdaws.model.etcd.Quota;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The settings of a node, by name, before and after a run of {@code setup}. */
public record SettingChanges(Map<String, String> before, Map<String, String> after) {
    private static final String TOKEN = "ETCD_AWS_ETCD_CLUSTER_TOKEN";
    private static final String CUT_OFF = "the other nodes could no longer talk to it";
    private static final String DATA_LOST = "it would not find its data";

    /** A setting that a member must keep. The first of its names that is set counts. */
    private record Fixed(List<String> names, String byDefault, String harm) {
        String in(Map<String, String> settings) {
            return names.stream()
                    .flatMap(name -> Stream.ofNullable(settings.get(name)))
                    .findFirst()
                    .orElse(byDefault);
        }
    }

    private static final Fixed DATA = new Fixed(List.of("ETCD_DATA_DIR"), Layout.DATA, DATA_LOST);
    private static final List<Fixed> FIXED = List.of(
            new Fixed(List.of("PROXY_ASG"), "", "it would become a proxy without leaving the cluster"),
            new Fixed(List.of("ETCD_AWS_ETCD_PEER_SCHEME", "ETCD_PEER_SCHEME"), "http", CUT_OFF),
            new Fixed(List.of("ETCD_AWS_ETCD_CLIENT_SCHEME", "ETCD_CLIENT_SCHEME"), "http", CUT_OFF),
            new Fixed(List.of("ETCD_AWS_ETCD_PEER_PORT", "ETCD_SERVER_PORT"), "2380", CUT_OFF),
            new Fixed(List.of("ETCD_AWS_ETCD_CLIENT_PORT", "ETCD_CLIENT_PORT"), "2379", CUT_OFF),
            DATA,
            new Fixed(List.of("ETCD_AWS_ETCD_DATA_DIR", "ETCD_DATA_DIR"), Layout.DATA, DATA_LOST),
            new Fixed(List.of("ETCD_WAL_DIR"), "", DATA_LOST),
            new Fixed(List.of("ETCD_AWS_ETCD_WAL_DIR", "ETCD_WAL_DIR"), "", DATA_LOST));

    /** One line for each setting that comes, changes or goes, without secrets. */
    public List<String> describe(String file) {
        return changed().map(name -> describe(name, file)).toList();
    }

    private String describe(String name, String file) {
        if (!after.containsKey(name)) {
            return "remove " + name + " from " + file;
        }
        return before.containsKey(name)
                ? "change " + name + " from " + shown(name, before) + " to " + shown(name, after) + " in " + file
                : "set " + name + " to " + shown(name, after) + " in " + file;
    }

    private Stream<String> changed() {
        return Stream.concat(before.keySet().stream(), after.keySet().stream())
                .distinct()
                .sorted()
                .filter(name -> !Objects.equals(before.get(name), after.get(name)));
    }

    private static String shown(String name, Map<String, String> settings) {
        String value = settings.getOrDefault(name, "");
        boolean secret =
                name.matches("(?i).*(PASS|SECRET|USER|OPTS|OPTIONS|ON_CHANGE).*|.*(TOKEN|KEY)") || value.contains("@");
        return secret ? "***" : Passwords.hidden(value);
    }

    /** Where etcd has its data so far. */
    public String dataDirectory() {
        return DATA.in(before);
    }

    /** Why a node with a member's data must not get the new settings. Without earlier ones, as in a takeover, nothing is known. */
    public Optional<String> whyFatal(long databaseBytes) {
        if (before.isEmpty() || before.containsKey("PROXY_ASG")) {
            return Optional.empty();
        }
        Map<String, List<String>> byHarm = new LinkedHashMap<>();
        changed()
                .forEach(name -> harmOf(name, databaseBytes)
                        .ifPresent(harm -> byHarm.computeIfAbsent(harm, any -> new ArrayList<>())
                                .add(name)));
        return byHarm.entrySet().stream()
                .map(it -> "With this change of " + String.join(", ", it.getValue()) + ", " + it.getKey() + ". ")
                .reduce(String::concat)
                .map(harms -> "this node is a member of a cluster. " + harms
                        + "Use --again to keep the options of the last run, and see \"Change a member\" in"
                        + " docs/install-node.md; nothing was changed");
    }

    private Optional<String> harmOf(String name, long databaseBytes) {
        String value = after.getOrDefault(name, "");
        if (value.isEmpty() && name.matches("ETCD_(PEER_)?(CERT|KEY|TRUSTED_CA)_FILE")) {
            return Optional.of(CUT_OFF);
        }
        if (name.equals(TOKEN) && before.containsKey(TOKEN)) {
            return Optional.of("it would no longer have the cluster token of the other nodes");
        }
        if (name.equals("ETCD_AWS_GROUP_NAME") && before.containsKey(name) && !value.isEmpty()) {
            return Optional.of("it would look for the other members in another group");
        }
        if (name.equals("ETCD_FORCE_NEW_CLUSTER") && value.matches("(?i)1|t|true")) {
            return Optional.of("it would form a second cluster");
        }
        if (name.equals(Quota.VARIABLE) && quotaIn(after) < Math.min(databaseBytes, quotaIn(before))) {
            return Optional.of("its database would exceed the quota, and the cluster would refuse all writes");
        }
        return FIXED.stream()
                .filter(fixed ->
                        fixed.names().contains(name) && !fixed.in(before).equals(fixed.in(after)))
                .map(Fixed::harm)
                .findFirst();
    }

    private static long quotaIn(Map<String, String> settings) {
        return Quota.parse(settings.getOrDefault(Quota.VARIABLE, "0")).bytes();
    }
}
