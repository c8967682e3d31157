package io.etcdaws.backup.rules.restore;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * One boot of this machine. It lets two processes measure a time between them although the wall clock has stepped.
 *
 * @param at the wall clock minus the uptime, which moves with each step of the clock
 */
public record Boot(String id, Instant at) {

    public static Optional<Boot> parse(String text) {
        String[] words = text.strip().split(" ", -1);
        return words.length == 2 && words[1].matches("-?[0-9]{1,18}")
                ? Optional.of(new Boot(words[0], Instant.ofEpochMilli(Long.parseLong(words[1]))))
                : Optional.empty();
    }

    /** How far the clock has stepped since an earlier reading; zero after a reboot, which hides that. */
    public Duration stepSince(Boot earlier) {
        return id.equals(earlier.id) ? Duration.between(earlier.at, at) : Duration.ZERO;
    }

    @Override
    public String toString() {
        return id + " " + at.toEpochMilli();
    }
}
