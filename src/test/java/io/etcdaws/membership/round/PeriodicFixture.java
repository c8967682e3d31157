package io.etcdaws.membership.round;

import static io.etcdaws.Samples.A;
import static io.etcdaws.Samples.B;
import static io.etcdaws.Samples.C;
import static io.etcdaws.Samples.instance;
import static io.etcdaws.Samples.serving;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.observe.TerminationNoticeWatcher;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.etcd.InitialCluster.State;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.BeforeEach;

/** A reconciler in periodic mode, in a group of three whose members all serve. */
abstract class PeriodicFixture extends ReconcilerFixture {
    static final ScalingGroup THREE_TAGGED = tagged(3, instance(1), instance(2), instance(3));
    static final ScalingGroup THIRD_TERMINATED = tagged(
            3, instance(1), instance(2), instance("i-0000000c", "10.0.0.3", "InService", InstanceState.TERMINATED));

    static ScalingGroup tagged(int desired, Instance... instances) {
        return new ScalingGroup("etcd", desired, List.of(instances), Optional.of(ClusterTag.parse("c1")));
    }

    /** Advances to the next round and answers its scan. */
    void scannedLater(ScalingGroup group) {
        pass(INTERVAL);
        scanned(group);
    }

    /** All three serve, and this node leads. */
    @BeforeEach
    void allServe() {
        etcd.answer(1, serving(1, A, B, C));
        etcd.answer(2, serving(2, A, B, C));
        etcd.answer(3, serving(3, A, B, C));
    }

    void fileIsUnchanged() {
        expectWrite(State.NEW).replyTo().tell(UNCHANGED);
    }

    /** Runs two rounds: the first puts the peers file in place, and the second needs no change. */
    ActorRef<Reconciler.Command> converged() {
        ActorRef<Reconciler.Command> reconciler = start(Mode.PERIODIC, THREE_TAGGED);
        fileIsUnchanged();
        scannedLater(THREE_TAGGED);
        fileIsUnchanged();
        assertTrue(last().converged(), last().toString());
        return reconciler;
    }

    RoundResult last() {
        return rounds.getLast();
    }

    void noticed(TerminationNotice.Kind kind) {
        notices.tell(new TerminationNoticeWatcher.Noticed(Optional.of(new TerminationNotice(kind, "a notice"))));
    }
}
