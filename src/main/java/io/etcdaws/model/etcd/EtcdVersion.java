package io.etcdaws.model.etcd;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A version of etcd, without the patch level. */
public record EtcdVersion(int major, int minor) {
    private static final Pattern FORM = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})(?:\\.(\\d{1,9}))?(\\D.*)?");
    private static final Pattern PRINTED = Pattern.compile("(?:etcd Version|etcdctl version): (\\d\\S+)");

    /** Before these releases a defragmentation can corrupt a member. */
    private static final Map<EtcdVersion, Integer> FIXED =
            Map.of(new EtcdVersion(3, 4), 38, new EtcdVersion(3, 5), 23, new EtcdVersion(3, 6), 5);

    /** The version with its patch level in the output of {@code etcd --version} or {@code etcdctl version}. */
    public static Optional<String> printedIn(String output) {
        return PRINTED.matcher(output).results().map(found -> found.group(1)).findFirst();
    }

    /** Reads a version. Unreadable text counts as the oldest version. */
    public static EtcdVersion parse(String text) {
        Matcher matcher = FORM.matcher(text);
        return matcher.matches()
                ? new EtcdVersion(Integer.parseInt(matcher.group(1)), Integer.parseInt(matcher.group(2)))
                : new EtcdVersion(0, 0);
    }

    /** The patch level in a version such as 3.5.16; 0 if there is none. */
    public static int patchOf(String text) {
        Matcher matcher = FORM.matcher(text);
        return matcher.matches() && matcher.group(3) != null ? Integer.parseInt(matcher.group(3)) : 0;
    }

    /** Whether a version such as 3.6.1 is newer than another one, with the patch level. */
    public static boolean isNewer(String text, String than) {
        EtcdVersion version = parse(text);
        EtcdVersion other = parse(than);
        return version.equals(other) ? patchOf(text) > patchOf(than) : version.atLeast(other.major, other.minor);
    }

    /** Whether a version such as 3.5.16 can be defragmented without a risk for its data. */
    public static boolean isSafeToDefragment(String text) {
        EtcdVersion version = parse(text);
        return version.atLeast(3, 7) || (FIXED.containsKey(version) && patchOf(text) >= FIXED.get(version));
    }

    public boolean atLeast(int otherMajor, int otherMinor) {
        return major > otherMajor || (major == otherMajor && minor >= otherMinor);
    }

    /** Whether etcd supports a newer version beside this one: it is the same, or the next. Version 3.0 follows 2.3. */
    public boolean isNextTo(EtcdVersion newer) {
        return major == newer.major
                ? newer.minor - minor <= 1
                : equals(new EtcdVersion(2, 3)) && newer.equals(new EtcdVersion(3, 0));
    }

    @Override
    public String toString() {
        return major + "." + minor;
    }
}
