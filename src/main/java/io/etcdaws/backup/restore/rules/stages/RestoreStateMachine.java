package io.etcdaws.backup.restore.rules.stages;

import io.etcdaws.backup.restore.rules.DataName;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RequestedData;
import io.etcdaws.backup.restore.rules.RestoreConsent;
import io.etcdaws.backup.restore.rules.RestoreOption;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.membership.rules.advice.RestoredClusterQuorumLoss;
import io.etcdaws.membership.rules.advice.UnfinishedRestore;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.advice.ProblemText.AddOption;
import io.etcdaws.model.advice.ProblemText.Unchanged;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.tag.ReplaceableRevisionLimit;
import io.etcdaws.model.tag.RequestedRestoreSource;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides the next step of a restore from its record, the disk and the group's tag. ARCHITECTURE.md draws the states.
 *
 * <p>A command continues an interrupted restore only if the record or the tag shows that both mean the same data. It begins a new one only if it
 * cannot be the interrupted command with another meaning. Otherwise it is refused.
 */
public record RestoreStateMachine(RestoreRequest request, RestoreRequestIdentity identity, Duration timeout) {
    /** An operator has this long to log in again and repeat a command that was interrupted. */
    private static final Duration TIME_TO_FINISH = Duration.ofMinutes(10);

    private static final RestoreStep.Wait FOR_TAG = new RestoreStep.Wait("AWS to show this restore in the group's tag");

    /** Returns the first step of a command. {@code waited} is how long the command has already waited for the group's tag. */
    public RestoreStep.First first(RestoreDiskState disk, Observation observed, Duration waited) {
        Observation seen = RestoredClusterQuorumLoss.withCompletedTag(observed);
        return cancellation(disk, seen)
                .or(() -> repetitionAfterLoss(disk, observed))
                .or(() -> resumption(disk, seen))
                .orElseGet(() -> mayMissTag(disk, seen, waited) ? FOR_TAG : beginning(disk, seen));
    }

    /** Returns the step that finishes an interrupted cancellation, or empty if there is none. Once the group has moved on, the old data stays aside. */
    private Optional<RestoreStep.First> cancellation(RestoreDiskState disk, Observation seen) {
        RestoreRecord record = disk.record().orElse(null);
        if (record == null || !(record.stage() instanceof RestoreRecord.Cancelling stage)) {
            return Optional.empty();
        }
        boolean isOldTagged =
                seen.tag().flatMap(tag -> stage.old().filter(tag::names)).isPresent();
        if (!RestoringNodeRules.isUnderWayHere(record.cluster(), seen)
                && (!isOldTagged || seen.dataDirectory().holdsData())) {
            return Optional.empty();
        }
        return Optional.of(new RestoreStep.Cancel(
                record,
                new Problem(
                        "an earlier restore on this node was interrupted while it was being cancelled. It is cancelled now, and nothing was restored",
                        Fix.of("see whether the cluster serves", EtcdAwsCommand.STATUS))));
    }

    /**
     * Refuses a repeated restore whose cluster has lost its quorum, because that restore cannot finish. Only a plain {@code latest} is allowed,
     * because it keeps that cluster's writes.
     */
    private Optional<RestoreStep.First> repetitionAfterLoss(RestoreDiskState disk, Observation seen) {
        if (identity.exact().equals(RequestedData.LATEST) && !request.replace()) {
            return Optional.empty();
        }
        return disk.present()
                .filter(own -> RestoredClusterQuorumLoss.hasLostQuorum(own, seen))
                .filter(own -> RestoringNodeRules.isUnderWayHere(own, seen) || wasJustPlaced(own, disk, seen))
                .filter(own -> namesTaggedData(seen)
                        || disk.recordOf(own)
                                .flatMap(RestoreRecord::request)
                                .filter(identity::repeats)
                                .isPresent())
                .map(own -> new RestoreStep.Refuse(quorumLost(own)));
    }

    public Problem quorumLost(ClusterId restored) {
        return new Problem(
                "the restore has finished, but its cluster " + restored
                        + " has lost its quorum since then. That cluster may have writes that the restored data lacks",
                Fix.of(
                        "if its other members cannot come back, restore its latest data",
                        request.plainRestoreOf(DataName.LATEST).commandLine()));
    }

