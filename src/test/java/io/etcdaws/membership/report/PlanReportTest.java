package io.etcdaws.membership.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.Samples;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.platform.cli.OutputFormat;
import io.etcdaws.platform.config.Defaults;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class PlanReportTest {
    @Test
    void reportsWhyAContentCannotBeWritten() {
        String text = report("a,b").report().as(OutputFormat.TEXT);
        assertTrue(text.contains("cannot write the peers file /etc/peers: the member name"), text);

        JsonObject decision = json("a,b", "decision");
        assertTrue(decision.get("contentProblem").getAsString().startsWith("the member name"), decision.toString());
        assertFalse(decision.has("content"));
    }

    @Test
    void reportsTheContentThatWouldBeWritten() {
        String text = report("me").report().as(OutputFormat.TEXT);

        assertTrue(text.contains("/etc/peers would contain:\n  ETCD_INITIAL_CLUSTER_STATE=new\n"), text);
    }

    @Test
    void showsTheFixWithItsCommandAloneOnALineAndInTheJson() {
        Fix fix = Fix.of("restore it", EtcdAwsCommand.RESTORE_LATEST);
        PlanReport plan =
                report(new Decision.Refuse(fix, new DecisionReason(Rule.WAIT_FOR_QUORUM, "because", List.of())));

        String text = plan.report().as(OutputFormat.TEXT);
        assertTrue(text.contains("to fix:\n  restore it:\n    etcd-aws snapshot restore latest\n"), text);
        JsonObject decision = plan.report().json().getAsJsonObject().getAsJsonObject("decision");
        assertEquals(
                "etcd-aws snapshot restore latest",
                decision.getAsJsonArray("advice")
                        .get(0)
                        .getAsJsonObject()
                        .get("command")
                        .getAsString());
    }

    @Test
    void saysWhatOnlyPeriodicModeKnows() {
        String text = report("me").report().as(OutputFormat.TEXT);

        assertTrue(text.contains("because only it knows:\n  for how long this has lasted\n"), text);
        assertEquals(
                "[\"for how long this has lasted\"]",
                report("me").report().json().getAsJsonObject().get("unknown").toString());
    }

    @Test
    void reportsTheClusterThatAPeerIsForming() {
        JsonObject peer =
                json("me", "observation").getAsJsonArray("peers").get(0).getAsJsonObject();

        assertEquals("c1", peer.get("cluster").getAsString());
        assertEquals(2, peer.getAsJsonArray("members").size());
    }

    private static JsonObject json(String name, String section) {
        String text = report(name).report().as(OutputFormat.JSON);
        return JsonParser.parseString(text).getAsJsonObject().getAsJsonObject(section);
    }

    private static PlanReport report(String name) {
        InitialCluster content = new InitialCluster(
                InitialCluster.State.NEW,
                name,
                List.of(new InitialCluster.Entry(name, "http://10.0.0.1:2380")),
                "token",
                false);
        return report(
                new Decision.WritePeersFile(content, new DecisionReason(Rule.FORM_NEW_CLUSTER, "because", List.of())));
    }

    private static PlanReport report(Decision decision) {
        PeerState forming = new PeerState.Forming(Samples.CLUSTER, List.of(Samples.A, Samples.B));
        Observation observation = Samples.observation(
                Samples.M0, Samples.SELF, Samples.group(), DataDirectory.EMPTY, Map.of(Samples.address(2), forming));

        return new PlanReport(
                decision,
                observation,
                Samples.T0,
                List.of("for how long this has lasted"),
                Defaults.PEERS_FILE.with("path", Path.of("/etc/peers")).build(),
                OptionalLong.empty());
    }
}
