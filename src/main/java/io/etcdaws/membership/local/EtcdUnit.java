package io.etcdaws.membership.local;

import io.etcdaws.membership.rules.settings.CheckedOption;
import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.config.EnvironmentFile;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * etcd's unit as systemd has loaded it.
 *
 * @param words of its command, in which systemd has not replaced the variables yet
 * @param variables without those that a file may override which this user cannot read
 * @param hasAllVariables whether each file of variables was read
 * @param getsMoreVariables whether a missing file of variables may be written just before etcd starts
 * @param runsOnce whether etcd-aws runs in this unit before etcd, and so has its variables
 * @param unset the variables that systemd removes, whatever sets them
 * @param loadsPeersFile whether the peers file is one of its files of variables
 */
record EtcdUnit(
        List<String> words,
        Map<String, String> variables,
        boolean hasAllVariables,
        boolean getsMoreVariables,
        boolean runsOnce,
        List<String> unset,
        boolean loadsPeersFile) {
    /** The properties of a unit that {@link #among} reads. */
    static final String PROPERTIES = "ExecStart,ExecStartPre,Environment,EnvironmentFiles,UnsetEnvironment";

    /** Stands for the text that a shell gets from a command. */
    private static final String UNKNOWN = "\0";

    private static final Pattern SUBSTITUTION = Pattern.compile("\\$\\((?:[^()]++|\\([^()]*+\\))*+\\)|`[^`]*+`");
    private static final Pattern COMMAND = Pattern.compile("argv\\[]=(.*?) ; ignore_errors=");
    private static final Pattern FILE = Pattern.compile("(.+) \\(ignore_errors=\\w+\\)");
    private static final Pattern ASSIGNMENT = Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"|(\\S+)");
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3}|x\\p{XDigit}{2}|.)");
    private static final Pattern SHELL_WITH_ETCD =
            Pattern.compile("\\S*/(ba|da)?sh -c \"?(GO\\w+=\\S* )*(exec )?(\\S*/)?etcd [^;&|<>]*");
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{?(\\w+)}?");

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

    /** Reads the output of {@code systemctl show}, which has a paragraph for each unit. A unit without the peers file may run an etcd that etcd-aws does not manage. */
    static Optional<EtcdUnit> among(String shown, Path peersFile) {
        return Stream.of(shown.split("\n\n"))
                .filter(unit -> Stream.of(
                                unit.replaceAll("(?m)^ExecStartPre=.*", "").split("[\\s=\"']+"))
                        .anyMatch(word -> isSameFile(word, peersFile)))
                .map(unit -> parse(unit, peersFile))
                .filter(unit -> unit.words.stream().noneMatch(word -> word.matches("gateway|(.*/)?etcd-aws(\\.jar)?")))
                .findFirst();
    }

    private static EtcdUnit parse(String unit, Path peersFile) {
        Map<String, String> variables = assignments(String.join(" ", valuesOf("Environment", unit)));
        boolean hasAll = true;
        boolean getsMore = false;
        boolean loadsPeersFile = false;
        List<String> preparations = valuesOf("ExecStartPre", unit);
        boolean prepares = preparations.stream().anyMatch(it -> !it.contains("etcd-aws"));
        for (String line : valuesOf("EnvironmentFiles", unit)) {
            String file = FILE.matcher(line).replaceFirst("$1");
            loadsPeersFile |= isSameFile(file, peersFile);
            Optional<List<EnvironmentFile.Assignment>> read =
                    isSameFile(file, peersFile) ? Optional.of(List.of()) : read(file);
            // Packages name optional files that never exist.
            boolean isComing = !isSameFile(file, peersFile)
                    && !new File(file).exists()
                    && (prepares || file.matches("(/var)?/run/.*") || line.endsWith("=no)"));
            if (read.isEmpty() || isComing) {
                // An option that can cost data counts until it is known to be overridden.
                variables.keySet().retainAll(Set.of(CheckedOption.FORCE_NEW_CLUSTER.variable()));
                hasAll = false;
                getsMore |= isComing && read.isPresent();
            }
            read.orElse(List.of()).forEach(it -> variables.put(it.name(), it.value()));
        }
        List<String> unset = wordsOf(String.join(" ", valuesOf("UnsetEnvironment", unit)));
        variables.entrySet().removeIf(it -> isUnset(it, unset));
        String command = COMMAND.matcher(String.join("\n", valuesOf("ExecStart", unit)))
                .results()
                .map(it -> it.group(1))
                .findFirst()
                .orElse("");
        boolean runsOnce = preparations.stream().anyMatch(it -> it.contains("etcd-aws") && it.contains("--once"));
        return new EtcdUnit(wordsOf(command), variables, hasAll, getsMore, runsOnce, unset, loadsPeersFile);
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
        } catch (ConfigurationException | InvalidPathException _) {
            return Optional.empty();
        }
    }

    /** Whether the command is etcd itself. A script or a container may add options, and may see other files. */
    boolean runsEtcdDirectly() {
        return !words.isEmpty() && words.getFirst().matches("(.*/)?etcd2?");
    }

    /** Whether etcd is certain to get all flags of the command, and all variables of the unit and of the peers file. */
    boolean passesAllOn() {
        return loadsPeersFile
                && (runsEtcdDirectly()
                        || SHELL_WITH_ETCD.matcher(String.join(" ", words)).matches());
    }

    /** Returns etcd's program as the command names it, also behind a shell. */
    Optional<String> program() {
        return words.stream()
                .map(word -> word.replace("\"", ""))
                .filter(word -> word.matches("(.*/)?etcd2?") && (runsEtcdDirectly() || passesAllOn()))
                .findFirst();
    }

    /** Whether Docker reads etcd's initial cluster from the peers file. */
    boolean givesDockerTheFile(Path peersFile) {
        List<String> split = wordsOf(String.join(" ", words).replaceAll("[=\"']", " "));
        return split.stream().anyMatch(word -> word.matches("(.*/)?docker"))
                && split.stream().noneMatch(word -> word.matches("ETCD_INITIAL_CLUSTER|--?initial-cluster"))
                && IntStream.range(1, split.size())
                        .anyMatch(at -> split.get(at - 1).equals("--env-file") && isSameFile(split.get(at), peersFile));
    }

    /** Returns the arguments with the values of these variables. A variable that is missing there is empty, and so is a value that a shell computes. */
    List<String> arguments(Map<String, String> values) {
        List<String> known = runsEtcdDirectly()
                ? words
                : wordsOf(SUBSTITUTION.matcher(String.join(" ", words)).replaceAll(UNKNOWN));
        List<String> arguments = new ArrayList<>();
        for (String word :
                known.stream().skip(1).flatMap(it -> expand(it, values)).toList()) {
            int last = arguments.size() - 1;
            if (!word.contains(UNKNOWN)) {
                arguments.add(word);
            } else if (word.matches("--?[a-z][a-z0-9-]*=.*")) {
                arguments.add(word.substring(0, word.indexOf('=') + 1));
            } else if (last >= 0 && arguments.get(last).matches("--?(?!force-new-cluster$)[a-z][a-z0-9-]*")) {
                arguments.set(last, arguments.get(last) + "=");
            }
        }
        return arguments;
    }

    /** systemd splits only a word such as {@code $FLAGS}. A shell splits all that has no quotes. */
    private Stream<String> expand(String word, Map<String, String> values) {
        String expanded = REFERENCE
                .matcher(word)
                .replaceAll(it -> Matcher.quoteReplacement(values.getOrDefault(it.group(1), "")))
                .replaceAll("[\"']", "");
        return runsEtcdDirectly() && !word.matches("\\$\\w+") ? Stream.of(expanded) : wordsOf(expanded).stream();
    }

    static List<String> valuesOf(String property, String unit) {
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
        } catch (IOException | InvalidPathException _) {
            return false;
        }
    }

    private static Path targetOf(Path file) throws IOException {
        return (Files.isSymbolicLink(file) ? file.resolveSibling(Files.readSymbolicLink(file)) : file).normalize();
    }
}