    /**
     * Returns the step that resumes an interrupted restore or refuses the command, or empty if there is nothing to resume or the command replaces
     * that restore.
     */
    private Optional<RestoreStep.First> resumption(RestoreDiskState disk, Observation seen) {
        Optional<ClusterId> placed = disk.present().filter(id -> isPlaced(id, disk, seen));
        return placed.or(() -> disk.prepared().filter(id -> RestoringNodeRules.isUnderWayHere(id, seen)))
                .map(id -> new RestoreStep.Resume(
                        disk.recordOf(id).orElseGet(() -> recordFromTag(id)), placed.isPresent()))
                // Old data that is still in place may have taken writes, which only matter for the latest data.
                .filter(it -> it.placed()
                        || it.record().goesBack()
                        || !seen.dataDirectory().holdsData())
                .flatMap(it -> knownRequest(it.record(), seen)
                        .map(earlier -> byRecord(it, earlier, seen))
                        .orElseGet(() -> byTag(it, seen)));
    }

    /**
     * Resumes a restore only if it has treated the leases and the users as this command asks. Otherwise the data is prepared again. Data that is in
     * place may have taken writes, so the command is refused in that case.
     */
    private Optional<RestoreStep.First> withRequestedOptions(RestoreStep.Resume resume, Observation seen) {
        Optional<RestoreRequestIdentity> earlier = resume.record().request();
        boolean revoked = earlier.map(RestoreRequestIdentity::revokesLeases)
                .or(() -> RestoreClaim.in(seen).wanted().map(RequestedRestoreSource::revokesLeases))
                .orElse(false);
        boolean oldUsers = earlier.filter(RestoreRequestIdentity::oldUsers).isPresent();
        if (revoked == request.revokesLeases() && oldUsers == request.oldUsers()) {
            return Optional.of(resume);
        }
        if (!resume.placed()) {
            return Optional.empty();
        }
        RestoreRequest same = earlier.filter(it -> identity.repeats(it) && !it.hasExactTimes())
                .map(it -> request.with(it.exact()))
                .orElse(request);
        String option = revoked == request.revokesLeases()
                ? (oldUsers ? "with " : "without ") + RestoreOption.OLD_USERS
                : (revoked ? "with " : "without ") + RestoreOption.REVOKE_LEASES;
        return Optional.of(new RestoreStep.Refuse(new Problem(
                ProblemText.of("a restore " + option
                                + " was interrupted on this node, and its data is already in place")
                        .plus(Unchanged.SENTENCE),
                Fix.of(
                        "finish that restore",
                        same.with(RestoreOption.REVOKE_LEASES, revoked)
                                .with(RestoreOption.OLD_USERS, oldUsers)
                                .commandLine()))));
    }

    /**
     * Returns whether the data in place belongs to a restore that must still be finished. Another node may have completed the tag. Once the cluster
     * has served for a while, the command means a new restore.
     */
    private static boolean isPlaced(ClusterId own, RestoreDiskState disk, Observation seen) {
        if (RestoringNodeRules.servesHere(own, seen)
                && disk.recordOf(own).isPresent()
                && disk.sincePlaced().isPresent()) {
            return wasJustPlaced(own, disk, seen);
        }
        // Data that was damaged after it was put in place must be restored again.
        return RestoringNodeRules.isUnderWayHere(own, seen)
                && seen.dataDirectory().flaw().isEmpty();
    }

    private static boolean wasJustPlaced(ClusterId own, RestoreDiskState disk, Observation seen) {
        return seen.tag().filter(tag -> tag.names(own)).isPresent()
                && disk.sincePlaced()
                        .filter(age -> age.compareTo(TIME_TO_FINISH) < 0)
                        .isPresent();
    }

