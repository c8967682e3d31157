package io.etcdaws.proxy.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.rules.Scene;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProxyDestinationTest {
    private static List<String> of(String... nodes) {
        return of(scene(nodes));
    }

    private static Scene scene(String... nodes) {
        return Scene.of("i-000000f1 10.0.5.1").nodes(nodes).set("role", "proxy");
    }

    private static List<String> of(Scene scene) {
        return ProxyDestination.in(scene.observation()).stream()
                .map(it -> it.address() + it.reserve().map(why -> " " + why).orElse(""))
                .toList();
    }

    @Test
    void aFailedMemberStaysInTheListSoThatOnlyTheCheckDecides() {
        assertEquals(
                List.of("10.0.0.1", "10.0.0.2", "10.0.0.3"),
                of("a leader", "b voter", "c voter silent", "d not-serving"));
    }

    @Test
    void learnersAndLeavingMembersAreTheReserve() {
        assertEquals(
                List.of("10.0.0.1", "10.0.0.2 it is about to leave", "10.0.0.3 it is a learner"),
                of("a leader", "b voter, Terminating:Wait", "c learner"));
    }

    @Test
    void ifAllVotersAreLeavingTheyAllGetClients() {
        assertEquals(List.of("10.0.0.1", "10.0.0.2"), of("a leader, Terminating:Wait", "b voter, Terminating:Wait"));
    }

    @Test
    void thereIsNoNewListWithoutASingleClusterWithQuorum() {
        assertEquals(List.of(), of("a voter no-quorum", "b voter silent", "c voter silent"));
        assertEquals(List.of(), of("a leader", "b voter", "c voter cluster c2"));
    }

    @Test
    void ofTwoClustersInTheGroupOnlyTheTaggedOneGetsClients() {
        assertEquals(
                List.of("10.0.0.1", "10.0.0.2"),
                of(scene("a leader", "b voter", "c voter cluster c2").tag("c1")));
        assertEquals(
                List.of("10.0.0.1", "10.0.0.2"),
                of(scene("a voter no-quorum", "b voter silent", "c voter cluster c2")
                        .tag("c1")));
    }

    @Test
    void anAddressThatAnotherClusterHasTakenIsLeftOut() {
        assertEquals(List.of("10.0.0.1", "10.0.0.2"), of("a leader", "b voter", "c voter cluster c2, outside"));
    }
}
