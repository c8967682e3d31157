package io.etcdaws.membership.rules.change;

import static io.etcdaws.Samples.M0;
import static io.etcdaws.membership.rules.Decisions.assertDecides;
import static io.etcdaws.membership.rules.Decisions.assertFile;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.ConditionDetector;
import io.etcdaws.membership.rules.Lines;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.Converged;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.MembershipChange.Update;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UnusablePeerUrlTest {
    /** The only member runs on node c, and also answers this node at the host of its URL. */
    private static Scene alone(String name, String url) {
        return Scene.running("c", "c serving leader as 3")
                .members("3 " + name + " " + url)
                .peer(PeerUrl.parse(url).host().host(), "serving leader as 3")
                .sighting(
                        "c",
                        new InstanceSighting(
                                Optional.of(Lines.instanceId("c")), InstanceState.RUNNING, true, M0, M0, 1))
                .data("member 3 of c1");
    }

    private static boolean isReported(Scene scene) {
        return ConditionDetector.of(scene.observation(), scene.policy()).stream()
                .anyMatch(it -> it.kind() == Finding.Kind.UNUSABLE_PEER_URL);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://localhost:2380",
                "http://LOCALHOST.:2380",
                "http://localhost.localdomain:2380",
                "http://etcd.localhost:2380",
                "http://ip6-localhost:2380",
                "http://127.0.0.1:2380",
                "http://127.0.1.1:2380",
                "http://0.0.0.0:2380",
                "http://[::1]:2380",
                "http://[::]:2380",
                "https://localhost:7001"
            })
    void aLocalUrlIsReportedAndCorrected(String url) {
        for (String name : List.of("i-0000000c", "default")) {
            Scene scene = alone(name, url);
            ClusterView view = scene.view();
            Member member = view.members().getFirst();

            assertTrue(isReported(scene));
            assertFalse(view.isReachable(member));
            assertEquals(
                    Optional.of(HostAddress.parse("10.0.0.3")),
                    scene.observation().addressOf(member, view.id()));
            assertEquals(
                    new Update(member, PeerUrl.parse("http://10.0.0.3:2380")),
                    assertInstanceOf(ChangeMembership.class, scene.decide()).change());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "i-0000000c, http://etcd.example:2380",
        "i-0000000c, http://localhost.example:2380",
        "i-0000000c, http://127.0.0.1.example:2380",
        "etcd1, http://203.0.113.7:2380"
    })
    void aUrlThatMayLeadToTheInstanceStays(String name, String url) {
        Scene scene = alone(name, url);
        assertFalse(isReported(scene));
        assertInstanceOf(Converged.class, scene.decide());
    }

    @Test
    void aLocalUrlIsNeverWrittenIntoThePeersFile() {
        Scene scene = Scene.of("c")
                .nodes("c serving leader as 3")
                .members("3 i-0000000c http://127.0.0.1:2380")
                .data("member 3 of c1")
                .periodic();
        assertDecides("continue-as-member", "write existing", "is a member", scene);
        assertFile("c", scene);
    }

    @Test
    void aNodeJoinsIfAnotherVoterHasAUsableUrl() {
        Scene scene = Scene.of("e")
                .nodes("a leader", "b voter", "c serving as 3", "d voter", "e not-serving")
                .members("a", "b", "3 i-0000000c http://localhost:2380", "d")
                .peer("localhost", "not-serving");
        assertDecides("join-cluster", "add http://10.0.0.5:2380 as a voter", "not a member yet", scene);
    }
}
