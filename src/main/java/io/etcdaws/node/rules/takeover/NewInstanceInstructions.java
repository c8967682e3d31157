package io.etcdaws.node.rules.takeover;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.node.rules.setup.EnvironmentFileBuilder;
import io.etcdaws.node.rules.setup.KeyCopies;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SettingChanges;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.UnitOverride;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.stream.Collectors;

/**
 * How a new instance joins a cluster that was taken over. It gets the options of the member, apart from its name and addresses.
 *
 * @param command the line for the user data of the launch template
 * @param needs what the instance must get from elsewhere, before that line runs
 */
public record NewInstanceInstructions(String command, List<String> needs) {
    /** The operator must replace it. */
    private static final String ADDRESS = "ADDRESS";

    /** The links are the programs of etcd that this member finds through a link in {@link NodePaths#BINARIES}, by that link. */
    public static NewInstanceInstructions of(SetupOptions options, String etcdVersion, Map<String, String> links) {
        List<String> words = new ArrayList<>(List.of(EtcdAwsCommand.PROGRAM, "setup"));
        Set<String> needs = new LinkedHashSet<>();
        needs.add("the package of etcd-aws");
        needs.add("etcd " + etcdVersion + (links.containsKey(NodePaths.ETCD) ? " at " + links.get(NodePaths.ETCD) : "")
                + ", which must not have started yet. To download it, add --etcd " + etcdVersion);
        for (Iterator<String> rest = options.toStore(Optional.empty()).iterator(); rest.hasNext(); ) {
            String word = rest.next();
            if (!word.matches("--(etcd-)?set")) {
                words.add(word);
                continue;
            }
            String[] pair = rest.next().split("=", 2);
            sharedValue(pair[0], pair[1], options).ifPresent(value -> {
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
    private static Optional<String> sharedValue(String name, String value, SetupOptions options) {
        // A package starts an empty cluster in a directory below the usual one, and that data must not pass for a
        // member's.
        if ((name.endsWith("_DATA_DIR") && (value + "/").startsWith(NodePaths.DATA + "/"))
                || name.equals("ETCD_ADVERTISE_CLIENT_URLS")) {
            return Optional.empty();
        }
        if (!name.matches("ETCD_LISTEN_.*_URLS")) {
            return Optional.of(value);
        }
        List<String> urls =
                List.of(EnvironmentFileBuilder.withoutOwnQuotes(value).strip().split("\\s*,\\s*"));
        if (name.equals("ETCD_LISTEN_PEER_URLS") && urls.stream().anyMatch(NewInstanceInstructions::hasOwnAddress)) {
            return Optional.empty();
        }
        Optional<String> advertised = name.equals(SetupOptions.CLIENT_URLS)
                ? Optional.of(options.setting("ETCD_AWS_ETCD_CLIENT_SCHEME").orElse("http") + "://"
                        + UnitOverride.OWN_HOST + ":"
                        + options.setting("ETCD_AWS_ETCD_CLIENT_PORT").orElse("2379"))
                : Optional.empty();
        return Optional.of(urls.stream()
                .map(url -> withHost(hostOnAnyMachine(url, urls, advertised), url))
                .distinct()
                .collect(Collectors.joining(",")));
    }

    /**
     * The peers file knows only the advertised URL. Any other port that other machines can reach is opened on all addresses, unless it
     * has two schemes.
     */
    private static String hostOnAnyMachine(String url, List<String> all, Optional<String> advertised) {
        List<String> samePort =
                all.stream().filter(it -> portOf(it).equals(portOf(url))).toList();
        String asOwn = withHost(UnitOverride.OWN_HOST, url);
        if (hasOwnAddress(url) && advertised.equals(Optional.of(asOwn))) {
            return UnitOverride.OWN_HOST;
        }
        boolean opensAll = samePort.stream().anyMatch(NewInstanceInstructions::hasOwnAddress)
                && samePort.stream()
                        .allMatch(it -> withHost(UnitOverride.OWN_HOST, it).equals(asOwn))
                && !advertised.equals(Optional.of(asOwn));
        if (opensAll) {
            return "0.0.0.0";
        }
        return hasOwnAddress(url) ? ADDRESS : hostOf(url);
    }

    private static boolean hasOwnAddress(String url) {
        return !EtcdOptionTranslator.isLoopback(url) && !hostOf(url).matches("|0\\.0\\.0\\.0|\\[::]");
    }

    private static String hostOf(String url) {
        return url.replaceFirst("^\\w+://(.*):.*", "$1");
    }

    private static String portOf(String url) {
        return url.substring(url.lastIndexOf(':') + 1);
    }

    private static String withHost(String host, String url) {
        return url.replaceFirst("//.*:", Matcher.quoteReplacement("//" + host + ":"));
    }

    private static Optional<String> needOf(String name, String value) {
        if (!SettingChanges.shown(name, value).equals(value)) {
            return Optional.of("the value of " + name + " in place of ***");
        }
        if (value.contains("//" + ADDRESS + ":")) {
            return Optional.of("its own address in place of " + ADDRESS);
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
