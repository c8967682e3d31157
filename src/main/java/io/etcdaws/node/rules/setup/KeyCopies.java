package io.etcdaws.node.rules.setup;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the copies of keys and certificates that only root may read. etcd and etcd-aws use these copies, so the originals keep their
 * owner, and an installer can renew them as before.
 */
public final class KeyCopies {
    /** Has the path of an original in each line. */
    public static final String LIST = NodePaths.CONFIGURATION + "/copies.list";
    /** The same for the unused copies that {@code setup} could not delete yet. Their unit deletes them while etcd is stopped. */
    public static final String UNUSED = NodePaths.CONFIGURATION + "/copies.unused";

    public static final String DIRECTORY = NodePaths.CONFIGURATION + "/copies";
    /** The variables that name such a file. */
    public static final String FILE_VARIABLE = "ETCD_.*(CA|CERT|KEY|CRL|PASSWORD|TOKEN)_FILE";
    /** In etcd's option for tokens. The second group is a path. */
    public static final Pattern TOKEN_KEY = Pattern.compile("((?:priv|pub)-key=)([^,]+)");

    public static final String TOKEN_PRIVATE_KEY = "priv-key=";
    public static final String TOKEN_PUBLIC_KEY = "pub-key=";

    public static final List<String> UNITS = List.of("etcd-aws-copies.service", "etcd-aws-copies.timer");

    private KeyCopies() {}

    public static String copyOf(String original) {
        return DIRECTORY + original;
    }

    /** Whether these settings or variables have the path of an original's copy. */
    public static boolean namesCopy(String text, String original) {
        return Pattern.compile(Pattern.quote(copyOf(original)) + "(?![\\w.-])")
                .matcher(text.replaceAll("/(\\.?/)+", "/"))
                .find();
    }

    /** The step of {@code setup} that copies these files. */
    public static String describe(List<String> originals) {
        return "keep copies for etcd's user of " + String.join(", ", originals);
    }

    /** The files that the options name, by their variable. The keys of tokens have the names {@link #TOKEN_PRIVATE_KEY} and {@link #TOKEN_PUBLIC_KEY}. */
    public static Map<String, String> namedIn(SetupOptions options) {
        Map<String, String> files = new TreeMap<>();
        withPaths(options, (name, file) -> {
            files.put(name, file);
            return file;
        });
        return files;
    }

    public static List<String> originalsIn(SetupOptions options) {
        return namedIn(options).values().stream().distinct().sorted().toList();
    }

    /** The originals that may need a copy. etcd-aws gives its own certificates to etcd's user. */
    public static List<String> candidatesIn(SetupOptions options, TlsMode tls) {
        return options.describesMember() && !tls.isOn() ? originalsIn(options) : List.of();
    }

    /**
     * The originals that get a copy. The installer of an etcd that ran as root may give its next keys to root alone. For the same reason,
     * etcd keeps copies once it has had them.
     */
    public static List<String> required(
            SetupOptions options, TlsMode tls, boolean etcdReadsAll, boolean ranAsRoot, boolean hadCopies) {
        return !etcdReadsAll || ranAsRoot || hadCopies ? candidatesIn(options, tls) : List.of();
    }

    /** The options with a copy in place of each original. */
    public static SetupOptions usedBy(SetupOptions options) {
        return withPaths(options, (_, file) -> copyOf(file));
    }

    /** The change gets the name and the path of each file. */
    private static SetupOptions withPaths(SetupOptions options, BinaryOperator<String> change) {
        BinaryOperator<String> ofPlainPath =
                (name, path) -> path.matches("/(?!(.*/)?\\.\\./).+") ? change.apply(name, path) : path;
        List<String> words = new ArrayList<>(options.toStore(Optional.empty()));
        for (int at = 1; at < words.size(); at++) {
            if (words.get(at - 1).matches("--(etcd-)?set")) {
                String[] pair = words.get(at).split("=", 2);
                String value = EnvironmentFileBuilder.withoutOwnQuotes(pair[1]);
                if (pair[0].matches(FILE_VARIABLE)) {
                    words.set(at, pair[0] + "=" + ofPlainPath.apply(pair[0], value));
                } else if (pair[0].equals("ETCD_AUTH_TOKEN")) {
                    String changed = TOKEN_KEY
                            .matcher(value)
                            .replaceAll(it -> Matcher.quoteReplacement(
                                    it.group(1) + ofPlainPath.apply(it.group(1), it.group(2))));
                    words.set(at, pair[0] + "=" + changed);
                }
            }
        }
        return new SetupOptions(words, "/", List::of);
    }
}
