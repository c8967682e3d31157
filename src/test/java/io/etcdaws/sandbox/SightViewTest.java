package io.etcdaws.sandbox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.sandbox.Machine.EtcdState;
import io.etcdaws.view.Card;
import io.etcdaws.view.View;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SightViewTest {
    private final SightView view = new SightView(Sight.nothing("sandbox"));

    @Test
    void saysHowTheClusterIsAndWhatItDoes() {
        NodeSight waiting = Sights.node(2, EtcdState.HANGS, false, "wait for node 3", "it is dead");
        View shown = after(Sights.of(Sights.node(1, true), waiting, Sights.node(3, false)));
        assertEquals(
                "Degraded: 2 of 3 voters healthy, none can fail",
                shown.headline().text());
        assertEquals("etcd on node 2 is frozen", shown.problems().get(0).text());
        assertEquals("Now: node 2 decided to wait for node 3, because it is dead", shown.detail());
        assertEquals(
                List.of("leader, healthy", "voter, does not answer", "voter, healthy"),
                shown.cards().stream()
                        .map(card -> card.role() + ", " + card.health())
                        .toList());
    }

    @Test
    void remembersTheVotersWhileNoNodeAnswers() {
        after(Sights.converged());
        View shown = after(Sights.of(silent(1), silent(2), silent(3)));
        assertEquals("No quorum: etcd needs 2 of its 3 voters", shown.headline().text());
        assertEquals("unknown role", shown.cards().get(0).role());
        assertEquals(List.of(), shown.problems(), "their disks are intact");
        assertEquals(
                "all instances with etcd's data are gone",
                after(Sights.of()).problems().get(0).text());
    }

    @Test
    void showsAMemberWithoutItsInstance() {
        MemberSight stray = new MemberSight("a3", "i-00000003", "127.77.0.3", false, false);
        Card card = after(new Sight("sandbox", 3, false, List.of(Sights.node(1, true)), List.of(stray)))
                .cards()
                .get(1);
        assertEquals("i-00000003", card.name());
        assertEquals("", card.zone());
    }

    private View after(Sight sight) {
        view.follow(sight, Instant.EPOCH);
        return view.view(List.of());
    }

    private static NodeSight silent(int number) {
        return Sights.silent(number, "InService", Optional.of(EtcdState.DOWN));
    }
}
