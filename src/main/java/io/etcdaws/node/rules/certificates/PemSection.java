package io.etcdaws.node.rules.certificates;

import io.etcdaws.model.advice.ProblemText;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** A part of an authority or of a client's credentials: PEM blocks or tokens, as they are stored. */
public record PemSection(String text) {
    private static final Pattern BLOCK = Pattern.compile("(?dms)^-----BEGIN ([^\\n]*)\\n.*?^-----END[^\\n]*\\n");
    private static final Pattern HEADING = Pattern.compile("[a-z]+:");
    private static final Pattern ANY_HEADING = Pattern.compile("(?dm)^([a-z][a-z0-9_-]*):");

    /** The lines below the heading {@code NAME:}. The empty name stands for the lines above the first heading. */
    static PemSection named(String name, String content) {
        StringBuilder lines = new StringBuilder();
        String current = "";
        for (String line : content.isEmpty() ? new String[0] : content.split("\n")) {
            if (HEADING.matcher(line).matches()) {
                current = line.substring(0, line.length() - 1);
            } else if (current.equals(name)) {
                lines.append(line).append('\n');
            }
        }
        return new PemSection(lines.toString());
    }

    /** A format grows by new sections. This version must not use half of such content, or write it back without them. */
    static Optional<ProblemText> objectToUnknown(TlsSource source, String content, Set<String> known) {
        return ANY_HEADING
                .matcher(content)
                .results()
                .map(heading -> heading.group(1))
                .filter(name -> !known.contains(name))
                .findFirst()
                .map(name -> ProblemText.unchanged(source + " contains the unknown section '" + name
                        + "', which a later version of etcd-aws may have written. Install that version"));
    }

    public boolean isEmpty() {
        return text.isBlank();
    }

    public List<String> certificates() {
        return blocks("CERTIFICATE-----");
    }

    public List<String> keys() {
        return blocks("KEY-----");
    }

    /** Whether the key that signs needs a password. */
    boolean hasEncryptedKey() {
        return keys().stream().limit(1).anyMatch(key -> key.contains("BEGIN ENCRYPTED") || key.contains(",ENCRYPTED"));
    }

    /** All certificates, without keys and comments. */
    public String trusted() {
        return String.join("", certificates());
    }

    private List<String> blocks(String label) {
        return BLOCK.matcher(text + "\n")
                .results()
                .filter(block -> block.group(1).contains(label))
                .map(MatchResult::group)
                .toList();
    }

    @Override
    public String toString() {
        return certificates().size() + " certificates and " + keys().size() + " keys"; // no secrets
    }
}
