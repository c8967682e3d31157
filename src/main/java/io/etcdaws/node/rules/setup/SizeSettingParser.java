package io.etcdaws.node.rules.setup;

import io.etcdaws.model.etcd.GoInteger;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the sizes among etcd's settings. etcd does not start if one has a unit. */
final class SizeSettingParser {
    private static final Pattern WITH_UNIT =
            Pattern.compile("(?i)(\\d{1,10}(?:\\.\\d{1,3})?)\\h*(?:([kmgt])ib?|b|bytes)");

    private SizeSettingParser() {}

    static boolean isSize(String variable) {
        return variable.matches("ETCD_(QUOTA_BACKEND|MAX_REQUEST)_BYTES");
    }

    /** Turns {@code 8GiB} into a number. Any other text stays, also {@code 8GB}, which people use for two sizes. */
    static String inBytes(String text) {
        Matcher size =
                WITH_UNIT.matcher(EnvironmentFileBuilder.withoutOwnQuotes(text).strip());
        if (!size.matches()) {
            return text;
        }
        int power = size.group(2) == null ? 0 : 1 + "kmgt".indexOf(size.group(2).toLowerCase(Locale.ROOT));
        double bytes = Math.scalb(Double.parseDouble(size.group(1)), 10 * power);
        return bytes < 0x1p53 ? Long.toString((long) Math.ceil(bytes)) : text;
    }

    /** Whether it is empty, or an integer for Go. */
    static boolean isReadByEtcd(String text) {
        String value = EnvironmentFileBuilder.withoutOwnQuotes(text);
        return value.isEmpty() || GoInteger.parse(value).isPresent();
    }
}
