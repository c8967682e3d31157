package io.etcdaws.node.rules.takeover;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the part of YAML that configuration files of etcd use, which includes JSON: mappings, lists of texts, and texts of one line. It
 * refuses all else, so that no value is guessed.
 */
final class SimpleYaml {
    private static final String QUOTED = "\"(?:[^\"\\\\\n]++|\\\\[\"\\\\/])*+\"|'(?:[^'\n]++|'')*+'";
    private static final Pattern SPACE = Pattern.compile("(?:\\s++|#.*+)*+");
    private static final Pattern KEY = Pattern.compile("(?:" + QUOTED + ")\\h*:|[\\w-]+\\h*:(?=\\s|$)");
    private static final String FIRST = "|[^\\s\"'&*!|>%@`?,\\[\\]{}]";
    private static final Pattern TEXT = Pattern.compile(QUOTED + FIRST + "(?:[^\\s:]++|:(?=\\S)|\\h++(?=[^#\\s]))*+");
    private static final Pattern TEXT_IN_BRACKETS = Pattern.compile(QUOTED + FIRST + "[^\\s,\\[\\]{}]*+");
    private static final Pattern ITEM = Pattern.compile("-\\h+");

    private final String text;
    private final Map<String, String> values = new LinkedHashMap<>();
    private int at;

    private SimpleYaml(String text) {
        this.text = text;
    }

    /**
     * The values that are not empty, by keys such as {@code peer-transport-security.cert-file}. Commas join the items of a list.
     *
     * @throws IllegalArgumentException names the line that it cannot read
     */
    static Map<String, String> parse(String text) {
        SimpleYaml yaml = new SimpleYaml(text.replace("\ufeff", ""));
        yaml.take(SPACE);
        yaml.skip("---");
        if (yaml.skip("{")) {
            yaml.readBraces("");
        } else {
            yaml.readMapping("");
        }
        yaml.skip("...");
        if (yaml.hasMore()) {
            throw yaml.unreadable();
        }
        yaml.values.values().removeIf(String::isEmpty);
        return yaml.values;
    }

    private void readMapping(String prefix) {
        int depth = column();
        while (column() == depth && sees(KEY)) {
            int line = startOfLine();
            String key = prefix + readKey();
            boolean isBelow = startOfLine() > line;
            if (isBelow && column() >= depth && sees(ITEM)) {
                readItems(key);
            } else if (isBelow && column() > depth && sees(KEY)) {
                readMapping(key + ".");
            } else if (hasMore() && column() > depth) {
                readValue(key, TEXT);
            } else {
                values.put(key, "");
            }
        }
    }

    private void readItems(String key) {
        List<String> items = new ArrayList<>();
        while (sees(ITEM)) {
            take(ITEM);
            items.add(meaningOf(take(TEXT)));
        }
        values.put(key, String.join(",", items));
    }

    private void readBraces(String prefix) {
        while (!skip("}")) {
            readValue(prefix + readKey(), TEXT_IN_BRACKETS);
            skipCommaUnlessAt("}");
        }
    }

    private void readValue(String key, Pattern plain) {
        if (skip("{")) {
            readBraces(key + ".");
        } else if (skip("[")) {
            List<String> items = new ArrayList<>();
            while (!skip("]")) {
                items.add(meaningOf(take(TEXT_IN_BRACKETS)));
                skipCommaUnlessAt("]");
            }
            values.put(key, String.join(",", items));
        } else {
            values.put(key, meaningOf(take(plain)));
        }
    }

    /** etcd ignores the case of a key. */
    private String readKey() {
        return meaningOf(take(KEY).replaceFirst("\\h*:$", "")).toLowerCase(Locale.ROOT);
    }

    private static String meaningOf(String word) {
        if (word.startsWith("\"") || word.startsWith("'")) {
            String inner = word.substring(1, word.length() - 1);
            return word.startsWith("'") ? inner.replace("''", "'") : inner.replaceAll("\\\\(.)", "$1");
        }
        return switch (word.toLowerCase(Locale.ROOT)) {
            case "y", "yes", "on", "true" -> "true";
            case "n", "no", "off", "false" -> "false";
            case "~", "null" -> "";
            default -> word;
        };
    }

    private void skipCommaUnlessAt(String end) {
        if (!text.startsWith(end, at) && !skip(",")) {
            throw unreadable();
        }
    }

    private boolean skip(String word) {
        boolean found = text.startsWith(word, at);
        if (found) {
            at += word.length();
            take(SPACE);
        }
        return found;
    }

    /** Also takes the space and the comments after it. */
    private String take(Pattern pattern) {
        Matcher found = pattern.matcher(text).region(at, text.length());
        if (!found.lookingAt()) {
            throw unreadable();
        }
        Matcher space = SPACE.matcher(text).region(found.end(), text.length());
        at = space.lookingAt() ? space.end() : found.end();
        return found.group();
    }

    private boolean sees(Pattern pattern) {
        return pattern.matcher(text).region(at, text.length()).lookingAt();
    }

    private boolean hasMore() {
        return at < text.length();
    }

    private int startOfLine() {
        return text.lastIndexOf('\n', at - 1) + 1;
    }

    private int column() {
        return at - startOfLine();
    }

    private IllegalArgumentException unreadable() {
        return new IllegalArgumentException("line " + text.substring(0, at).split("\n", -1).length);
    }
}
