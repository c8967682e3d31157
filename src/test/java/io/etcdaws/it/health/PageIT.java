package io.etcdaws.it.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.Capability;
import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.Tools;
import io.etcdaws.it.WholeProgramTest;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The page's script draws what a real node sends. Only the suite {@code page} has a real browser. */
@Tag("status")
class PageIT extends WholeProgramTest {
    @Test
    @Capability
    @Tag("jsdom")
    void thePageShowsTheVerdictTheNodeAndTheEvidenceOfADecision() {
        LabNode node = live(groupOf(1).serving()).formed().leader();
        Awaitility.await("the verdict")
                .until(() -> EtcdGateway.management(node, "/view.json")
                        .filter(view -> view.body().contains("1 of 1"))
                        .isPresent());

        Processes.Result page = Processes.shell(
                "NODE_PATH='%1$s' PATH='%1$s/.bin':\"$PATH\" node src/test/resources/draw-page.cjs http://%2$s:2378/"
                        .formatted(Tools.required("LAB_NODE_MODULES"), node.address()));

        assertEquals(0, page.exitCode(), page.toString());
        for (String text : List.of("1 of 1", "Leader: " + node.id(), "listed as", "Rule: ")) {
            assertTrue(page.stdout().contains(text), "no '" + text + "' in " + page.stdout());
        }
    }
}
