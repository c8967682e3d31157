package io.etcdaws.backup.rules.jobs;

import static io.etcdaws.Samples.date;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.restore.rules.recovery.LastSignsOfLife;
import io.etcdaws.backup.restore.rules.recovery.SignOfLife;
import io.etcdaws.backup.rules.ExtraSnapshotRequest;
import io.etcdaws.backup.rules.RecorderState;
import io.etcdaws.backup.rules.SnapshotListing;
import io.etcdaws.backup.rules.SnapshotPosition;
import io.etcdaws.backup.rules.jobs.BackupFacts.Comparison;
import io.etcdaws.backup.rules.jobs.BackupFacts.Drill;
import io.etcdaws.backup.rules.jobs.BackupFacts.ExtraSnapshots;
import io.etcdaws.backup.rules.jobs.BackupFacts.Fact;
import io.etcdaws.backup.rules.jobs.BackupFacts.Pruning;
import io.etcdaws.backup.rules.jobs.BackupFacts.Recording;
import io.etcdaws.backup.rules.jobs.BackupFacts.ScheduledSnapshots;
import io.etcdaws.backup.rules.jobs.BackupFacts.SignsOfLife;
import io.etcdaws.backup.rules.jobs.BackupFacts.SuspectMarks;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** A word stands for the description of a snapshot. */
class BackupFactsTest {
    private static final ClusterId CLUSTER = new ClusterId(1);
    private static final MonotonicTime LISTED = Samples.M0;
    private static final MonotonicTime EARLIER = LISTED.minus(Duration.ofSeconds(1));
    private static final MonotonicTime LATER = LISTED.plus(Duration.ofSeconds(1));
    private static final SnapshotId NEWEST = new SnapshotId(CLUSTER, date(EARLIER));
    private static final SnapshotListing LISTING = SnapshotListing.NONE.next(
            CLUSTER,
            LISTED,
            Duration.ZERO,
            List.of(NEWEST),
            Optional.of(new SnapshotPosition(NEWEST, date(EARLIER), 10)));
    private static final ExtraSnapshotRequest OF_RECORDER = new ExtraSnapshotRequest(LISTED, "of a gap", true);
    private static final ExtraSnapshotRequest OF_DRILL =
            new ExtraSnapshotRequest(LISTED, "a restore drill needs one", false);

    private final Observation seen = Scene.running("a").nodes("a leader").observation();
    private final BackupFacts<String> none = BackupFacts.none();

    private final Fact<String> saved = new ScheduledSnapshots<>(LISTING, false, Optional.of("new"), false);
    private final Fact<String> saving = new ScheduledSnapshots<>(LISTING, true, Optional.of("new"), false);
    private final Fact<String> failed = new ScheduledSnapshots<>(LISTING, false, Optional.of("new"), true);
    private final Fact<String> extraSaved = new ExtraSnapshots<>(List.of(OF_DRILL), false, Optional.of("extra"), false);
    private final Fact<String> extraSaving = new ExtraSnapshots<>(List.of(), true, Optional.empty(), false);
    private final Fact<String> recorderAsks =
            new Recording<>(LISTED, Optional.empty(), Optional.of(OF_RECORDER), false);
    private final Fact<String> drillAsks = new Drill<>(Optional.empty(), Optional.of(OF_DRILL));
    private final Fact<String> drilled = new Drill<>(Optional.of("new"), Optional.empty());
    private final Fact<String> differs = new Comparison<>(
            new OwnDataAgreement(OwnDataAgreement.Verdict.DIFFERS, seen.identity(), Optional.empty(), List.of()));

    private static Fact<String> step(MonotonicTime at, boolean lacksSnapshot) {
        return new Recording<>(at, Optional.empty(), Optional.empty(), lacksSnapshot);
    }

    private static Fact<String> madeRoom(MonotonicTime at) {
        return new Pruning<>(Optional.of(at));
    }

