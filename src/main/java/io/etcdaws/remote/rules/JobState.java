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
     * Returns whether the result of an interrupted line can stand for the line that was typed now. The group may have changed since an older one, and the
     * operator may mean a new request.
     */
    public boolean answersRepeatedLine(Duration sinceEnd, boolean wasLastRequest) {
        return this != ENDED || (wasLastRequest && sinceEnd.compareTo(TO_REPEAT) < 0);
    }
}
