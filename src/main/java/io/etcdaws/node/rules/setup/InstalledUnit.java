package io.etcdaws.node.rules.setup;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files of a unit that an operator or a package has installed, merged as systemd merges them.
 *
 * @param name such as {@code etcd.service}
 * @param file the path of its file; empty if there is none, or if {@code setup} replaces it
 * @param dropIns the paths of its drop-ins, apart from those of etcd-aws
 * @param texts by path, the content of those files and of the {@link #namedFiles}
 */
public record InstalledUnit(String name, Optional<String> file, List<String> dropIns, Map<String, String> texts) {
    static final String USUAL_DROP_IN = NodePaths.UNITS + "/" + SystemdUnits.DROP_IN;

    private static final Pattern CONFIGURATION_FILE =
            Pattern.compile("(?:-config-file(?:=|\\s+)|\\bETCD_CONFIG_FILE=)[\"']?([^\\s;\"']+)");
    private static final String SERVER =
            "etcd(?:-v?[\\d.]+)?(?![\"']?\\h+[\"']?(?:gateway|grpc-proxy|--?version))(?=[\\s\"']|$)";
    private static final Pattern SERVER_IN_COMMAND = Pattern.compile(
            "(?:(?:^|\\b(?:exec|env|sh\\h+-\\w*c)\\h+)[-@:+!\"']*(?:\\w+=\\S*\\h+)*(?:[^\\s=]*/)?|bin/)" + SERVER);
    /** A script may also install etcd, so only the first word of a command counts. */
    private static final Pattern SERVER_IN_SCRIPT = Pattern.compile(
            "(?m)^\\h*(?:exec\\h+[\"']?(?:[^\\s=]*/)?" + SERVER + "|(?:[^\\s=]*/)?" + SERVER + "\"?\\h+\"?[-$])");

    private static final Pattern FLAG = Pattern.compile("(?:^|[\\s\"'=(])--?([a-z][a-z0-9-]*)");
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{?(\\w+)");
    private static final Pattern SPECIFIER = Pattern.compile("%([%a-zA-Z])");

    /** The files of variables, scripts and configuration files that the {@link #texts} name so far. A path can have wildcards. */
    public List<String> namedFiles() {
        return Stream.of(variableFiles(USUAL_DROP_IN), scripts(USUAL_DROP_IN), configurationFiles(USUAL_DROP_IN))
                .flatMap(List::stream)
                .filter(path -> path.startsWith("/") && !isOwnFile(path))
                .toList();
    }

    /** Returns whether etcd-aws writes this file of variables. */
    public static boolean isOwnFile(String path) {
        return List.of(NodePaths.PEERS_FILE, NodePaths.STATE_PEERS_FILE, NodePaths.ETCD_SETTINGS)
                .contains(path);
    }

    /** Returns whether it starts a member of etcd. */
    public boolean runsEtcd() {
        return valuesOf("ExecStart", USUAL_DROP_IN).stream().anyMatch(SERVER_IN_COMMAND.asPredicate())
                || scripts(USUAL_DROP_IN).stream()
                        .map(path -> joinLines(textOf(path)))
                        .anyMatch(SERVER_IN_SCRIPT.asPredicate());
    }

    /** Returns the names of the flags that follow etcd's program, in its command or in a variable that the command uses. */
    List<String> flagsOfEtcd(String addedDropIn) {
        String arguments = Stream.concat(
                        valuesOf("ExecStart", addedDropIn).stream().flatMap(it -> restAfter(SERVER_IN_COMMAND, it)),
                        scripts(addedDropIn).stream()
                                .flatMap(path -> joinLines(textOf(path)).lines())
                                .flatMap(it -> restAfter(SERVER_IN_SCRIPT, it)))
                .collect(Collectors.joining("\n"));
        String start = joinLines(start(addedDropIn));
        Stream<String> values = found(REFERENCE, arguments).stream()
                .flatMap(variable -> found(Pattern.compile("\\b" + variable + "=(.*)"), start).stream());
        return Stream.concat(Stream.of(arguments), values)
                .flatMap(it -> found(FLAG, it).stream())
                .toList();
    }

    /** The match may have taken the first character of the arguments. */
    private static Stream<String> restAfter(Pattern program, String line) {
        return program.matcher(line).results().limit(1).map(it -> line.substring(it.end() - 1));
    }

    /** Returns whether the unit or its script may keep this variable from etcd. */
    boolean mayUnset(String variable, String addedDropIn) {
        String removals = start(addedDropIn) + "\nunset " + String.join(" ", valuesOf("UnsetEnvironment", addedDropIn));
        return Pattern.compile("\\benv\\h+-i\\b|(\\bunset|\\h-u)\\b.*\\b" + variable + "\\b")
                .matcher(removals)
                .find();
    }

    /** The same as {@link #start}, with the content of a configuration file. */
    String startWithFiles() {
        return Stream.concat(
                        Stream.of(start(USUAL_DROP_IN)), namedFiles().stream().map(this::textOf))
                .collect(Collectors.joining("\n"));
    }

    /** All text that can give etcd an option, after etcd-aws has added a drop-in. */
    String start(String addedDropIn) {
        return Stream.of(
                        valuesOf("ExecStart", addedDropIn).stream(),
                        valuesOf("Environment", addedDropIn).stream(),
                        Stream.concat(variableFiles(addedDropIn).stream(), scripts(addedDropIn).stream())
                                .map(this::textOf))
                .flatMap(part -> part)
                .collect(Collectors.joining("\n"));
    }

    List<String> configurationFiles(String addedDropIn) {
        return found(CONFIGURATION_FILE, start(addedDropIn));
    }

    List<String> variableFiles(String addedDropIn) {
        return valuesOf("EnvironmentFile", addedDropIn).stream()
                .map(it -> it.replaceFirst("^-", ""))
                .toList();
    }

    private List<String> scripts(String addedDropIn) {
        return valuesOf("ExecStart", addedDropIn).stream()
                .map(it -> it.replaceFirst("^[-@:+!]*(?:\\S*/(?:ba|da)?sh\\s+(?=/))?(\\S*).*", "$1"))
                .toList();
    }

    /** Drop-ins count in the order of their names, and an empty value removes the earlier ones. */
    List<String> valuesOf(String key, String addedDropIn) {
        Stream<String> paths = Stream.concat(
                file.stream(),
                Stream.concat(dropIns.stream(), Stream.of(addedDropIn))
                        .sorted(Comparator.comparing(InstalledUnit::nameOf)));
        String all = paths.map(path -> path.equals(addedDropIn) ? essenceOf(addedDropIn) : textOf(path))
                .collect(Collectors.joining("\n"));
        List<String> values = new ArrayList<>();
        for (String value : found(Pattern.compile("(?m)^\\h*" + key + "\\h*=(.*)"), joinLines(all))) {
            if (value.isBlank()) {
                values.clear();
            } else {
                values.add(SPECIFIER
                        .matcher(value.strip())
                        .replaceAll(it -> Matcher.quoteReplacement(specifier(it.group(1)))));
            }
        }
        return values;
    }

    /** One that depends on the machine, such as the host's name, becomes a wildcard. So all files count that it could mean. */
    private String specifier(String letter) {
        return switch (letter) {
            case "%" -> "%";
            case "n" -> name;
            case "N" -> name.replaceFirst("\\.service$", "");
            case "p", "P" -> name.replaceFirst("(@.*)?\\.service$", "");
            case "i" -> instance();
            case "I" -> instance().replace('-', '/').replaceAll("\\\\x..", "*");
            case "E" -> "/etc";
            case "S" -> "/var/lib";
            case "t" -> "/run";
            default -> "*";
        };
    }

    private String instance() {
        return name.replaceAll("^[^@]*@?|\\.service$", "");
    }

    private static String essenceOf(String addedDropIn) {
        return (addedDropIn.equals(UnitOverride.FILE)
                        ? "ExecStart=\nUnsetEnvironment=\nEnvironment=\nEnvironmentFile=\n"
                        : "")
                + "EnvironmentFile=" + NodePaths.PEERS_FILE;
    }

    private static String joinLines(String text) {
        return text.replaceAll("\\\\\\R", " ");
    }

    /** Without comments. */
    String textOf(String path) {
        return texts.getOrDefault(path, "").replaceAll("(?m)^\\h*[#;].*\\R?", "");
    }

    static String nameOf(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** The first group of each match. */
    public static List<String> found(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(it -> it.group(1)).toList();
    }
}