    private static Fact<String> marked(MonotonicTime at) {
        return new SuspectMarks<>(Optional.of(at));
    }

    @Test
    void nothingIsDueBeforeAJobHasPublished() {
        assertEquals(OwnDataAgreement.UNKNOWN, none.agreement(seen));
        assertEquals(LISTING, none.withoutDoubts(LISTING));
        assertEquals(List.of(), none.snapshotRequests(seen));
        assertEquals(List.of(), none.fulfilledRequests());
        assertEquals(Optional.empty(), none.dueForDrill(LISTING, Optional.of(OF_DRILL), true));
        assertEquals(Optional.empty(), none.dueForPruning(Optional.empty()));
        assertFalse(none.needsRoom(seen));
        assertEquals(LastSignsOfLife.NONE, none.rememberedSigns());
    }

    @Test
    void aFactReplacesOnlyTheEarlierFactOfItsJob() {
        LastSignsOfLife life = new LastSignsOfLife(List.of(new SignOfLife(date(LISTED), CLUSTER, 10)), List.of());
        BackupFacts<String> facts = none.with(new SignsOfLife<>(life));

        assertEquals(
                facts.with(drilled).with(saved),
                facts.with(saving).with(drilled).with(saved));
        assertEquals(life, facts.with(saved).rememberedSigns());
    }

    @Test
    void eachJobIsWokenOnlyByTheFactsThatItWaitsFor() {
        assertEquals(List.of(step(LATER, true), madeRoom(LATER)), waking(BackupFacts::wakesScheduledSnapshots));
        assertEquals(List.of(recorderAsks), waking(BackupFacts::wakesExtraSnapshots));
        assertEquals(List.of(saved, extraSaved), waking(BackupFacts::wakesDrill));
        assertEquals(List.of(drilled), waking(BackupFacts::wakesPruning));
        assertEquals(List.of(saved, extraSaved, differs), waking(BackupFacts::wakesSuspectMarks));
        assertEquals(
                List.of(recorderAsks, step(LATER, false), step(LATER, true)),
                waking(BackupFacts::wakesRestorableRanges));
    }

    private List<Fact<String>> waking(Predicate<Fact<?>> rule) {
        List<Fact<String>> all = List.of(
                saved,
                extraSaved,
                recorderAsks,
                step(LATER, false),
                step(LATER, true),
                drilled,
                new Pruning<>(Optional.empty()),
                madeRoom(LATER),
                marked(LATER),
                differs,
                new SignsOfLife<>(LastSignsOfLife.NONE));
        return all.stream().filter(rule).toList();
    }

    @Test
    void theNewestSnapshotDoesNotCountIfItWasMarkedOrMissedSinceTheListing() {
        assertEquals(LISTING.withoutNewest(), none.with(marked(LISTED)).withoutDoubts(LISTING));
        assertEquals(LISTING.withoutNewest(), none.with(step(LATER, true)).withoutDoubts(LISTING));

        assertEquals(LISTING, none.with(marked(EARLIER)).withoutDoubts(LISTING));
        assertEquals(LISTING, none.with(step(LISTED, true)).withoutDoubts(LISTING));
        assertEquals(LISTING, none.with(step(LATER, false)).withoutDoubts(LISTING));
    }

    @Test
    void roomIsNewOnlyIfItWasMadeSinceTheListing() {
        assertTrue(none.with(madeRoom(LISTED)).hasNewRoomSince(LISTING));
        assertFalse(none.with(madeRoom(EARLIER)).hasNewRoomSince(LISTING));
    }

    @Test
    void theRecordersRequestComesFirstAndAMemberThatDiffersFulfillsNone() {
        BackupFacts<String> facts = none.with(drillAsks).with(recorderAsks);

        assertEquals(List.of(OF_RECORDER, OF_DRILL), facts.snapshotRequests(seen));
        assertEquals(List.of(), facts.with(differs).snapshotRequests(seen));
    }

