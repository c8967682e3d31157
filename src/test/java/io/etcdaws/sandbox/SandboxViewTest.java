package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.Fixtures.alone;
import static io.etcdaws.sandbox.Fixtures.converged;
import static io.etcdaws.sandbox.Fixtures.group;
import static io.etcdaws.sandbox.Fixtures.silent;
import static io.etcdaws.sandbox.Fixtures.waiting;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.health.page.InstanceCard;
import io.etcdaws.health.page.PageView;
import io.etcdaws.sandbox.machine.SandboxMachine.EtcdState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SandboxViewTest {
    private final SandboxView view = new SandboxView();

    @Test
    void saysHowTheClusterIsAndWhatItDoes() {
        PageView shown = after(waiting(EtcdState.HANGS, "wait for node 3"));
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
        after(converged());
        PageView shown = after(group(down(1), down(2), down(3)));
        assertEquals("No quorum: etcd needs 2 of its 3 voters", shown.headline().text());
        assertEquals("unknown role", shown.cards().get(0).role());
        assertEquals(List.of(), shown.problems(), "their disks are intact");
        assertEquals(
                "all instances with etcd's data are gone",
                after(group()).problems().get(0).text());
    }

    @Test
    void showsAMemberWithoutItsInstance() {
        InstanceCard card = after(alone()).cards().get(2);
        assertEquals("i-00000003", card.name());
        assertEquals("", card.zone());
    }

    private PageView after(SandboxState state) {
        view.follow(state);
        return view.view(List.of());
    }

    private static NodeState down(int number) {
        return silent(number, "InService", Optional.of(EtcdState.DOWN));
    }
}
