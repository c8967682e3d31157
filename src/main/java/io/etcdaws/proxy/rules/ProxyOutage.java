package io.etcdaws.proxy.rules;

import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;

/**
 * Describes a time in which no member of a proxy's list is alive. The members may have been replaced, so the proxy asks for extra rounds.
 *
 * <p>The pauses between them grow with the outage, so that many proxies do not use up the account's calls to AWS.
 */
public record ProxyOutage(MonotonicTime since, MonotonicTime nextRound) {

    /** This command goes to HAProxy's socket. The 2 selects the backend's own row. */
    public static final String QUESTION = "show stat " + HaproxyHealthCheck.ALIVE.backend() + " 2 -1";

    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(1);

    /** HAProxy calls a backend down if none of its servers is up. */
    public static boolean isShownBy(String answer) {
        return answer.contains(",DOWN,");
    }

    /** The first extra round is due at once. */
    public static ProxyOutage beginning(MonotonicTime now) {
        return new ProxyOutage(now, now);
    }

    public boolean wantsRound(MonotonicTime now) {
        return !now.isBefore(nextRound);
    }

    /** The extra rounds end when their pause reaches the interval of the regular ones. */
    public ProxyOutage afterRound(MonotonicTime now, Duration interval) {
        Duration pause = SHORTEST_PAUSE.plus(since.until(now).dividedBy(4));
        return new ProxyOutage(since, pause.compareTo(interval) < 0 ? now.plus(pause) : MonotonicTime.NEVER);
    }
}
