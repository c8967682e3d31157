package io.etcdaws.simulation;

import java.util.List;

/** What can go wrong when the program reads on its machine. */
public enum LocalReadFault {
    /** Each read takes 3 seconds. */
    ALL_ARE_SLOW,
    /** systemd answers too late, or not at all. */
    UNIT_FAILS,
    /** A file with the unit's variables cannot be read. */
    UNIT_IS_CUT_SHORT,
    DATA_FAILS,
    /** The ids at the start of the log are missing. */
    DATA_IS_CUT_SHORT,
    /** For a note, a read that is cut short is the same as one that fails. */
    OWNER_NOTE_FAILS,
    START_NOTES_FAIL,
    ENTRY_NOTE_FAILS,
    VOLUME_ID_FAILS,
    PEERS_FILE_FAILS,
    PEERS_FILE_IS_CUT_SHORT;

    public static final long SLOW_MILLIS = 3_000;

    /** Returns the fault that the amount of a {@link Step} chooses. */
    public static LocalReadFault of(int amount) {
        return List.of(values()).get(amount % values().length);
    }

    public int amount() {
        return List.of(values()).indexOf(this);
    }
}
