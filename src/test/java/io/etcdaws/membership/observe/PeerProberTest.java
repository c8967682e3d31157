package io.etcdaws.membership.observe;

import static io.etcdaws.Samples.A;
import static io.etcdaws.Samples.B;
import static io.etcdaws.Samples.serving;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.etcdaws.Calls;
import io.etcdaws.OneThread;
import io.etcdaws.Samples;
import io.etcdaws.membership.observe.PeerProber.Depth;
import io.etcdaws.membership.observe.PeerProber.Probe;
import io.etcdaws.membership.observe.PeerProber.Result;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.platform.etcd.EtcdClient;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that each probe gets one result, and what a prober remembers of its peer. */
class PeerProberTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final EtcdEndpoint PEER = Samples.endpoint(Samples.address(2));
    private static final PeerState SERVING = serving(2, A, B);
    private static final PeerState TIMED_OUT = new Silent("no answer within 2000 ms");

    /** The question is the state that a status must confirm, and empty for a full probe. */
    private final Calls<Optional<PeerState>, PeerState> etcd = new Calls<>();

    private final TestProbe<Result> results = OneThread.KIT.createTestProbe();
    private final ManualTime time = ManualTime.get(OneThread.KIT.system());
    private final ActorRef<PeerProber.Command> prober = OneThread.KIT.spawn(PeerProber.create(client(), PEER, TIMEOUT));
    private boolean throwing;

    private EtcdClient client() {
        return (EtcdClient) Proxy.newProxyInstance(
                EtcdClient.class.getClassLoader(), new Class<?>[] {EtcdClient.class}, (_, call, arguments) -> {
                    if (throwing) {
                        throw new IllegalStateException("unforeseen");
                    }
                    boolean status = call.getName().equals("recheck");
                    return etcd.ask(status ? Optional.of((PeerState) arguments[1]) : Optional.empty());
                });
    }

    @AfterEach
    void stop() {
        OneThread.KIT.stop(prober);
    }

    private Calls.Call<Optional<PeerState>, PeerState> probe(long id, Depth depth) {
        prober.tell(new Probe(id, depth, results.ref()));
        return etcd.next();
    }

    private void expectOnly(long id, PeerState state) {
        results.expectMessage(new Result(id, PEER, state));
        results.expectNoMessage(Duration.ZERO);
    }

    @Test
    void reportsAnAnswerOnce() {
        probe(1, Depth.FULL).answer().complete(SERVING);
        time.timePasses(TIMEOUT);
        expectOnly(1, SERVING);
    }

    @Test
    void aPeerThatNeverAnswersIsSilentAtTheDeadline() {
        probe(1, Depth.FULL);
        time.timePasses(TIMEOUT.minusMillis(1));
        results.expectNoMessage(Duration.ZERO);
        time.timePasses(Duration.ofMillis(1));
        expectOnly(1, TIMED_OUT);
    }

    @Test
    void aLateAnswerDoesNotCountForTheNextProbe() {
        var first = probe(1, Depth.FULL);
        time.timePasses(TIMEOUT);
        expectOnly(1, TIMED_OUT);

        probe(2, Depth.FULL);
        first.answer().complete(new NotServing());
        results.expectNoMessage(Duration.ZERO);
        time.timePasses(TIMEOUT);
        expectOnly(2, TIMED_OUT);
    }

    @Test
    void aLateAnswerIsNotRemembered() {
        var first = probe(1, Depth.FULL);
        time.timePasses(TIMEOUT);
        first.answer().complete(SERVING);
        expectOnly(1, TIMED_OUT);
        assertEquals(Optional.empty(), probe(2, Depth.STATUS).question());
    }

    @Test
    void aNewProbeReplacesTheRunningOneAndItsDeadline() {
        var first = probe(1, Depth.FULL);
        time.timePasses(TIMEOUT.minusMillis(1));
        var second = probe(2, Depth.FULL);
        time.timePasses(Duration.ofMillis(1));
        first.answer().complete(new NotServing());
        second.answer().complete(SERVING);
        expectOnly(2, SERVING);
    }

    @Test
    void aProbeThatFailsOrThrowsIsSilentAndTheNextOneWorks() {
        probe(1, Depth.FULL).answer().completeExceptionally(new IllegalStateException("unforeseen"));
        assertInstanceOf(Silent.class, results.receiveMessage().state());

        throwing = true;
        prober.tell(new Probe(2, Depth.FULL, results.ref()));
        assertInstanceOf(Silent.class, results.receiveMessage().state());

        throwing = false;
        probe(3, Depth.FULL).answer().complete(SERVING);
        expectOnly(3, SERVING);
    }

    @Test
    void asksOnlyForTheStatusIfThatIsEnoughAndThePeerServedInTheLastProbe() {
        var unknown = probe(1, Depth.STATUS);
        assertEquals(Optional.empty(), unknown.question());
        unknown.answer().complete(SERVING);

        var full = probe(2, Depth.FULL);
        assertEquals(Optional.empty(), full.question());
        full.answer().complete(SERVING);

        var status = probe(3, Depth.STATUS);
        assertEquals(Optional.of(SERVING), status.question());
        status.answer().complete(new Silent("its status is not confirmed"));

        assertEquals(Optional.empty(), probe(4, Depth.STATUS).question());
    }

    @Test
    void aProberThatCrashesReportsSilenceAndIsRestarted() {
        probe(1, Depth.FULL).answer().complete(null);
        expectOnly(1, new Silent("unexpected error: its prober has crashed"));

        probe(2, Depth.FULL).answer().complete(SERVING);
        expectOnly(2, SERVING);
    }
}
