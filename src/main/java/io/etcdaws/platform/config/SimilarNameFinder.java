package io.etcdaws.platform.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Finds the known name that is most similar to an unknown one. */
public final class SimilarNameFinder {
    /** Two swapped letters have this distance. */
    private static final int TYPO = 2;

    private SimilarNameFinder() {}

    /** Empty if no name is similar. */
    public static String clause(String unknown, Collection<String> known) {
        return clause(nearest(unknown, known));
    }

    public static String clause(Optional<String> guess) {
        return guess.map(it -> "; did you mean " + it + "?").orElse("");
    }

    public static Optional<String> nearest(String unknown, Collection<String> known) {
        return nearest(unknown, known, Math.max(TYPO, unknown.length() / 3));
    }

    /** The known name of which the unknown one is almost certainly a typo. */
    public static Optional<String> mistyped(String unknown, Collection<String> known) {
        return nearest(unknown, known, TYPO);
    }

    private static Optional<String> nearest(String unknown, Collection<String> known, int near) {
        return known.stream()
                .filter(name -> distance(unknown, name) <= near)
                .min(Comparator.comparingInt((String name) -> distance(unknown, name))
                        .thenComparing(Comparator.naturalOrder()));
    }

    /** The Levenshtein distance. */
    private static int distance(String one, String other) {
        int[] row = new int[other.length() + 1];
        for (int j = 0; j <= other.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= one.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= other.length(); j++) {
                int changed = diagonal + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(changed, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[other.length()];
    }
}
