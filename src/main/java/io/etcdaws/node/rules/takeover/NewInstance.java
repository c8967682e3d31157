package io.etcdaws.node.rules.takeover;

import io.etcdaws.model.advice.OwnCommand;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.node.rules.setup.Layout;
import io.etcdaws.node.rules.setup.SettingChanges;
import io.etcdaws.node.rules.setup.SetupOptions;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * How a new instance joins a cluster that was taken over.
 *
 * @param command the line for the user data of the launch template
 * @param needs what the instance must get from elsewhere, before that line runs
 */
public record NewInstance(String command, List<String> needs) {
    public static NewInstance of(SetupOptions options, String etcdVersion) {
        List<String> words = new ArrayList<>(List.of(OwnCommand.PROGRAM, "setup"));
        Set<String> needs = new LinkedHashSet<>();
        needs.add("the package of etcd-aws");
        needs.add(
                "etcd " + etcdVersion + ", which must not have started yet. To download it, add --etcd " + etcdVersion);
        for (Iterator<String> rest = options.toStore(Optional.empty()).iterator(); rest.hasNext(); ) {
            String word = rest.next();
            if (!word.matches("--(etcd-)?set")) {
                words.add(word);
                continue;
            }
            String[] pair = rest.next().split("=", 2);
            if (isShared(pair[0], pair[1])) {
                String value = pair[0].matches("ETCD_LISTEN_.*_URLS") ? onAnyMachine(pair[1]) : pair[1];
                words.addAll(List.of(word, pair[0] + "=" + SettingChanges.shown(pair[0], value)));
                needOf(pair[0], value).ifPresent(needs::add);
            }
        }
        options.otherDirectories()
                .forEach(it -> needs.add("the directory " + it + " on its disk, which etcd's user can write to"));
        return new NewInstance(
                words.stream().map(ShellCommand::quote).collect(Collectors.joining(" ")), List.copyOf(needs));
    }

    /** A package starts an empty cluster in a directory below the usual one, and that data must not pass for a member's. */
    private static boolean isShared(String name, String value) {
        return !name.matches(TakenOverUnit.OF_THIS_MEMBER)
                && !(name.endsWith("_DATA_DIR") && (value + "/").startsWith(Layout.DATA + "/"));
    }

    /** A port that other machines can reach is opened on all addresses. */
    private static String onAnyMachine(String list) {
        List<String> urls = List.of(list.split(","));
        Set<String> open = urls.stream()
                .filter(url -> !Derivation.isLoopback(url))
                .map(NewInstance::portOf)
                .collect(Collectors.toSet());
        return urls.stream()
                .map(url -> open.contains(portOf(url)) ? url.replaceFirst("//.*:", "//0.0.0.0:") : url)
                .distinct()
                .collect(Collectors.joining(","));
    }

    private static String portOf(String url) {
        return url.substring(url.lastIndexOf(':') + 1);
    }

    private static Optional<String> needOf(String name, String value) {
        if (!SettingChanges.shown(name, value).equals(value)) {
            return Optional.of("the value of " + name + " in place of ***");
        }
        if (name.endsWith("_CERT_FILE")) {
            return Optional.of(value + ": a certificate for its own address, from the same authority");
        }
        if (name.equals("ETCD_AUTH_TOKEN") && value.contains("-key=")) {
            return Optional.of("the key files that " + name + " names");
        }
        return name.matches(".*((CA|KEY|CRL|PASSWORD|TOKEN)_FILE|CA_BUNDLE)")
                ? Optional.of(value + ", which etcd's user can read")
                : Optional.empty();
    }

    public List<String> lines() {
        List<String> lines = new ArrayList<>(List.of(
                "for new instances, put this line into the user data of the launch template:",
                "  " + command,
                "before that line, a new instance must get:"));
        needs.forEach(need -> lines.add("  - " + need));
        return lines;
    }
}
