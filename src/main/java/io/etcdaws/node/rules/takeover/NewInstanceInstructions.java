package io.etcdaws.node.rules.takeover;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.node.rules.setup.EnvironmentFileBuilder;
import io.etcdaws.node.rules.setup.KeyCopies;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SettingChanges;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.SystemdUnits;
import io.etcdaws.node.rules.setup.UnitOverride;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How a new instance joins a cluster that was taken over. It gets the options of the member, apart from its name and addresses.
 *
 * @param command the line for the user data of the launch template
 * @param needs what the instance must get from elsewhere, before that line runs
 */
public record NewInstanceInstructions(String command, List<String> needs) {
    /** The links are the programs of etcd that this member finds through a link in {@link NodePaths#BINARIES}, by that link. */
    public static NewInstanceInstructions of(SetupOptions options, String etcdVersion, Map<String, String> links) {
        List<String> words = new ArrayList<>(List.of(EtcdAwsCommand.PROGRAM, "setup"));
        Set<String> needs = new LinkedHashSet<>();
        needs.add("the package of etcd-aws");
        needs.add("etcd " + etcdVersion + (links.containsKey(NodePaths.ETCD) ? " at " + links.get(NodePaths.ETCD) : "")
                + ", which must not have started yet. To download it, add --etcd " + etcdVersion);
        needs.add("no enabled unit for etcd with another name than " + SystemdUnits.ETCD);
        for (Iterator<String> rest = options.toStore(Optional.empty()).iterator(); rest.hasNext(); ) {
            String word = rest.next();
            if (!word.matches("--(etcd-)?set")) {
                words.add(word);
                continue;
            }
            String[] pair = rest.next().split("=", 2);
            sharedValue(pair[0], pair[1]).ifPresent(value -> {
                words.addAll(List.of(word, pair[0] + "=" + SettingChanges.shown(pair[0], value)));
                needOf(pair[0], value).ifPresent(needs::add);
            });
        }
        options.otherDirectories()
                .forEach(it -> needs.add("the directory " + it + " on its disk, which etcd's user can write to"));
        // The image may have its own link there, to another version.
        List<String> commands = new ArrayList<>();
        links.forEach((link, program) ->
                commands.add("[ -e " + link + " ] || ln -sf " + ShellCommand.quote(program) + " " + link));
        commands.add(words.stream().map(ShellCommand::quote).collect(Collectors.joining(" ")));
        return new NewInstanceInstructions(String.join("; ", commands), List.copyOf(needs));
    }

    /** Empty if the new instance must take the value from its peers file, or the default. */
    private static Optional<String> sharedValue(String name, String value) {
        // A package starts an empty cluster in a directory below the usual one, and that data must not pass for a
        // member's.
        if ((name.endsWith("_DATA_DIR") && (value + "/").startsWith(NodePaths.DATA + "/"))
                || name.equals("ETCD_ADVERTISE_CLIENT_URLS")) {
            return Optional.empty();
        }
        if (!name.matches(UnitOverride.LISTEN_URLS)) {
            return Optional.of(value);
        }
        return Optional.of(Stream.of(
                        EnvironmentFileBuilder.withoutOwnQuotes(value).split(","))
                .map(String::strip)
                .map(url ->
                        isSameOnAllMachines(url) ? url : url.replaceFirst("//.*:", "//" + UnitOverride.OWN_HOST + ":"))
                .distinct()
                .collect(Collectors.joining(",")));
    }

    private static boolean isSameOnAllMachines(String url) {
        return EtcdOptionTranslator.isLoopback(url) || url.matches("\\w+://(|0\\.0\\.0\\.0|\\[::]):\\d+");
    }

    private static Optional<String> needOf(String name, String value) {
        if (!SettingChanges.shown(name, value).equals(value)) {
            return Optional.of("the value of " + name + " in place of ***");
        }
        if (name.equals("ETCD_AUTH_TOKEN") && value.contains("-key=")) {
            return Optional.of("the key files that " + name + " names");
        }
        if (name.matches(KeyCopies.FILE_VARIABLE)) {
            return Optional.of(value
                    + (name.endsWith("_CERT_FILE")
                            ? ": a certificate for its own address, from the same authority"
                            : ""));
        }
        return name.matches(".*(CA_BUNDLE|SSL_CERT_(FILE|DIR))")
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