    private RestoreRecord recordFromTag(ClusterId cluster) {
        return new RestoreRecord(
                cluster,
                Optional.empty(),
                Optional.empty(),
                !request.until().isLatest(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                new RestoreRecord.Claiming());
    }

    /**
     * Returns the request in the record, or empty if it is missing or unreliable. Earlier versions can lose the note that {@code latest} went back in
     * time, and keep their other notes. The group's tag shows that case.
     */
    private static Optional<RestoreRequestIdentity> knownRequest(RestoreRecord record, Observation seen) {
        boolean wantsRevision = RestoringNodeRules.isUnderWayHere(record.cluster(), seen)
                && RestoreClaim.in(seen)
                        .wanted()
                        .flatMap(RequestedRestoreSource::revision)
                        .isPresent();
        return record.request()
                .filter(it -> record.goesBack() || !wantsRevision || !it.exact().equals(RequestedData.LATEST));
    }

    /** Resumes the interrupted restore if the command asks for the same data. A command for other data is refused, unless it has {@code --replace}. */
    private Optional<RestoreStep.First> byRecord(
            RestoreStep.Resume resume, RestoreRequestIdentity earlier, Observation seen) {
        boolean same = identity.repeats(earlier);
        if ((same && !identity.hasNewerFileThan(earlier)) || (!request.replace() && namesTaggedData(seen))) {
            return withRequestedOptions(resume, seen);
        }
        if (request.replace()) {
            return Optional.empty();
        }
        return Optional.of(new RestoreStep.Refuse(same ? sourceHasChanged() : otherWasInterrupted(earlier, seen)));
    }

    private Problem sourceHasChanged() {
        return Problem.of(ProblemText.of(request.source() + " has changed since its restore was interrupted")
                .plus(new AddOption(". Add --replace to restore its new content")));
    }

    private Problem otherWasInterrupted(RestoreRequestIdentity earlier, Observation seen) {
        ProblemText interrupted = ProblemText.of("a restore of " + earlier.exact() + " was interrupted on this node");
        String instead = " --replace to restore " + identity.exact() + " instead";
        return UnfinishedRestore.adviceIfUnattended(seen)
                .map(fix -> new Problem(interrupted.plus(new AddOption(". Add" + instead)), fix))
                .orElseGet(() -> Problem.of(interrupted
                        .plus(". Run that command again to finish it")
                        .plus(new AddOption(", or add" + instead))));
    }

    private Optional<RestoreStep.First> byTag(RestoreStep.Resume resume, Observation seen) {
        if (namesTaggedData(seen)) {
            return withRequestedOptions(resume, seen);
        }
        return request.replace() || RestoreClaim.in(seen).wanted().isEmpty()
                ? Optional.empty()
                : Optional.of(refuseWithoutRecord(seen));
    }

    private boolean namesTaggedData(Observation seen) {
        return taggedCommand(seen)
                .filter(it -> it.data().equals(identity.exact()))
                .isPresent();
    }

    /** Returns the command that {@code status} advises for the restore on this node. */
    private static Optional<RestoreRequest> taggedCommand(Observation seen) {
        return restoreHere(seen)
                .flatMap(restore -> restore.wanted()
                        .map(wanted -> RestoreRequest.LATEST
                                .at(wanted.revision()
                                        .map(it -> PointInTime.atRevision(it.number(), it.cluster()))
                                        .orElse(PointInTime.LATEST))
                                .with(RestoreOption.REPLACE, restore.replace())
                                .with(RestoreOption.REVOKE_LEASES, wanted.revokesLeases())));
    }

    private static Optional<ClusterTag.PendingRestore> restoreHere(Observation seen) {
        return seen.tag().flatMap(ClusterTag::restore).filter(it -> seen.isSelf(it.on()));
    }

    /**
     * Returns whether AWS may not show the restore in the tag yet. The command then waits, because a new plan would discard the prepared data, and
     * could mean other data.
     */
    private static boolean mayMissTag(RestoreDiskState disk, Observation seen, Duration waited) {
        return disk.prepared().isPresent()
                && seen.tag().flatMap(ClusterTag::restore).isEmpty()
                && waited.compareTo(RepeatedGroupAnswers.TIME_TO_SEE_TAG) <= 0;
    }

    private RestoreStep.First beginning(RestoreDiskState disk, Observation seen) {
        // A cluster with quorum has its newest data already. But once the tag names a restore, only a restore lets the
        // group go on.
        boolean isNeedless = request.wantsNewest()
                && ClusterFinder.findApartFromAlarm(seen).serves()
                && seen.tag().flatMap(ClusterTag::restore).isEmpty();
        Optional<RestoreStep.Refuse> refusal = obstacle(seen, request.replace() && !isNeedless);
        return refusal.isPresent() ? refusal.get() : otherMeaning(disk, seen).orElseGet(RestoreStep.Begin::new);
    }

    private static Optional<RestoreStep.Refuse> obstacle(Observation seen, boolean replaces) {
        return RestoringNodeRules.whyNotBegin(seen, replaces).map(it -> new RestoreStep.Refuse(it.problem()));
    }

    /** Refuses a command that may repeat an interrupted one, but means other data now, because a relative time moves. */
    private Optional<RestoreStep.First> otherMeaning(RestoreDiskState disk, Observation seen) {
        RestoreRequestIdentity earlier =
                disk.record().flatMap(it -> knownRequest(it, seen)).orElse(null);
        if (earlier == null) {
            boolean wasInterrupted = disk.damaged()
                    || disk.record().isPresent()
                    || restoreHere(seen).isPresent();

            return wasInterrupted && !identity.hasExactTimes()
                    ? Optional.of(refuseWithoutRecord(seen))
                    : Optional.empty();
        }
        if (!identity.repeats(earlier) || identity.exact().equals(earlier.exact())) {
            return Optional.empty();
        }
        return Optional.of(new RestoreStep.Refuse(new Problem(
                ProblemText.of("the same command was interrupted on this node. It meant " + earlier.exact()
                                + " then, and means " + identity.exact() + " now")
                        .plus(Unchanged.SENTENCE),
                Fix.of(
                        "give the exact time. To restore what it meant then, run",
                        request.with(earlier.exact()).commandLine()))));
    }

    private static RestoreStep.First refuseWithoutRecord(Observation seen) {
        return new RestoreStep.Refuse(new Problem(
                ProblemText.of(
                                "a restore was interrupted on this node, and its record is lost or damaged. This command may mean other data than that restore")
                        .plus(Unchanged.SENTENCE),
                taggedCommand(seen)
                        .map(it -> Fix.of(
                                "the group's tag names the data of that restore. To finish it, run", it.commandLine()))
                        .orElseGet(() -> Fix.of(
                                "name a snapshot, a revision, or an exact time such as 2026-12-17T12:00:00Z. To see them, run",
                                EtcdAwsCommand.LIST_SNAPSHOTS))));
    }

    /**
     * Returns the next step after this node has tagged the group, and has set its {@code old} data aside. That data may have taken writes until its
     * etcd was stopped.
     */
    public RestoreStep.Fencing next(
            RestoreRecord record,
            RestoreClaim claim,
            Optional<DataStateVersion> old,
            RepeatedGroupAnswers progress,
            Observation seen) {
        RestoringNodeRules.Start start = progress.start();
        String instances = String.join(", ", start.instances());
        boolean givesUp = RestoreConsent.unattended(request).giveUpUnseenWrites();
        if (!givesUp && old.filter(it -> isNewerThanShown(it, record, claim)).isPresent()) {
            return cancelForNewerData(seen.self().id(), record, claim);
        }
        if (start.isAllowedAfter(progress.count())) {
            return new RestoreStep.Place();
        }
        return switch (start.kind()) {
            case ALLOWED, ALLOWED_IF_CONFIRMED ->
                new RestoreStep.Wait("AWS to confirm that the group has no other instances");
            case MUST_WAIT -> new RestoreStep.Wait("these nodes to set their data aside: " + instances);
            case OVERTAKEN -> overtaken(instances, claim, progress, seen);
            case NEWER_DATA ->
                givesUp
                        ? claimAgain(claim.withoutLimit(), seen)
                        : cancelForNewerData(new InstanceId(instances), record, claim);
            case CANCELLED -> cancelUnlessReplacing(record, claim, seen);
            case UNTAGGED -> progress.mayBeOld() ? FOR_TAG : cancelUnlessReplacing(record, claim, seen);
        };
    }

    private static boolean isNewerThanShown(DataStateVersion old, RestoreRecord record, RestoreClaim claim) {
        return limits(record, claim).anyMatch(limit -> old.isOf(limit.cluster()) && limit.isExceededBy(old.revision()));
    }

    public static Stream<ReplaceableRevisionLimit> limits(RestoreRecord record, RestoreClaim claim) {
        return Stream.concat(claim.limit().stream(), record.ownLimit().stream());
    }

    /** Returns the next step after another restore has taken the group's tag. An operator's restore has priority over an automatic one. */
    private RestoreStep.Fencing overtaken(
            String on, RestoreClaim claim, RepeatedGroupAnswers progress, Observation seen) {
        if (claim.recovery().isEmpty() && RestoreClaim.in(seen).recovery().isPresent()) {
            return new RestoreStep.ClaimAgain(
                    claim, new RestoreStep.Wait("the automatic recovery on " + on + " to give way"));
        }
        String ends = "another restore has begun on " + on + ", so this one ends";
        return progress.start().givesWayAfter(progress.count(), progress.waited(), timeout)
                ? new RestoreStep.Refuse(UnfinishedRestore.adviceIfUnattended(seen)
                        .map(fix -> new Problem(ends, fix))
                        .orElseGet(
                                () -> Problem.of(ends + ". If that one was interrupted, run its command again there")))
                : new RestoreStep.Wait("the group to choose between this restore and the one on " + on);
    }

    private RestoreStep.Fencing claimAgain(RestoreClaim claim, Observation seen) {
        Optional<RestoreStep.Refuse> refusal = obstacle(seen, request.replace());
        return refusal.isPresent() ? refusal.get() : new RestoreStep.ClaimAgain(claim, FOR_TAG);
    }

    private RestoreStep.Fencing cancelUnlessReplacing(RestoreRecord record, RestoreClaim claim, Observation seen) {
        if (request.replace()) {
            return claimAgain(claim, seen);
        }
        Optional<ClusterId> serving = ClusterFinder.findApartFromAlarm(seen).serving();
        Problem why = serving.isPresent()
                ? Problem.of(
                        ProblemText.of("this restore was cancelled, because the group's cluster serves with quorum")
                                .plus(
                                        new AddOption(
                                                ". To go back in time and lose all later writes, name the snapshot, time or revision, and add --replace")))
                : new Problem(
                        "this restore was cancelled, because the group's tag no longer names it. This node sees no cluster that serves,"
                                + " but another node may have seen one. Only --replace restores over such a cluster",
                        Fix.of("see whether the cluster serves", EtcdAwsCommand.STATUS));
        return cancel(record, serving.or(() -> oldCluster(record, claim)), why);
    }

    private RestoreStep.Fencing cancelForNewerData(InstanceId on, RestoreRecord record, RestoreClaim claim) {
        return cancel(
                record,
                oldCluster(record, claim),
                new Problem(
                        "this restore was cancelled, because " + on
                                + " has newer data than the plan showed. Its cluster may have accepted writes since then, or only its log has them. Only --replace with "
                                + RestoreOption.ACCEPT_LOSS + " gives up such data",
                        Fix.on(
                                on,
                                "restore that data, unless its cluster serves again",
                                request.plainRestoreOf(DataName.LATEST).commandLine())));
    }

    private static Optional<ClusterId> oldCluster(RestoreRecord record, RestoreClaim claim) {
        return limits(record, claim).findFirst().map(ReplaceableRevisionLimit::cluster);
    }

    private static RestoreStep.Fencing cancel(RestoreRecord record, Optional<ClusterId> old, Problem why) {
        return new RestoreStep.Cancel(record.at(new RestoreRecord.Cancelling(old)), why);
    }

    /** Returns the tag that withdraws a cancelled restore, or empty unless the group's tag still names that restore. */
    public static Optional<ClusterTag> withdrawal(RestoreRecord record, Observation seen) {
        return switch (record.stage()) {
            case RestoreRecord.Cancelling(Optional<ClusterId> known) ->
                known.or(() -> RestoreClaim.in(seen).limit().map(ReplaceableRevisionLimit::cluster))
                        .flatMap(old -> RestoringNodeRules.withdrawn(record.cluster(), old, seen));
            case RestoreRecord.Claiming _, RestoreRecord.Placing _ -> Optional.empty();
        };
    }
}
