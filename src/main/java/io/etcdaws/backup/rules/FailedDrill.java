package io.etcdaws.backup.rules;

import io.etcdaws.model.advice.Problem;

/**
 * Says why the last drill of a snapshot has failed.
 *
 * @param finding one line for people
 */
public record FailedDrill(String finding) {
    /** Every release has written these words into the note, so they are part of the stored format. */
    private static final String OTHER_KEYS = "the restored keys differ from the cluster's";

    /** Reads a note. Its advice is left out, because that was meant for the time of the drill. */
    public static FailedDrill in(String note) {
        return new FailedDrill(Problem.firstLineOf(note.strip()).replaceAll("\\p{Cntrl}", " "));
    }

    /**
     * Returns whether the snapshot is suspect. No other finding makes it so: a restore finds damage by itself, and releases up to 0.6.0 also noted
     * faults of the machine.
     */
    public boolean refutes() {
        return finding.contains(OTHER_KEYS);
    }

    /** Returns a clause that can follow "because". */
    @Override
    public String toString() {
        return "its drill has failed: " + finding;
    }
}
