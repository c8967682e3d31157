package io.etcdaws.remote.rules;

import java.time.Duration;

/** How a command is doing on a member. */
public enum JobState {
    RUNNING,
    /** It waits for the answer to a question. */
    ASKS,
    ENDED,
    /** The request has not arrived, and can no longer start the command. */
    UNSTARTED,
    /** It has started, but its process is gone without an exit code, as after a reboot. */
    LOST;

    /** An operator has this long to repeat a line whose command has ended. */
    private static final Duration TO_REPEAT = Duration.ofMinutes(10);

    /**
     * Returns whether the result of an interrupted line can stand for the line that was typed now. After its end, the group may have changed, and the operator may
     * mean a new request. Only a restore and a visit of all members count as repeated for a while, because nobody wants them twice.
     */
    public boolean answersRepeatedLine(Placement placement, Duration sinceEnd, boolean wasLastRequest) {
        boolean isWantedOnce = placement == Placement.NEWEST_DATA || placement == Placement.EACH;
        return this != ENDED || (isWantedOnce && wasLastRequest && sinceEnd.compareTo(TO_REPEAT) < 0);
    }
}
