package io.etcdaws.model.etcd;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * An option of etcd.
 *
 * @param name that of its flag, such as {@code data-dir}
 * @param origin for the operator, such as "the flag --data-dir"
 */
public record EtcdOption(String name, String value, String origin) {
    /** etcd takes only flags, so any other word is the value of the flag before it. */
    private static final Pattern FLAG = Pattern.compile("(?s)--?([a-z][^=]*)(?:=(.*))?");

    /** By name. A flag overrides an earlier flag, and an empty value counts as not set. Of a flag and its variable, the flag is returned. */
    public static Map<String, EtcdOption> ofProcess(List<String> arguments, Map<String, String> environment) {
        Map<String, EtcdOption> options = new TreeMap<>();
        environment.forEach((variable, value) -> {
            if (variable.matches("ETCD_[A-Z0-9_]+") && !value.isEmpty()) {
                String name = variable.substring("ETCD_".length())
                        .toLowerCase(Locale.ROOT)
                        .replace('_', '-');
                options.put(name, new EtcdOption(name, value, "the variable " + variable));
            }
        });
        for (int at = 0; at < arguments.size(); at++) {
            Matcher flag = FLAG.matcher(arguments.get(at));
            if (flag.matches()) {
                String next = at + 1 < arguments.size() ? arguments.get(at + 1) : "--";
                String value = Objects.requireNonNullElse(
                        flag.group(2), next.equals("--") || FLAG.matcher(next).matches() ? "true" : next);
                options.put(flag.group(1), ofFlag(flag.group(1), value));
            }
        }
        options.values().removeIf(option -> option.value().isEmpty());
        return options;
    }

    /** Returns the names of the flags, also of those with an empty value. */
    public static List<String> flagsIn(List<String> arguments) {
        return arguments.stream()
                .map(FLAG::matcher)
                .filter(Matcher::matches)
                .map(flag -> flag.group(1))
                .distinct()
                .toList();
    }

    /** Returns whether a word that is no flag follows this flag, as in {@code --name a}. */
    public static boolean hasSeparateValue(String name, List<String> arguments) {
        return IntStream.range(1, arguments.size())
                .anyMatch(at -> arguments.get(at - 1).matches("--?" + name)
                        && !arguments.get(at).startsWith("-"));
    }

    public static EtcdOption ofFlag(String name, String value) {
        return new EtcdOption(name, value, "the flag --" + name);
    }

    public boolean isFlag() {
        return equals(ofFlag(name, value));
    }

    public static String variableOf(String name) {
        return "ETCD_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    public String variable() {
        return variableOf(name);
    }

    public List<String> values() {
        return Stream.of(value.split(",")).map(String::strip).toList();
    }

    public boolean isOn() {
        return value.matches("1|t|T|true|True|TRUE");
    }

    public boolean isOff() {
        return value.matches("0|f|F|false|False|FALSE");
    }

    public EtcdOption with(String other) {
        return new EtcdOption(name, other, origin);
    }
}
