package io.etcdaws.model.etcd;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads etcd's options from a peers file of any format. */
public final class PeersFileOptions {
    /** Matches {@code ETCD_NAME=a}, {@code --name=a} and {@code "name": "a",}. */
    private static final Pattern OPTION = Pattern.compile(
            "\uFEFF?\\s*+(?:export\\s++)?(?:ETCD_|--|\")?([A-Za-z_-]++)\"?\\s*+(?:=|: )\\s*+[\"']?(.*?)[\"']?,?",
            Pattern.DOTALL);

    private PeersFileOptions() {}

    /** The keys are the names of etcd's flags, such as {@code initial-cluster}. The last line for an option counts. */
    public static Map<String, String> in(String text) {
        Map<String, String> options = new HashMap<>();
        text.lines()
                .map(line -> OPTION.matcher(line.strip()))
                .filter(Matcher::matches)
                .forEach(line ->
                        options.put(line.group(1).toLowerCase(Locale.ROOT).replace('_', '-'), line.group(2)));
        return options;
    }
}
