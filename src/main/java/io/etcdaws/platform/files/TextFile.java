package io.etcdaws.platform.files;

import java.nio.charset.StandardCharsets;

/** Decodes a file that a person has saved with an editor. */
public final class TextFile {
    private TextFile() {}

    /** UTF-8, or UTF-16 as PowerShell writes it. Drops a byte order mark; an invalid byte becomes U+FFFD. */
    public static String decode(byte[] content) {
        int mark = content.length < 2 ? 0 : (content[0] & 0xff) << 8 | (content[1] & 0xff);
        String text = new String(
                content, mark == 0xfffe || mark == 0xfeff ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
        return text.startsWith("\ufeff") ? text.substring(1) : text;
    }
}
