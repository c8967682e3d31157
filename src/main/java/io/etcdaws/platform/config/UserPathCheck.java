package io.etcdaws.platform.config;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks paths that people have typed. */
public final class UserPathCheck {
    public static final String NOT_ENCODABLE =
            "Java cannot use these characters in the present locale. Set LC_ALL=C.UTF-8, and write them in UTF-8";

    /** What a shell would have expanded or removed. */
    private static final Pattern FOR_A_SHELL =
            Pattern.compile("^~|[$`'\"\u2018\u2019\u201c\u201d\\p{Cntrl}]|\\s#|#\\s");

    private UserPathCheck() {}

    /** An {@link IllegalArgumentException} names the text and says what to do. */
    public static Path parse(String text) {
        if (!isEncodable(text)) {
            throw new IllegalArgumentException("'" + text + "': " + NOT_ENCODABLE);
        }
        return Path.of(text);
    }

    static boolean isEncodable(String text) {
        try {
            Path _ = Path.of(text.replace('\0', ' '));
            return true;
        } catch (InvalidPathException _) {
            return false;
        }
    }

    /** An odd name is accepted where it exists. */
    static boolean looksMistyped(Path path) {
        for (@Nullable Path part = path; part != null && !Files.exists(part); part = part.getParent()) {
            if (FOR_A_SHELL.matcher(String.valueOf(part.getFileName())).find()) {
                return true;
            }
        }
        return false;
    }
}
