package io.etcdaws.membership.round;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.OneThread;
import io.etcdaws.membership.round.ActionOutcome.Ending;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ActionResults;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.tag.MemberMark;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.AwsFailures;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what the reconciler learns from an attempt to tag the group. */
class GroupTaggerTest extends ActorFixture {
    private final TestProbe<GroupTagger.Answer> answers = OneThread.KIT.createTestProbe();

    private CompletableFuture<String> tag(Mode mode) {
        var decision = new Decision.WriteTag(ClusterTag.parse("c1"), Rule.TAG_GROUP.because("a reason"));
        Observation seen = Scene.running("a", "a leader").observation();
        spawn(GroupTagger.create(ports(mode), groupActions, answers.ref()))
                .tell(new GroupTagger.Tag(decision, seen, outcome.ref()));
        return groupActions.asked("record c1");
    }

    @Test
    void aTagEndsAnyRefusal() {
        tag(Mode.ONCE).complete("tagged");
        answers.expectMessage(new GroupTagger.Answer(Optional.empty()));
        expectOutcome(Ending.GROUP_CALLED);
    }

    @Test
    void aConfirmationIsOnTheDiskBeforeItIsInTheTag() {
        String tag = "restoring c2 on i-0000000b fenced i-0000000a";
        var decision = new Decision.WriteTag(ClusterTag.parse(tag), Rule.RESTORE_SNAPSHOT.because("a reason"));
        CompletableFuture<Runnable> note = new CompletableFuture<>();
        disk = note::complete;
        spawn(GroupTagger.create(ports(Mode.ONCE), groupActions, answers.ref()))
                .tell(new GroupTagger.Tag(
                        decision, Scene.of("a").nodes("a not-serving").observation(), outcome.ref()));

        Runnable write = note.orTimeout(10, TimeUnit.SECONDS).join();
        groupActions.expectNone();
        write.run();

        groupActions.asked("record " + tag).complete("tagged");
        assertEquals(List.of("confirmation recorded"), files.done);
    }

    @ParameterizedTest
    @CsvSource({
        "FORM_NEW_CLUSTER, true, REFUSED",
        "FORM_NEW_CLUSTER, false, GROUP_CALLED",
        "START_AS_ADDED_MEMBER, true, GROUP_CALLED"
    })
    void onlyAFounderWaitsForItsMarkAndOnlyIfTheRoleMayWriteIt(Rule rule, boolean mayPass, Ending ending) {
        Scene scene = Scene.of("a").nodes("a not-serving");
        var decision = new Decision.WritePeersFile(
                ((Decision.WritePeersFile) scene.decide()).content(), rule.because("a reason"));
        MemberMark mark =
                MemberMark.beforeStart(scene.observation().self().id(), ClusterId.parseHex("f0"), Optional.empty());
        spawn(GroupTagger.create(ports(Mode.ONCE), groupActions, answers.ref()))
                .tell(new GroupTagger.Mark(
                        new GroupTagger.FirstStart(mark, decision, scene.observation()), outcome.ref()));

        groupActions
                .asked("mark i-0000000a f0")
                .completeExceptionally(
                        mayPass
                                ? AwsFailures.passing("CreateOrUpdateTags")
                                : AwsFailures.of(AwsCallException.Kind.DENIED, "not allowed"));

        expectOutcome(ending);
        answers.expectNoMessage(Duration.ZERO);
    }

    @Test
    void aRefusalIsReportedAndFailsNoRound() {
        tag(Mode.ONCE).completeExceptionally(AwsFailures.of(AwsCallException.Kind.DENIED, "not allowed"));
        var refusal = new ActionResults.TagRefusal("not allowed", clock.now());
        answers.expectMessage(new GroupTagger.Answer(Optional.of(refusal)));
        expectOutcome(Ending.TAG_REFUSED);
    }

    @Test
    void anErrorThatMayPassFailsAPeriodicRoundButDoesNotEndOneShotMode() {
        tag(Mode.PERIODIC).completeExceptionally(AwsFailures.passing("CreateOrUpdateTags"));
        expectLast(ExitCode.AWS, "CreateOrUpdateTags");
        tag(Mode.ONCE).completeExceptionally(AwsFailures.passing("CreateOrUpdateTags"));
        ActionOutcome.GoOn postponed = outcome.expectMessageClass(ActionOutcome.GoOn.class);
        assertEquals(Ending.REFUSED, postponed.ending());
        assertEquals(Optional.of("waiting for AWS to accept the tag: " + postponed.result()), postponed.activity());
        answers.expectNoMessage(Duration.ZERO);
    }
}
