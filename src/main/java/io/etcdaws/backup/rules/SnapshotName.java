package io.etcdaws.backup.rules;

import io.etcdaws.model.aws.InstanceId;
import java.util.Optional;
import java.util.regex.Pattern;

/** Holds the name that an operator has given to a snapshot. It cannot be mistaken for an id, a path, or the usual name of a file. */
public record SnapshotName(String text) {
    /** A dot is only allowed between digits, as in a version. */
    private static final Pattern FORM = Pattern.compile("[A-Za-z0-9](?:[\\w-]|(?<=\\d)\\.(?=\\d)){0,62}");

    public SnapshotName {
        if (!isValid(text)) {
            throw new IllegalArgumentException("'" + text
                    + "' cannot be the name of a snapshot. Use up to 63 letters, digits, - and _, such as before-upgrade-3.6."
                    + " Begin with a letter or a digit, and use neither latest nor an instance's id");
        }
    }

    public static Optional<SnapshotName> parse(String text) {
        return Optional.of(text).filter(SnapshotName::isValid).map(SnapshotName::new);
    }

    private static boolean isValid(String text) {
        return FORM.matcher(text).matches()
                && !text.equalsIgnoreCase("latest")
                && InstanceId.fromName(text).isEmpty();
    }

    @Override
    public String toString() {
        return text;
    }
}
