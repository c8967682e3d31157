package io.etcdaws.model.etcd;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

    /** By name. A flag overrides a variable and an earlier flag, and an empty variable counts as not set. */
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
                options.put(flag.group(1), new EtcdOption(flag.group(1), value, "the flag --" + flag.group(1)));
            }
        }
        options.values().removeIf(option -> option.value().isEmpty());
        return options;
    }

    public String variable() {
        return "ETCD_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    public List<String> values() {
        return Stream.of(value.split(",")).map(String::strip).toList();
    }

    public boolean isOn() {
        return value.matches("(?i)1|t|true");
    }

    public EtcdOption with(String other) {
        return new EtcdOption(name, other, origin);
    }
}
