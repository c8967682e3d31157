package io.etcdaws.health.server;

import static io.etcdaws.health.server.SampleRounds.ONE_ZONE;
import static io.etcdaws.health.server.SampleRounds.audit;
import static io.etcdaws.health.server.SampleRounds.converged;
import static io.etcdaws.health.server.SampleRounds.failed;
import static io.etcdaws.health.server.SampleRounds.healthy;
import static io.etcdaws.health.server.SampleRounds.reason;
import static io.etcdaws.health.server.SampleRounds.refused;
import static io.etcdaws.health.server.SampleRounds.withNotice;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.HandClock;
import io.etcdaws.Samples;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.membership.change.ChangeOutcome.Changed;
import io.etcdaws.membership.report.DecisionJson;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.HoldLifecycle;
import io.etcdaws.membership.rules.decision.Decision.WaitForOtherNode;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.platform.jobs.OpenConditions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NodeStatusTrackerTest {
    private final HandClock clock = new HandClock();
    private final OpenConditions conditions = new OpenConditions();
    private final NodeStatusTracker status = new NodeStatusTracker(clock, "1.2.3", Role.MEMBER, conditions);

    @Test
    void isThereBeforeTheFirstRound() {
        clock.forward(Duration.ofSeconds(3));
        assertEquals("1.2.3", at("version"));
        assertEquals("member", at("role"));
        assertEquals("2026-01-01T12:00:00Z", at("startedAt"));
        assertEquals("2026-01-01T12:00:03Z", at("now"));
        assertEquals("", at("observation"));
    }

    @Test
    void showsTheRestorableSpansAndARecordingThatIsBehind() {
        recording(Optional.of(Samples.recording(Duration.ofSeconds(100))));
        recording(Optional.of(Samples.recording(Duration.ofSeconds(102))));
        assertEquals("102", at("recording.behindSeconds"));
        assertEquals("90", at("recording.spans.1.firstRevision"));
        assertEquals("recording-behind", at("conditions.0.kind"));
        assertEquals(
                1,
                status.view(0).events().stream()
                        .filter(it -> it.text().contains("behind"))
                        .count());

        recording(Optional.empty());
        assertEquals("", at("recording"));
        assertEquals(List.of(), status.view(0).problems());
    }

    @Test
    void reportsTheDecisionInFullWithItsFix() {
        ended(refused(healthy(), ONE_ZONE));
        assertEquals("refuse", at("decision.kind"));
        assertEquals("wait-for-quorum", at("decision.rule"));
        assertEquals("so it is", at("decision.why"));
        assertEquals("start the others", at("decision.fix"));
        assertEquals("seen by <script>alert(1)</script>", at("decision.evidence.0"));
        assertEquals("2026-01-01T12:00:32Z", at("round.nextAt"));
        assertEquals("few-zones", at("conditions.0.kind"));
        assertEquals("one zone", at("conditions.0.message"));
        assertEquals("use two", at("conditions.0.fix"));
        assertEquals("i-0000000a", at("observation.instance"));
    }

    @Test
    void keepsTheLastObservationIfARoundHasNone() {
        ended(converged(healthy()));
        status.ended(failed(2));
        assertEquals("no-change-needed", at("decision.rule"));
        assertEquals("i-0000000a", at("observation.instance"));
        assertEquals("AWS did not answer", at("round.result"));
    }

    @Test
    void reportsTimesByTheMachinesClockAsItIsSetWhenAsked() {
        ended(converged(healthy()));
        clock.setMachine(Duration.ofDays(365));
        for (String place : List.of("startedAt", "observation.at", "round.startedAt", "history.0.startedAt")) {
            assertEquals("2027-01-01T12:00:00Z", at(place), place);
        }
    }

    @Test
    void reportsANoticeAndARefusedConfiguration() {
        ended(converged(withNotice(TerminationNotice.Kind.INTERRUPTED, "EC2 stops it at noon")));
        status.problem(Optional.of("etcd.client-port is 0"));
        assertEquals("interrupted", at("notice.kind"));
        assertEquals("etcd.client-port is 0", at("configurationProblem"));
        status.problem(Optional.empty());
        assertEquals("", at("configurationProblem"));
    }

    @Test
    void keepsTheLastFiftyEntriesNewestFirst() {
        for (int i = 1; i <= 60; i++) {
            status.ended(failed(i));
            status.onChangeTried(audit(new Changed(List.of(), "number " + i)));
        }
        assertEquals("60", at("history.0.number"));
        assertEquals("11", at("history.49.number"));
        assertEquals("", at("history.50"));
        assertEquals("number 60", at("changes.0.detail"));
        assertEquals("number 11", at("changes.49.detail"));
        assertEquals("", at("changes.50"));
    }

    @Test
    void everyKindOfDecisionHasItsJson() {
        Decision hold = new HoldLifecycle(
                LifecycleTransition.TERMINATING, "quorum", Fix.of("start the others"), reason(Rule.LEAVE_CLUSTER));
        assertEquals("hold-lifecycle", field(hold, "kind"));
        assertEquals("quorum", field(hold, "waitingFor"));
        Decision left = new WaitForOtherNode(new Remove(Samples.C), Samples.B, reason(Rule.REMOVE_DEAD_MEMBER));
        assertTrue(field(left, "node").startsWith("i-0000000b"));
        assertTrue(field(left, "change").startsWith("remove i-0000000c"));
        assertEquals("terminating", field(hold, "transition"));
        assertEquals("existing", field(converged(healthy()).decision().orElseThrow(), "initialClusterState"));
        Decision tag = new Decision.WriteTag(ClusterTag.of(Samples.CLUSTER), reason(Rule.TAG_GROUP));
        assertEquals("c1", field(tag, "tag"));
        ClusterView view = ObservedCluster.in(healthy()).orElseThrow().view();
        assertEquals("move-leadership", field(new Decision.TransferLeadership(Samples.B, view, hold.reason()), "kind"));
    }

    private static String field(Decision decision, String name) {
        return DecisionJson.of(decision).get(name).getAsString();
    }

    /** The status value at a path such as {@code history.0.startedAt}; empty if the path does not exist. */
    private String at(String place) {
        JsonElement found = JsonParser.parseString(status.toJson());
        for (String step : place.split("\\.", -1)) {
            if (found instanceof JsonArray list) {
                int index = Integer.parseInt(step);
                found = index < list.size() ? list.get(index) : JsonNull.INSTANCE;
            } else {
                JsonObject object = found.getAsJsonObject();
                found = object.has(step) ? object.get(step) : JsonNull.INSTANCE;
            }
        }
        return found.isJsonNull() ? "" : found.isJsonPrimitive() ? found.getAsString() : found.toString();
    }

    private void ended(RoundResult round) {
        status.ended(round);
        conditions.set("rounds", round.conditions());
    }

    private void recording(Optional<RecordingHealth> health) {
        status.recording(health);
        conditions.set(
                "restorable",
                health.flatMap(RecordingHealth::condition).stream().toList());
    }
}
