package io.etcdaws.membership.round;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.CompareFirst;
import io.etcdaws.membership.rules.decision.Decision.CompleteLifecycle;
import io.etcdaws.membership.rules.decision.Decision.Converged;
import io.etcdaws.membership.rules.decision.Decision.HoldLifecycle;
import io.etcdaws.membership.rules.decision.Decision.KeepPeersFile;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Decision.SetAside;
import io.etcdaws.membership.rules.decision.Decision.StopEtcd;
import io.etcdaws.membership.rules.decision.Decision.TransferLeadership;
import io.etcdaws.membership.rules.decision.Decision.Until;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Decision.WaitForOtherNode;
import io.etcdaws.membership.rules.decision.Decision.WritePeersFile;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Logs what each round saw and decided. Unchanged lines are not repeated, except a decision or a problem from time to time. */
final class RoundLogger {
    private static final Logger log = LoggerFactory.getLogger(RoundLogger.class);

    /** One-shot mode repeats an unchanged line this often, because somebody is waiting. */
    private static final Duration SOON = Duration.ofSeconds(10);

    /** Periodic mode repeats an unchanged line only this often, because it runs for years. */
    private static final Duration RARELY = Duration.ofMinutes(10);

    /** Matches the durations of {@link ObservationText#duration}. A wait stays the same while they count down. */
    private static final Pattern COUNTDOWN = Pattern.compile(" ?[\\d.]+ (min|s)\\b");

    private final Duration reminder;
    private final Level ofSights;

    private Set<String> seenBefore = Set.of();

    private final LastLogged decision = new LastLogged();
    private final LastLogged obstacle = new LastLogged();

    RoundLogger(Mode mode) {
        this(mode, Level.INFO);
    }

    RoundLogger(Mode mode, Level ofSights) {
        this.ofSights = ofSights;
        this.reminder = mode == Mode.PERIODIC ? RARELY : SOON;
    }

    void logObservation(Observation observation) {
        if (!log.isEnabledForLevel(ofSights)) {
            return;
        }
        List<String> seen = ObservationText.observation(withoutErrors(observation));
        List<String> lines = seenBefore.containsAll(seen) ? List.of() : ObservationText.observation(observation);
        for (int i = 0; i < lines.size(); i++) {
            if (!seenBefore.contains(seen.get(i))) {
                log.atLevel(ofSights).log(lines.get(i));
            }
        }
        seenBefore = Set.copyOf(seen);
    }

    /** Removes the error texts of silent peers from an observation. They differ from round to round, and must not count as a change. */
    private static Observation withoutErrors(Observation observation) {
        Map<HostAddress, PeerState> peers = new HashMap<>(observation.peers());
        peers.replaceAll((_, state) -> state instanceof PeerState.Silent ? new PeerState.Silent("") : state);
        return observation.with(peers);
    }

    /** Logs a decision, if it is new or was not logged for a while. {@code left} is the time until the run times out, and is empty in periodic mode. */
    void logDecision(Decision decided, MonotonicTime now, Optional<Duration> left) {
        switch (decided) {
            case Wait wait -> logWait(wait, now, left);
            case Converged(var _, var reason) -> {
                if (decision.isNew(decided.summary())) {
                    log.info("{}: {} (rule {})", decided.summary(), reason.why(), reason.rule());
                }
            }
            // A refusal fails the round, and that failure is logged with its reason.
            case Refuse _ -> {}
            case ChangeMembership _ -> logAction(decided, decided.reason().evidence(), now);
            case WritePeersFile _,
                    KeepPeersFile _,
                    SetAside _,
                    StopEtcd _,
                    TransferLeadership _,
                    WriteTag _,
                    CompleteLifecycle _,
                    HoldLifecycle _,
                    WaitForOtherNode _,
                    CompareFirst _ -> logAction(decided, List.of(), now);
        }
    }

    private void logWait(Wait wait, MonotonicTime now, Optional<Duration> left) {
        DecisionReason reason = wait.reason();
        String event = COUNTDOWN.matcher(wait.waitingFor()).replaceAll("");
        if (decision.isDue("wait: " + reason.rule() + reason.why(), event, now)) {
            Level level = wait.until() == Until.SAFE ? Level.WARN : Level.INFO;
            log.atLevel(level)
                    .log(
                            "waiting {}for {}: {} (rule {}){}",
                            left.map(time -> "up to " + ObservationText.duration(time) + " ")
                                    .orElse(""),
                            wait.waitingFor(),
                            reason.why(),
                            reason.rule(),
                            wait.fix().isEmpty()
                                    ? ""
                                    : (level == Level.WARN ? ". To fix: " : ". If this lasts: ") + wait.fix());
        }
    }

    private void logAction(Decision decided, List<String> evidence, MonotonicTime now) {
        DecisionReason reason = decided.reason();
        if (decision.isDue(decided.summary() + reason.why(), now)) {
            String fix = decided.fix().isEmpty() ? "" : ". If this lasts: " + decided.fix();
            log.info("decided to {}: {} (rule {}){}", decided.summary(), reason.why(), reason.rule(), fix);
            evidence.forEach(line -> log.info("evidence: {}", line));
        }
    }

    void logObstacle(String why, MonotonicTime now) {
        if (obstacle.isDue(why, now)) {
            log.atLevel(ofSights).log("{}", why);
        }
    }

    void logFailure(String why, Duration pause, MonotonicTime now) {
        if (obstacle.isDue(why, now)) {
            log.error("{}", Problem.of(why).withRemark("retrying in " + ObservationText.duration(pause)));
        }
    }

    private final class LastLogged {
        private String what = "";
        private String detail = "";
        private MonotonicTime at = MonotonicTime.LONG_AGO;

        /** Remembers a message, and returns whether it differs from the last one. This is for messages that are logged only once. */
        boolean isNew(String next) {
            boolean isNew = !next.equals(what);
            what = next;
            return isNew;
        }

        boolean isDue(String next, MonotonicTime now) {
            return isDue(next, "", now);
        }

        /** A new detail is due soon, but not at once, because it can quote an error that differs in each round. */
        boolean isDue(String next, String nextDetail, MonotonicTime now) {
            Duration pause = nextDetail.equals(detail) ? reminder : SOON;
            boolean due = !next.equals(what) || at.until(now).compareTo(pause) >= 0;
            if (due) {
                what = next;
                detail = nextDetail;
                at = now;
            }
            return due;
        }
    }
}