    @Test
    void anExtraSnapshotCountsOnlyForTheRequestsThatWereOpenWhenItBegan() {
        BackupFacts<String> facts = none.with(extraSaved);

        assertEquals(List.of(OF_DRILL), facts.fulfilledRequests());
        assertEquals(Optional.of("extra"), facts.savedFor(OF_DRILL));
        assertEquals(Optional.empty(), facts.savedFor(OF_RECORDER));
    }

    @Test
    void theDrillLooksAtEachListingOnceButWaitsForASnapshotThatIsBeingSaved() {
        assertEquals(Optional.of(saved), none.with(saved).dueForDrill(SnapshotListing.NONE, Optional.empty(), false));
        assertEquals(Optional.empty(), none.with(saved).dueForDrill(LISTING, Optional.empty(), false));
        assertEquals(Optional.empty(), none.with(saving).dueForDrill(SnapshotListing.NONE, Optional.empty(), true));
    }

    @Test
    void theDrillIsDueWhenTheSnapshotForItsRequestIsSaved() {
        BackupFacts<String> facts = none.with(saved);

        assertEquals(Optional.empty(), facts.dueForDrill(LISTING, Optional.of(OF_DRILL), false));
        assertEquals(Optional.of(saved), facts.with(extraSaved).dueForDrill(LISTING, Optional.of(OF_DRILL), false));
    }

    @Test
    void aRepeatedDrillWaitsWhileSnapshotsFailOrAnExtraOneIsBeingSaved() {
        assertEquals(Optional.of(saved), none.with(saved).dueForDrill(LISTING, Optional.empty(), true));
        assertEquals(Optional.empty(), none.with(failed).dueForDrill(LISTING, Optional.empty(), true));
        assertTrue(none.with(extraSaved).mayRepeatDrill());
        assertFalse(none.with(extraSaving).mayRepeatDrill());
    }

    @Test
    void aPruningIsDueOnceAfterTheDrillHasHandledASnapshot() {
        assertEquals(Optional.empty(), none.with(saved).dueForPruning(Optional.of("old")));
        assertEquals(Optional.of("new"), none.with(drilled).dueForPruning(Optional.of("old")));
        assertEquals(Optional.empty(), none.with(drilled).dueForPruning(Optional.of("new")));
    }

    @Test
    void aFailureOfAnyJobThatSavesCallsForRoom() {
        RecorderState recorder = new RecorderState(
                CLUSTER,
                CLUSTER,
                true,
                Optional.empty(),
                Duration.ZERO,
                Duration.ZERO,
                Optional.of(new RecorderState.Failure("the disk is full", Duration.ZERO)),
                Optional.empty());
        BackupFacts<String> facts = none.with(saved).with(drilled);

        assertFalse(facts.needsRoom(seen));
        assertTrue(facts.with(failed).needsRoom(seen));
        assertTrue(facts.with(new ExtraSnapshots<>(List.of(), false, Optional.empty(), true))
                .needsRoom(seen));
        assertTrue(facts.with(new Recording<>(LISTED, Optional.of(recorder), Optional.empty(), false))
                .needsRoom(seen));
    }

    @Test
    void noRoomIsMadeBeforeTheDrillOrByAMemberThatDiffers() {
        assertFalse(none.with(failed).needsRoom(seen));
        assertFalse(none.with(failed).with(drilled).with(differs).needsRoom(seen));
    }

    @Test
    void markingWaitsForAnySnapshotThatIsBeingSaved() {
        assertTrue(none.with(saved).with(extraSaved).mayMarkSnapshots());
        assertFalse(none.with(saving).mayMarkSnapshots());
        assertFalse(none.with(extraSaving).mayMarkSnapshots());
    }

    @Test
    void anOlderStepOfTheRecorderIsIgnored() {
        BackupFacts<String> facts = none.with(recorderAsks);

        assertEquals(Optional.of(recorderAsks), facts.recordingSince(LISTED));
        assertEquals(Optional.empty(), facts.recordingSince(LATER));
    }
}
