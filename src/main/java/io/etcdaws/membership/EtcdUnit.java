package io.etcdaws.membership;

import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.config.EnvironmentFile;
import io.etcdaws.platform.os.SystemdQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * etcd's unit as systemd has loaded it.
 *
 * @param words of its command, in which systemd has not replaced the variables yet
 * @param variables without those that a file may override which this user cannot read
 * @param hasAllVariables whether each file of variables was read
 * @param unset the variables that systemd removes, whatever sets them
 * @param loadsPeersFile whether the peers file is one of its files of variables
 */
record EtcdUnit(
        List<String> words,
        Map<String, String> variables,
        boolean hasAllVariables,
        List<String> unset,
        boolean loadsPeersFile) {
    private static final Pattern COMMAND = Pattern.compile("argv\\[]=(.*?) ; ignore_errors=");
    private static final Pattern FILE = Pattern.compile("(.+) \\(ignore_errors=\\w+\\)");
    private static final Pattern ASSIGNMENT = Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"|(\\S+)");
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3}|x\\p{XDigit}{2}|.)");
    private static final Pattern SHELL_WITH_ETCD =
            Pattern.compile("\\S*/(ba|da)?sh -c \"?(GO\\w+=\\S* )*(exec )?(\\S*/)?etcd [^;&|<>]*");
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{?(\\w+)}?");

    /** Asks systemd for the unit of etcd that reads this peers file. Any other unit may run an etcd that etcd-aws does not manage. */
    static Optional<EtcdUnit> reading(Path peersFile) {
        return among(
                SystemdQuery.outputOrEmpty(
                        "systemctl",
                        "show",
                        "--property=ExecStart,Environment,EnvironmentFiles,UnsetEnvironment",
                        "etcd.service",
                        "etcd*.service"),
                peersFile);
    }

    /** Returns the variables that systemd gives to all units, such as those of {@code DefaultEnvironment=}. */
    static Map<String, String> defaultVariables() {
        return environmentIn(SystemdQuery.outputOrEmpty("systemctl", "show-environment"));
    }

    /** Reads the output of {@code systemctl show-environment}, which prints a value with special characters as {@code $'...'}. */
    static Map<String, String> environmentIn(String shown) {
        Map<String, String> variables = new HashMap<>();
        shown.lines()
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> variables.put(parts[0], withoutShellQuotes(parts[1])));
        return variables;
    }

    private static String withoutShellQuotes(String value) {
        if (!value.matches("\\$'.*'")) {
            return value;
        }
        return ESCAPE.matcher(value.substring(2, value.length() - 1))
                .replaceAll(it -> Matcher.quoteReplacement(unescaped(it.group(1))));
    }

    private static String unescaped(String escape) {
        if (escape.length() > 1) {
            boolean hex = escape.startsWith("x");
            return Character.toString(Integer.parseInt(escape.substring(hex ? 1 : 0), hex ? 16 : 8));
        }
        int control = "abtnvfr".indexOf(escape);
        return control < 0 ? escape : Character.toString(7 + control);
    }

    /** Reads the output of {@code systemctl show}, which has a paragraph for each unit. */
    static Optional<EtcdUnit> among(String shown, Path peersFile) {
        return Stream.of(shown.split("\n\n"))
                .filter(unit -> Stream.of(unit.split("[\\s=\"']+")).anyMatch(word -> isSameFile(word, peersFile)))
                .map(unit -> parse(unit, peersFile))
                .filter(unit -> unit.words.stream().noneMatch(word -> word.matches("gateway|(.*/)?etcd-aws(\\.jar)?")))
                .findFirst();
    }

    private static EtcdUnit parse(String unit, Path peersFile) {
        Map<String, String> variables = assignments(String.join(" ", valuesOf("Environment", unit)));
        boolean hasAll = true;
        boolean loadsPeersFile = false;
        for (String line : valuesOf("EnvironmentFiles", unit)) {
            String file = FILE.matcher(line).replaceFirst("$1");
            loadsPeersFile |= isSameFile(file, peersFile);
            Optional<List<EnvironmentFile.Assignment>> read =
                    isSameFile(file, peersFile) ? Optional.of(List.of()) : read(file);
            if (read.isEmpty()) {
                variables.clear();
                hasAll = false;
            }
            read.orElse(List.of()).forEach(it -> variables.put(it.name(), it.value()));
        }
        List<String> unset = wordsOf(String.join(" ", valuesOf("UnsetEnvironment", unit)));
        variables.entrySet().removeIf(it -> isUnset(it, unset));
        String command = COMMAND.matcher(unit)
                .results()
                .map(it -> it.group(1))
                .findFirst()
                .orElse("");
        return new EtcdUnit(wordsOf(command), variables, hasAll, unset, loadsPeersFile);
    }

    private static boolean isUnset(Map.Entry<String, String> variable, List<String> unset) {
        return unset.contains(variable.getKey()) || unset.contains(variable.getKey() + "=" + variable.getValue());
    }

    /** Returns the unit's variables, and those of {@code defaults} that it neither sets nor removes. */
    Map<String, String> variablesOver(Map<String, String> defaults) {
        Map<String, String> all = new HashMap<>(defaults);
        all.putAll(variables);
        all.entrySet().removeIf(it -> isUnset(it, unset));
        return all;
    }

    /** A missing file has no variables. A path with a wildcard counts as unreadable. */
    private static Optional<List<EnvironmentFile.Assignment>> read(String file) {
        try {
            if (file.matches(".*[*?\\[].*")) {
                return Optional.empty();
            }
            return Optional.of(
                    Files.notExists(Path.of(file))
                            ? List.of()
                            : EnvironmentFile.read(Path.of(file)).assignments());
        } catch (ConfigurationException | InvalidPathException e) {
            return Optional.empty();
        }
    }

    /** Whether the command is etcd itself. A script or a container may add options, and may see other files. */
    boolean runsEtcdDirectly() {
        return !words.isEmpty() && words.get(0).matches("(.*/)?etcd2?");
    }

    /** Whether etcd is certain to get all flags of the command, and all variables of the unit and of the peers file. */
    boolean passesAllOn() {
        return loadsPeersFile
                && (runsEtcdDirectly()
                        || SHELL_WITH_ETCD.matcher(String.join(" ", words)).matches());
    }

    /** Returns the arguments with the values of these variables. A variable that is missing there is empty. */
    List<String> arguments(Map<String, String> values) {
        return words.stream().skip(1).flatMap(word -> expand(word, values)).toList();
    }

    /** systemd splits only a word such as {@code $FLAGS}. A shell splits all that has no quotes. */
    private Stream<String> expand(String word, Map<String, String> values) {
        String expanded = REFERENCE
                .matcher(word)
                .replaceAll(it -> Matcher.quoteReplacement(values.getOrDefault(it.group(1), "")))
                .replaceAll("[\"']", "");
        return runsEtcdDirectly() && !word.matches("\\$\\w+") ? Stream.of(expanded) : wordsOf(expanded).stream();
    }

    private static List<String> valuesOf(String property, String unit) {
        return unit.lines()
                .filter(line -> line.startsWith(property + "="))
                .map(line -> line.substring(property.length() + 1))
                .toList();
    }

    private static Map<String, String> assignments(String text) {
        Map<String, String> variables = new HashMap<>();
        ASSIGNMENT
                .matcher(text)
                .results()
                .map(it -> it.group(1) == null ? it.group(2) : it.group(1).replaceAll("\\\\(.)", "$1"))
                .map(it -> it.split("=", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> variables.put(parts[0], parts[1]));
        return variables;
    }

    private static List<String> wordsOf(String text) {
        return Stream.of(text.split("\\s+")).filter(word -> !word.isEmpty()).toList();
    }

    /** Also before the first start, when the peers file is missing, or a link that leads nowhere. */
    private static boolean isSameFile(String word, Path peersFile) {
        try {
            return word.startsWith("/")
                    && (targetOf(Path.of(word)).equals(targetOf(peersFile))
                            || Files.isSameFile(Path.of(word), peersFile));
        } catch (IOException | InvalidPathException e) {
            return false;
        }
    }

    private static Path targetOf(Path file) throws IOException {
        return (Files.isSymbolicLink(file) ? file.resolveSibling(Files.readSymbolicLink(file)) : file).normalize();
    }
}
