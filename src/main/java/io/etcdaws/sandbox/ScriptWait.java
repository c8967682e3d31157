package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.machine.SandboxException.require;

import java.time.Duration;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a script waits for.
 *
 * @param voters how many the converged cluster must have, or 0 for any number; empty for a plain pause
 * @param time the pause, or the limit
 */
record ScriptWait(OptionalInt voters, Duration time) {
    private static final String TIME = "\\d{1,4}[sm]";
    private static final Pattern CONVERGED =
            Pattern.compile("(converged|voters\\s+(?<voters>\\S+))(\\s+(?<limit>.+))?");

    /** Reads {@code 5s}, {@code converged [60s]} or {@code voters 3 [60s]}. */
    static ScriptWait parse(String text) {
        if (text.matches(TIME)) {
            return new ScriptWait(OptionalInt.empty(), Duration.parse("PT" + text));
        }
        Matcher parts = CONVERGED.matcher(text);
        require(
                parts.matches(),
                "wait requires a time such as 5s, 'converged' or 'voters 3'; the last two accept a limit");
        int voters = SandboxAction.number(Objects.toString(parts.group("voters"), "0"));
        String limit = Objects.toString(parts.group("limit"), "2m");
        require(limit.matches(TIME), "a limit must be like 60s or 2m");
        return new ScriptWait(OptionalInt.of(voters), Duration.parse("PT" + limit));
    }

    /** Fails if the cluster has not converged in time. */
    boolean isOver(SandboxState state, Duration waited) {
        boolean expired = waited.compareTo(time) >= 0;
        if (voters.isEmpty()) {
            return expired;
        }
        int wanted = voters.getAsInt();
        boolean reached = state.converged() && (wanted == 0 || wanted == state.voters());
        String with = wanted == 0 ? "" : " with " + wanted + " voters";
        require(reached || !expired, "not converged" + with + " after " + time.toSeconds() + " s");
        return reached;
    }
}
