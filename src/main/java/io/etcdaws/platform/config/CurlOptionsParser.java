package io.etcdaws.platform.config;

import io.etcdaws.platform.os.ShellWordSplitter;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Reads the TLS options in {@code ETCD_CURLOPTS}, a variable of etcd-aws-cluster. */
final class CurlOptionsParser {
    private static final String VARIABLE = "ETCD_CURLOPTS";
    private static final String ORIGIN = "environment variable " + VARIABLE;

    private CurlOptionsParser() {}

    /** Any option that is not supported causes a {@link ConfigurationException}. */
    static List<ConfiguredValue> parse(String options) {
        List<ConfiguredValue> given = new ArrayList<>();
        Iterator<String> words = split(options).iterator();
        while (words.hasNext()) {
            given.add(parseOption(words.next(), words));
        }
        return given;
    }

    private static List<String> split(String options) {
        try {
            return ShellWordSplitter.split(options);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException("cannot parse " + VARIABLE + ": " + e.getMessage());
        }
    }

    private static ConfiguredValue parseOption(String word, Iterator<String> rest) {
        int equals = word.indexOf('=');
        boolean joined = word.startsWith("--") && equals > 0;
        String option = joined ? word.substring(0, equals) : word;
        if (option.equals("-k") || option.equals("--insecure")) {
            return new ConfiguredValue("etcd.tls.insecure-skip-verify", "true", ORIGIN + ", " + option);
        }
        String key = switch (option) {
            case "--cacert" -> "etcd.tls.ca-file";
            case "--cert" -> "etcd.tls.cert-file";
            case "--key" -> "etcd.tls.key-file";
            default ->
                throw new ConfigurationException(VARIABLE + " contains " + shown(option)
                        + ", which is not supported. Supported are --cacert, --cert, --key and -k (--insecure)");
        };
        String value = joined ? word.substring(equals + 1) : rest.hasNext() ? rest.next() : "";
        return new ConfiguredValue(key, requireFile(option, value), ORIGIN + ", " + option);
    }

    /** Only the name of the option, because a password may follow. */
    private static String shown(String option) {
        if (option.startsWith("--")) {
            return option;
        }
        if (!option.startsWith("-")) {
            return "a word that is not an option";
        }
        return option.length() > 2 ? option.substring(0, 2) + "…" : option;
    }

    private static String requireFile(String option, String value) {
        if (value.isEmpty()) {
            throw new ConfigurationException(VARIABLE + " contains " + option + " without a file");
        }
        if (option.equals("--cert") && value.indexOf(':') >= 0) {
            // The value may contain a password.
            throw new ConfigurationException(VARIABLE + " contains --cert with a password (file:password), which is"
                    + " not supported. Use a key without a password");
        }
        return value;
    }
}
