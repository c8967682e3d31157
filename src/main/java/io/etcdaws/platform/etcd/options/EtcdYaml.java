package io.etcdaws.platform.etcd.options;

import io.etcdaws.platform.files.SizeLimitedReader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;
import org.yaml.snakeyaml.scanner.ScannerImpl;

/**
 * Reads a configuration file of etcd, which may also be JSON. SnakeYAML only parses it, and creates no object that the file names. Plain
 * values get the meaning that Go's library gives them.
 */
public final class EtcdYaml {
    private static final int DEEPEST_NESTING = 20;
    private static final int MOST_ALIASES = 50;
    private static final int MOST_ITEMS = 10_000;
    private static final String TOO_LARGE = "it exceeds a limit: 1 MiB, also with its aliases replaced, " + MOST_ITEMS
            + " items, " + DEEPEST_NESTING + " levels or " + MOST_ALIASES + " aliases";
    private static final Tag PLAIN = new Tag("!plain");
    private static final Pattern INTEGER =
            Pattern.compile("(?i)([-+]?)(?:0x([0-9a-f]+)|0b([01]+)|0o?([0-7]+)|([0-9]+))");
    private static final String FLOAT = "[-+]?(\\.\\d+|\\d+(\\.\\d*)?)([eE][-+]?\\d{1,2})?";
    private static final int LONGEST_NUMBER = 80;

    /** Each mapping is merged once, however many aliases it has. */
    private final IdentityHashMap<Node, Map<String, Node>> mappings = new IdentityHashMap<>();

    private long characters;

    static {
        // JSON may escape a slash. etcd accepts that, but YAML 1.1 does not.
        ScannerImpl.ESCAPE_REPLACEMENTS.putIfAbsent('/', "/");
    }

    private EtcdYaml() {}

    /**
     * The values that are not empty, by keys such as {@code peer-transport-security.cert-file}. Commas join the items of a list.
     *
     * @throws IllegalArgumentException says what it cannot read, without a value
     */
    public static Map<String, String> parse(String text) {
        return documentIn(text).map(new EtcdYaml()::valuesOf).orElse(Map.of());
    }

