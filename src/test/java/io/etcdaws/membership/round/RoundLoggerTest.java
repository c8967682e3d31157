package io.etcdaws.membership.round;

import static io.etcdaws.Samples.M0;
import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.etcdaws.Samples;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.KeepPeersFile;
import io.etcdaws.membership.rules.decision.Decision.Until;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests which lines are logged, and which are not repeated. */
class RoundLoggerTest {
    private static final DecisionReason REASON =
            new DecisionReason(Rule.START_WITH_OWN_DATA, "there are data", List.of());
    private static final String KEPT = "decided to keep the peers file: there are data (rule start-with-own-data)";

    private final Logger logger = (Logger) LoggerFactory.getLogger(RoundLogger.class);
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private final RoundLogger roundLogger = new RoundLogger(Mode.ONCE);

    @BeforeEach
    void listen() {
        logged.start();
        logger.addAppender(logged);
        logger.setLevel(Level.INFO);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(logged);
        logger.setLevel(null);
    }

    private void assertLogged(String... lines) {
        assertEquals(
                List.of(lines),
                logged.list.stream().map(ILoggingEvent::getFormattedMessage).toList());
    }

    private void decided(Decision decision, int second) {
        roundLogger.logDecision(decision, M0.plus(Duration.ofSeconds(second)), Optional.of(Duration.ofSeconds(60)));
    }

    private static Wait waitFor(String what) {
        return new Wait(what, Until.TIME_PASSES, Fix.NONE, REASON);
    }

    @Test
    void aDecisionThatIsMadeAgainIsReportedFromTimeToTime() {
        decided(new KeepPeersFile(REASON), 0);
        decided(new KeepPeersFile(REASON), 9);
        assertLogged(KEPT);
        decided(new KeepPeersFile(REASON), 10);
        assertLogged(KEPT, KEPT);
    }

    @Test
    void aWaitIsTheSameHoweverManySecondsItCounts() {
        String line = "waiting up to 60 s for 3 more seconds: there are data (rule start-with-own-data)";
        decided(waitFor("3 more seconds"), 0);
        decided(waitFor("2 more seconds"), 1);
        assertLogged(line);
    }

    /** Logs one wait of periodic mode for each event, 5 seconds apart. */
    private static void waitPeriodically(String... events) {
        RoundLogger periodic = new RoundLogger(Mode.PERIODIC);
        for (int round = 0; round < events.length; round++) {
            periodic.logDecision(waitFor(events[round]), M0.plus(Duration.ofSeconds(5L * round)), Optional.empty());
        }
    }

    private static String waiting(String event) {
        return "waiting for " + event + ": there are data (rule start-with-own-data)";
    }

    @Test
    void periodicModeSoonSaysThatItWaitsForSomethingElse() {
        String reached = "i-1 to be reached by another member";
        String stable = "i-1 to run for 3 min without a failure";
        waitPeriodically(reached, stable, stable, stable, stable);
        assertLogged(waiting(reached), waiting(stable));
    }

    @Test
    void periodicModeDoesNotRepeatACountdown() {
        waitPeriodically("it (2 min 5 s left)", "it (2 min left)", "it (115 s left)", "it (9.5 s left)");
        assertLogged(waiting("it (2 min 5 s left)"));
    }

    @Test
    void anEventThatChangesInEachRoundDoesNotFillTheLog() {
        waitPeriodically("a", "b", "c", "d");
        assertLogged(waiting("a"), waiting("c"));
    }

    @Test
    void aPeerThatStaysDownIsLoggedOnceEvenIfTheErrorChanges() {
        observeSilentPeer("no route to host");
        assertEquals(
                1,
                logged.list.stream()
                        .filter(line -> line.getFormattedMessage().contains("no route to host"))
                        .count());

        logged.list.clear();
        observeSilentPeer("timed out");
        assertLogged();
    }

    private void observeSilentPeer(String error) {
        roundLogger.logObservation(Samples.observation(
                M0,
                Samples.SELF,
                Samples.group(Samples.instance(2)),
                DataDirectory.of(Samples.A.id(), Samples.CLUSTER),
                Map.of(Samples.address(2), new PeerState.Silent(error))));
    }

    @Test
    void anotherDecisionIsReportedAtOnce() {
        decided(new KeepPeersFile(REASON), 0);
        decided(waitFor("more"), 1);
        decided(new KeepPeersFile(REASON), 2);
        assertEquals(3, logged.list.size());
    }

    @Test
    void logsWhatBlocksADecision() {
        for (int second = 0; second < 10; second++) {
            decided(new KeepPeersFile(REASON), second);
            roundLogger.logObstacle("somebody else is at it", M0.plus(Duration.ofSeconds(second)));
        }
        assertLogged(KEPT, "somebody else is at it");
        roundLogger.logObstacle("somebody else is at it", M0.plus(Duration.ofSeconds(10)));
        roundLogger.logObstacle("it is too late", M0.plus(Duration.ofSeconds(11)));
        assertLogged(KEPT, "somebody else is at it", "somebody else is at it", "it is too late");
    }

    @Test
    void logsTheFixForAnEndlessWait() {
        roundLogger.logDecision(
                new Wait("quorum", Until.SAFE, Fix.of("bring back the others"), REASON), M0, Optional.empty());
        assertLogged("waiting for quorum: there are data (rule start-with-own-data). To fix: bring back the others");
    }
}
