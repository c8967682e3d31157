package io.etcdaws.model.etcd;

import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a number in a flag or a variable as etcd does: {@code 0x100000}, {@code 04000000} and {@code 1_048_576} are the same. */
public final class GoInteger {
    private static final Pattern FORM = Pattern.compile(
            "([+-]?)(?:0x((?:_?[0-9a-f])++)|0b((?:_?[01])++)|0o?((?:_?[0-7])++)|(0|[1-9](?:_?[0-9])*+))");

    private GoInteger() {}

    /** Returns empty if etcd refuses the text. */
    public static OptionalLong parse(String text) {
        Matcher number = FORM.matcher(text.toLowerCase(Locale.ROOT));
        int[] bases = {16, 2, 8, 10};
        try {
            for (int form = 0; number.matches() && form < bases.length; form++) {
                String digits = number.group(form + 2);
                if (digits != null) {
                    return OptionalLong.of(Long.parseLong(number.group(1) + digits.replace("_", ""), bases[form]));
                }
            }
            return OptionalLong.empty();
        } catch (NumberFormatException _) {
            return OptionalLong.empty();
        }
    }
}
