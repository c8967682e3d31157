package io.etcdaws.model.aws;

import java.util.Optional;

/** The id of an EC2 instance, such as {@code i-0598c7d356eba48d7}. */
public record InstanceId(String value) implements Comparable<InstanceId> {
    private static final String PREFIX = "i-";
    private static final int FEWEST_DIGITS = 8;
    private static final int MOST_DIGITS = 17;

    public InstanceId {
        if (!isOne(value)) {
            throw new IllegalArgumentException("'" + value + "' is not an EC2 instance id");
        }
    }

    /** The instance id in a member's name, if the name is one. */
    public static Optional<InstanceId> fromName(String name) {
        return isOne(name) ? Optional.of(new InstanceId(name)) : Optional.empty();
    }

    /** Whether an operator has chosen this name of a member, so that it does not tell the instance. */
    public static boolean isCustomName(String name) {
        return !name.isEmpty() && !isOne(name);
    }

    /** Called often, so it uses no regular expression. */
    private static boolean isOne(String text) {
        int digits = text.length() - PREFIX.length();
        if (digits < FEWEST_DIGITS || digits > MOST_DIGITS || !text.startsWith(PREFIX)) {
            return false;
        }
        for (int i = PREFIX.length(); i < text.length(); i++) {
            char digit = text.charAt(i);
            if (!(digit >= '0' && digit <= '9') && !(digit >= 'a' && digit <= 'f')) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int compareTo(InstanceId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
