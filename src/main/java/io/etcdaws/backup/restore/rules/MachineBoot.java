package io.etcdaws.backup.restore.rules;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Identifies one boot of this machine, so that two processes can measure the time between them even if the wall clock has stepped.
 *
 * @param at the wall clock minus the uptime, which moves with each step of the clock
 */
public record MachineBoot(String id, Instant at) {

    public static Optional<MachineBoot> parse(String text) {
        String[] words = text.strip().split(" ", -1);
        return words.length == 2 && words[1].matches("-?[0-9]{1,18}")
                ? Optional.of(new MachineBoot(words[0], Instant.ofEpochMilli(Long.parseLong(words[1]))))
                : Optional.empty();
    }

    /** Returns how far the wall clock has stepped since an earlier reading. After a reboot, the step cannot be measured, and the result is zero. */
    public Duration stepSince(MachineBoot earlier) {
        return id.equals(earlier.id) ? Duration.between(earlier.at, at) : Duration.ZERO;
    }

    @Override
    public String toString() {
        return id + " " + at.toEpochMilli();
    }
}
