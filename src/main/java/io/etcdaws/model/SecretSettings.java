package io.etcdaws.model;

import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Finds the settings that no other user of a node should read. */
public final class SecretSettings {
    /** A path or the name of a cluster token is no secret. */
    private static final Pattern NAME =
            Pattern.compile("(?i).*(PASSWORD|PASSWD|SECRET|SECRET_ACCESS_KEY|SESSION_TOKEN)");

    /** A URL with a login, with or without its scheme, or an option of Java such as {@code -Djavax.net.ssl.trustStorePassword=}. */
    private static final Pattern VALUE = Pattern.compile("(?is).*(:.*@|passw(or)?d=.).*");

    private SecretSettings() {}

    public static Map<String, String> in(Map<String, String> settings) {
        Map<String, String> secrets = new TreeMap<>(settings);
        secrets.entrySet()
                .removeIf(it -> it.getValue().isEmpty()
                        || !(NAME.matcher(it.getKey()).matches()
                                || VALUE.matcher(it.getValue()).matches()));
        return secrets;
    }
}
