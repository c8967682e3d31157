package io.etcdaws.membership.round;

import io.etcdaws.membership.round.Outcome.Ending;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ProcessFacts;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsFailure;
import io.etcdaws.platform.aws.AwsFailures;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests what the reconciler learns from an attempt to tag the group. */
class GroupTaggerTest extends ActorFixture {
    private CompletableFuture<String> tag(Mode mode) {
        var decision = new Decision.WriteTag(ClusterTag.parse("c1"), Rule.TAG_GROUP.because("a reason"));
        Observation seen = Scene.running("a", "a leader").observation();
        spawn(GroupTagger.create(ports(mode), groupActions, reconciler.ref(), progress.ref()))
                .tell(new GroupTagger.Tag(decision, seen, outcome.ref()));
        return groupActions.asked("record c1");
    }

    @Test
    void aTagEndsAnyRefusal() {
        tag(Mode.ONCE).complete("tagged");
        reconciler.expectMessage(new Reconciler.TagAnswered(Optional.empty()));
        expectOutcome(Ending.GROUP_CALLED);
    }

    @Test
    void aRefusalIsReportedAndFailsNoRound() {
        tag(Mode.ONCE).completeExceptionally(AwsFailures.of(AwsFailure.Kind.DENIED, "not allowed"));
        var refusal = new ProcessFacts.TagRefusal("not allowed", clock.instant());
        reconciler.expectMessage(new Reconciler.TagAnswered(Optional.of(refusal)));
        expectOutcome(Ending.GROUP_CALLED);
    }

    @Test
    void anErrorThatMayPassFailsAPeriodicRoundButDoesNotEndOneShotMode() {
        tag(Mode.PERIODIC).completeExceptionally(AwsFailures.passing("CreateOrUpdateTags"));
        expectLast(ExitCode.AWS, "CreateOrUpdateTags");
        tag(Mode.ONCE).completeExceptionally(AwsFailures.passing("CreateOrUpdateTags"));
        expectOutcome(Ending.REFUSED);
        reconciler.expectNoMessage(Duration.ZERO);
    }
}
