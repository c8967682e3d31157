package io.etcdaws.membership.rules.lifecycle;

import static io.etcdaws.membership.rules.Decisions.assertDecides;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.Decisions;
import io.etcdaws.membership.rules.Lines;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.DecisionPolicy;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a group's loss of instances is confirmed. */
class VanishedInstancesRulesTest {
    private static final DecisionPolicy POLICY = Scene.of("a").policy();

    private static boolean confirmed(String b, String c) {
        return VanishedInstancesRules.confirmed(
                Map.of(Lines.instanceId("b"), Lines.sighting(b), Lines.instanceId("c"), Lines.sighting(c)), POLICY);
    }

    @ParameterizedTest
    @CsvSource({
        // Terminal states need one look-up.
        "b terminated outside 0s 1, true",
        "b shutting-down outside 0s 1, true",
        // Other states must last ten seconds and two look-ups.
        "b not-found outside 10s 2, true",
        "b not-found outside 9s 2, false",
        "b not-found outside 1h 1, false",
        "b running outside 10s 2, true",
        "b running outside 9s 9, false",
        "b stopped outside 0s 1, false"
    })
    void aLossIsConfirmedByWhatDirectLookUpsSay(String sighting, boolean confirmed) {
        assertEquals(confirmed, confirmed(sighting, "c terminated outside 0s 1"));
        assertEquals(confirmed, confirmed("b terminated outside 0s 1", sighting));
    }

    @Test
    void whatWasNotLostNeedsNoConfirmation() {
        assertTrue(VanishedInstancesRules.confirmed(Map.of(), POLICY));
    }

    /** A group of three has lost two instances, and neither loss is confirmed. */
    private static Scene scene() {
        return Scene.of("a")
                .nodes("a leader")
                .desired(3)
                .set("lost", "b not-found outside 3s 2")
                .set("lost", "c running outside 0s 1");
    }

    @Test
    void everyLostInstanceIsNamedWithWhatIsKnownOfIt() {
        String text = Decisions.explanation(scene().settled().decide());
        assertTrue(text.contains("2 instances disappeared"), text);
        assertTrue(text.contains("what happened to i-0000000b, i-0000000c"), text);
        assertTrue(text.contains("i-0000000b is unknown to EC2 and not in the group (seen 2 times in 3.0 s)"), text);
        assertTrue(text.contains("i-0000000c is running and not in the group (seen once)"), text);
    }

    @Test
    void aNodeThatBootsGetsItsFileAnyway() {
        assertDecides("write new", scene().periodic());
        assertDecides("write new", scene().settled().once());
    }

    @Test
    void twoClustersWithQuorumAreRefusedAnyway() {
        assertDecides("refuse", scene().settled().nodes("d serving leader cluster c2 as 1"));
    }

    @Test
    void dataWithoutQuorumOfSeveralClustersAreNoReasonToDecideEither() {
        assertDecides("wait for time", scene().settled().peer("a", "no-quorum").nodes("d holds-data cluster c2"));
    }
}