    /** Returns the keys at the top whose value has quotes. It throws like {@link #parse}. */
    public static Set<String> quotedKeys(String text) {
        return documentIn(text).map(new EtcdYaml()::inLowerCase).orElse(Map.of()).entrySet().stream()
                .filter(it -> it.getValue().getTag().equals(Tag.STR))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private static Optional<Node> documentIn(String text) {
        LoaderOptions limits = new LoaderOptions();
        limits.setCodePointLimit(SizeLimitedReader.MIB);
        limits.setNestingDepthLimit(DEEPEST_NESTING);
        limits.setMaxAliasesForCollections(MOST_ALIASES);
        try {
            // etcd accepts tabs between words, as in JSON, but SnakeYAML does not.
            StreamReader reader = new StreamReader(text.replace('\t', ' '));
            Composer documents = new Composer(new CountingParser(reader, limits), new PlainResolver(), limits);
            return documents.checkNode() ? Optional.of(documents.getNode()) : Optional.empty();
        } catch (MarkedYAMLException e) {
            throw new IllegalArgumentException("line " + (e.getProblemMark().getLine() + 1) + " is not valid YAML", e);
        } catch (ReaderException e) {
            throw new IllegalArgumentException("it has control characters, or is UTF-16. Save it as text in UTF-8", e);
        } catch (YAMLException e) {
            throw new IllegalArgumentException(TOO_LARGE, e);
        }
    }

    /** The library limits the text, but not the number of objects that it becomes. */
    private static final class CountingParser extends ParserImpl {
        private int items;

        CountingParser(StreamReader reader, LoaderOptions limits) {
            super(reader, limits);
        }

        @Override
        public Event getEvent() {
            if (++items > MOST_ITEMS) {
                throw new IllegalArgumentException(TOO_LARGE);
            }
            return super.getEvent();
        }
    }

    /** Leaves the type of a plain value open, because the library's types differ from Go's. */
    private static final class PlainResolver extends Resolver {
        @Override
        public Tag resolve(NodeId kind, String value, boolean implicit) {
            return kind == NodeId.scalar && implicit ? PLAIN : super.resolve(kind, value, implicit);
        }
    }

    private Map<String, String> valuesOf(Node document) {
        Map<String, String> values = new TreeMap<>();
        inLowerCase(document).forEach((key, value) -> {
            if (value instanceof MappingNode) {
                inLowerCase(value).forEach((inner, node) -> values.put(counted(key + ".") + inner, textOf(node)));
            } else {
                values.put(key, textOf(value));
            }
        });
        values.values().removeIf(String::isEmpty);
        return values;
    }

    /** etcd ignores the case of a key. Of two spellings, it takes the one that sorts last. */
    private Map<String, Node> inLowerCase(Node mapping) {
        Map<String, Node> entries = new TreeMap<>();
        entriesOf(mapping).forEach((key, value) -> entries.put(key.toLowerCase(Locale.ROOT), value));
        return entries;
    }

    /** A later key wins, even if a merge key brings it. In a list of merged mappings, the first one wins. */
    private Map<String, Node> entriesOf(Node node) {
        if (!(node instanceof MappingNode mapping) || node.isTwoStepsConstruction()) {
            throw unreadable(node, "needs a mapping that does not contain itself");
        }
        Map<String, Node> entries = mappings.get(node);
        if (entries != null) {
            return entries;
        }
        entries = new TreeMap<>();
        for (NodeTuple entry : mapping.getValue()) {
            String key = textOf(entry.getKeyNode());
            if (key.equals("<<") && entry.getKeyNode().getTag().equals(PLAIN)) {
                List<Node> merged = entry.getValueNode() instanceof SequenceNode list
                        ? list.getValue()
                        : List.of(entry.getValueNode());
                for (int at = merged.size() - 1; at >= 0; at--) {
                    entries.putAll(entriesOf(merged.get(at)));
                }
            } else {
                entries.put(key, entry.getValueNode());
            }
        }
        mappings.put(node, entries);
        return entries;
    }

    private String textOf(Node node) {
        return node instanceof SequenceNode list
                ? list.getValue().stream()
                        .map(item -> counted(textOfItem(item)))
                        .collect(Collectors.joining(","))
                : counted(textOfItem(node));
    }

    /** Each use of an alias counts again. */
    private String counted(String text) {
        characters += text.length();
        if (characters > SizeLimitedReader.MIB) {
            throw new IllegalArgumentException(TOO_LARGE);
        }
        return text;
    }

    /** No option with a flag has a deeper value. */
    private static String textOfItem(Node node) {
        if (!(node instanceof ScalarNode scalar)) {
            return "...";
        }
        if (node.getTag().equals(Tag.STR)) {
            return scalar.getValue();
        }
        if (!Set.of(PLAIN, Tag.INT, Tag.FLOAT, Tag.BOOL, Tag.NULL).contains(node.getTag())) {
            throw unreadable(node, "has a tag that is not supported");
        }
        return switch (scalar.getValue()) {
            case "y", "Y", "yes", "Yes", "YES", "on", "On", "ON", "True", "TRUE" -> "true";
            case "n", "N", "no", "No", "NO", "off", "Off", "OFF", "False", "FALSE" -> "false";
            case "~", "null", "Null", "NULL" -> "";
            default -> numberIn(scalar.getValue()).orElse(scalar.getValue());
        };
    }

    /** In decimal digits, without an exponent. */
    private static Optional<String> numberIn(String word) {
        if (word.length() > LONGEST_NUMBER || word.startsWith("_")) {
            return Optional.empty();
        }
        String digits = word.replace("_", "");
        Matcher integer = INTEGER.matcher(digits);
        int[] bases = {16, 2, 8, 10};
        for (int form = 0; integer.matches() && form < bases.length; form++) {
            if (integer.group(form + 2) != null) {
                return Optional.of(new BigInteger(integer.group(1) + integer.group(form + 2), bases[form]).toString());
            }
        }
        return digits.matches(FLOAT)
                ? Optional.of(new BigDecimal(digits).stripTrailingZeros().toPlainString())
                : Optional.empty();
    }

    private static IllegalArgumentException unreadable(Node node, String problem) {
        return new IllegalArgumentException("line " + (node.getStartMark().getLine() + 1) + " " + problem);
    }
}
