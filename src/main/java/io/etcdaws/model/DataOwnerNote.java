package io.etcdaws.model;

import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.aws.InstanceId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The note beside etcd's data that says which instance last started etcd with it. The text is {@code INSTANCE MEMBER
 * CLUSTER}, or only {@code INSTANCE} before etcd has written its ids.
 */
public final class DataOwnerNote {
    public static final String FILE = "etcd-aws-instance";

    private static final Pattern FORM = Pattern.compile("(\\S+)( [0-9a-f]{1,16} [0-9a-f]{1,16})?");

    private DataOwnerNote() {}

    public static String text(InstanceId instance, Optional<Identity> identity) {
        return instance + ids(identity);
    }

    /** The data with what the note says about it. A note about other data says nothing, because the data was replaced. */
    public static DataDirectory read(String note, DataDirectory data) {
        // Without the line break. A power failure can leave a file without content, or with only zero bytes.
        String text = note.trim();
        if (text.isEmpty()) {
            return data;
        }
        Matcher words = FORM.matcher(text);
        Optional<InstanceId> instance = words.matches() ? InstanceId.fromName(words.group(1)) : Optional.empty();
        if (instance.isEmpty() || isCutOff(words.group(2), data)) {
            return data.withUnreadableNote("contains " + ObservationText.quoted(text));
        }
        boolean ofThisData = words.group(2) == null || words.group(2).equals(ids(data.identity()));
        return ofThisData ? data.writtenOn(instance.get()) : data;
    }

    /** A note that lacks the end of its last id would otherwise count as one about other data. */
    private static boolean isCutOff(@Nullable String noted, DataDirectory data) {
        String ids = ids(data.identity());
        return noted != null && ids.startsWith(noted) && !ids.equals(noted);
    }

    private static String ids(Optional<Identity> identity) {
        return identity.map(own -> " " + own.member() + " " + own.cluster()).orElse("");
    }
}
