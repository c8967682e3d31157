package io.etcdaws.backup.restore.rules;

import io.etcdaws.backup.restore.rules.DataLoss.Need;
import io.etcdaws.backup.restore.rules.RestoreCandidate.Kind;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.backup.rules.SnapshotProvenance;
import io.etcdaws.backup.rules.TimeProof;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.advice.ProblemText.Rerun;
import io.etcdaws.model.check.SafetyCheckResult;
import io.etcdaws.model.etcd.ClusterId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says what a candidate would lose, and which consent a command needs to continue anyway. {@link UnreadNodeDataRules} adds what the nodes would lose. */
final class DataLossRules {
    /** Advises running the command again, because the store may have failed only once, and the data that is offered instead has fewer writes. */
    private static final Fix TRY_AGAIN = Fix.of(ProblemText.of(Rerun.after("correct that, and ")));

    private final RestoreCandidateRanking ranking;
    private final RestoreIntent intent;
    private final RestoreInventory inventory;
    private final List<RestoreCandidate> flawed;
    private final Optional<RestoreCandidate> latestStored;

    DataLossRules(RestoreCandidateRanking ranking) {
        this.ranking = ranking;
        this.intent = ranking.intent();
        this.inventory = ranking.inventory();
        this.flawed = ranking.all().stream()
                .filter(it -> inventory.flawOf(it).isPresent())
                .toList();
        RestoreCandidateRanking latest =
                intent.wantsLatest() ? ranking : new RestoreCandidateRanking(RestoreIntent.plainLatest(), inventory);
        this.latestStored = latest.all().stream()
                .filter(it -> it.isStored() && latest.takes(it) && latest.isUsable(it))
                .findFirst();
    }

    List<DataLoss> of(RestoreCandidate data) {
        return of(data, Optional.empty());
    }

    List<DataLoss> of(RestoreCandidate data, Optional<LaterRecording> recorded) {
        return Stream.of(
                        inventory.group().stream().flatMap(seen -> new UnreadNodeDataRules(ranking, seen).of(data)),
                        unusable(data),
                        inventory.all(InventoryEntry.Hidden.class).map(it -> hidden(it, data)),
                        unexamined(),
                        otherLocations(),
                        inventory.all(InventoryEntry.Beside.class).flatMap(it -> beside(it).stream()),
                        abandoned(data).or(() -> laterCluster(data)).stream(),
                        doubts(data),
                        laterSuspect(data).stream(),
                        ranking.takesChanges() ? changes(data) : Stream.<DataLoss>empty(),
                        lostFiles(data),
                        reachedLater(data).stream(),
                        intent.consent().isExport() ? Stream.<DataLoss>empty() : replaced(data, recorded))
                .flatMap(it -> it)
                .distinct()
                .toList();
    }

    /** Returns {@code need} if the operator wants the latest data. An operator who asks for older data is only told about the loss. */
    static Need unlessDeliberate(RestoreIntent intent, Need need) {
        return intent.wantsLatest() ? need : Need.NOTHING;
    }

    private boolean isElsewhere() {
        return inventory.group().isEmpty();
    }

    /** Returns the losses that come from unusable data. If other data reaches the same revision, only later users and roles are lost. */
    private Stream<DataLoss> unusable(RestoreCandidate data) {
        RestoreCandidate base = inventory.baseOf(data);
        Map<InventoryEntry.Flaw, DataLoss> losses = new LinkedHashMap<>();
        for (RestoreCandidate other : flawed) {
            InventoryEntry.Flaw flaw = inventory.flawOf(other).orElseThrow();
            if (flaw.kind() == InventoryEntry.Flaw.Kind.UNCHECKED) {
                if (intent.wantsLatest() && ranking.isNewer(other, data)) {
                    losses.putIfAbsent(flaw, lossOf(flaw));
                }
            } else if (flaw.kind() == InventoryEntry.Flaw.Kind.FAILED || ranking.isNewer(other, data)) {
                losses.putIfAbsent(flaw, lossOf(flaw));
            } else if (base.isBase()
                    && other.version().at().isAfter(base.version().at())) {
                losses.putIfAbsent(flaw, earlierSnapshot(flaw.why().text()));
            }
        }
        Stream<DataLoss> undescribed = ranking.all().stream()
                .filter(it -> it.kind() == Kind.UNDESCRIBED && base.isBase() && !it.equals(base))
                .map(it -> earlierSnapshot("snapshot " + it.name() + " has no description"));
        return Stream.of(losses.values().stream(), undescribed, skippedSuspect(data).stream())
                .flatMap(it -> it);
    }

    /** Returns a note on the last suspect snapshot that this data replaces. {@link #laterSuspect} reports one that has later changes. */
    private Optional<DataLoss> skippedSuspect(RestoreCandidate data) {
        RestoreCandidate base = inventory.baseOf(data);
        return ranking.all().stream()
                .filter(it -> it.kind() == Kind.SUSPECT && base.isBase() && it.isOfSameCluster(base))
                .filter(it -> !ranking.isNewer(it, data)
                        && !it.version().at().isBefore(base.version().at()))
                .findFirst()
                .map(it -> DataLoss.distrusted(
                        Need.NOTHING,
                        "skipping snapshot " + it.name() + ". It is suspect, because " + inventory.whySuspect(it)));
    }

    DataLoss lossOf(InventoryEntry.Flaw flaw) {
        if (flaw.kind() == InventoryEntry.Flaw.Kind.UNCHECKED) {
            return DataLoss.unread(Need.ACCEPTED_LOSS, flaw.why().text(), TRY_AGAIN);
        }
        boolean mayArrive = flaw.kind() == InventoryEntry.Flaw.Kind.MISSING && isElsewhere();
        return new DataLoss(
                flaw.kind() == InventoryEntry.Flaw.Kind.DAMAGED ? DataLoss.Finding.DISTRUSTED : DataLoss.Finding.UNREAD,
                mayArrive ? Need.ACCEPTED_LOSS : Need.USABLE_DATA,
                flaw.why().text(),
                flaw.kind() == InventoryEntry.Flaw.Kind.FAILED
                                && flaw.why().fix().isEmpty()
                        ? TRY_AGAIN
                        : flaw.why().fix());
    }

    private static DataLoss earlierSnapshot(String why) {
        return DataLoss.distrusted(
                Need.NOTHING, "beginning with an earlier snapshot and its users and roles, because " + why);
    }

    private DataLoss hidden(InventoryEntry.Hidden hidden, RestoreCandidate data) {
        if (!mayBeWanted(hidden, data)) {
            String what = hidden.id().isPresent() ? "a snapshot" : "the snapshots of cluster " + hidden.cluster();
            return DataLoss.unread(Need.NOTHING, "skipping " + what + ", because etcd-aws " + hidden.why());
        }
        // Elsewhere, the option stands for files that are late. A file that is there but cannot be read is not late.
        boolean isFinal = isElsewhere()
                && hidden.isError()
                && (intent.until().revision().isEmpty() || intent.until().time().isPresent());
        return DataLoss.unread(
                isFinal ? Need.OTHER_DATA : Need.ACCEPTED_LOSS,
                hidden.id()
                                .map(id -> "snapshot " + id + " may be the latest")
                                .orElse("cluster " + hidden.cluster() + " may have the latest snapshot")
                        + ", but etcd-aws " + hidden.why(),
                toTry(hidden));
    }

    /**
     * Returns the advice to try the data file of a hidden snapshot. There is none while the store has a fault, because a data file lacks the recorded
     * changes.
     */
    Fix toTry(InventoryEntry.Hidden hidden) {
        if (inventory.hasStoreFault()) {
            return Fix.NONE;
        }
        return hidden.dataUrl()
                .map(url -> Fix.of(
                        "try the data file of that snapshot",
                        intent.consent()
                                .again(inventory.group())
                                .withData(new DataName.Place(url), PointInTime.LATEST)
                                .commandLine()))
                .orElse(Fix.NONE);
    }

    private boolean mayBeWanted(InventoryEntry.Hidden hidden, RestoreCandidate data) {
        PointInTime until = intent.until();
        boolean isInMoment = until.time()
                .map(time -> hidden.id().filter(id -> id.at().isAfter(time)).isEmpty())
                .orElseGet(() -> until.cluster().stream().allMatch(hidden.cluster()::equals));
        return !intent.namesData() && isInMoment && hidden.mayBeLaterThan(data.version(), inventory.tag());
    }

    /** The members of a cluster that serves have all writes, wherever its backup is. */
    Stream<DataLoss> otherLocations() {
        if (inventory.group().filter(seen -> seen.clusters().serves()).isPresent()) {
            return Stream.empty();
        }
        RestoreRequest again = intent.consent().again();
        Fix correct = Fix.of("if that location is right, correct the setting, also in the launch template");
        return inventory
                .all(InventoryEntry.OtherLocation.class)
                .map(other -> DataLoss.unread(
                        unlessDeliberate(intent, Need.ACCEPTED_LOSS),
                        "newer data may exist in " + other.entry().location() + ", where "
                                + other.entry().by()
                                + " has saved the group's backup. This node has another snapshot.location",
                        other.url()
                                .map(url -> correct.then(
                                        "to use that backup now, run",
                                        again.withData(new DataName.Place(url), again.until())
                                                .commandLine()))
                                .orElse(correct)));
    }

    private Stream<DataLoss> unexamined() {
        Need need =
                intent.until().leavesClusterOpen() ? Need.ACCEPTED_LOSS : unlessDeliberate(intent, Need.ACCEPTED_LOSS);
        return Stream.concat(
                inventory
                        .all(InventoryEntry.Unexamined.class)
                        .map(it -> DataLoss.unread(
                                need,
                                "newer data may exist, because etcd-aws " + it.why(),
                                need == Need.NOTHING ? Fix.NONE : TRY_AGAIN)),
                inventory.all(InventoryEntry.Skipped.class).map(it -> DataLoss.unread(Need.NOTHING, it.why())));
    }

    private static Optional<DataLoss> beside(InventoryEntry.Beside found) {
        String log = "the member's last writes may be missing, because the log in " + found.detail();
        Fix copyAgain = Fix.of("to keep them, copy its whole data directory again, with no file packed");
        return switch (found.what()) {
            case BROKEN_LOG ->
                Optional.of(DataLoss.unread(Need.CONFIRMATION, log + " is cut off, damaged or packed", copyAgain));
            case LOG_OF_PACKED_FILE ->
                Optional.of(DataLoss.unread(
                        Need.CONFIRMATION,
                        log + " only applies to a plain file db",
                        Fix.of("to keep them, unpack the files of the data directory, and name its member/snap/db")));
            case FOREIGN_LOG ->
                Optional.of(DataLoss.unread(
                        Need.CONFIRMATION, log + " belongs to no member of this database's cluster", copyAgain));
            case LOG_OF_CLUSTER ->
                Optional.empty(); // DataDirectoryCopyRules judges it, once the file's revision is known.
            case GARDENER_DELTAS ->
                Optional.of(DataLoss.newer(
                        Need.CONFIRMATION,
                        "the delta snapshots beside this file have later changes, up to revision " + found.detail()
                                + ". Only etcdbrctl restore can apply them",
                        Fix.of("to keep them, run it, and name the data directory that it makes")));
        };
    }

    /** Returns the loss of all that a cluster has written since it abandoned the history of this data. */
    private Optional<DataLoss> abandoned(RestoreCandidate data) {
        return data.version()
                .cluster()
                .flatMap(inventory.histories()::describeEnd)
                .map(end -> DataLoss.newer(
                        unlessDeliberate(intent, Need.ACCEPTED_LOSS), "this is not the cluster's latest data: " + end));
    }

    /**
     * Returns the loss of a later cluster whose snapshots are not in the store. A cluster that cannot be listed is reported by {@link #hidden}
     * instead.
     */
    private Optional<DataLoss> laterCluster(RestoreCandidate data) {
        if (intent.namesData()
                || data.version().cluster().isEmpty()
                || inventory.all(InventoryEntry.Hidden.class).anyMatch(it -> mayBeWanted(it, data))) {
            return Optional.empty();
        }
        return laterRecording(data.version()).or(() -> laterTag(data.version()));
    }

    private Optional<DataLoss> laterRecording(DataStateVersion data) {
        return inventory
                .all(InventoryEntry.Recorded.class)
                .map(InventoryEntry.Recorded::version)
                .filter(it -> !it.cluster().equals(data.cluster()) && it.isNewerThan(data, inventory.tag()))
                .filter(intent.until()::includes)
                .flatMap(it -> it.cluster().stream())
                .filter(later -> storedOf(later).noneMatch(it -> it.kind() == Kind.SNAPSHOT))
                .findFirst()
                .map(later -> earlierCluster(
                        true,
                        "the store has changes of the later cluster " + later + ", but no snapshot that they follow"));
    }

    /**
     * Returns the loss of the cluster that the group's tag names, if it has no snapshot. The cluster of an interrupted restore has not served, and
     * one that is forming may have. The tag does not say whether its cluster came after one of an earlier group of this name. The tag's list of
     * replaced clusters also has some that never existed.
     */
    private Optional<DataLoss> laterTag(DataStateVersion data) {
        return inventory
                .tag()
                .filter(it -> it.restore().isEmpty() && it.hasId())
                .filter(it -> data.cluster().filter(it::names).isEmpty())
                .filter(it ->
                        storedOf(ClusterId.parseHex(it.cluster())).findAny().isEmpty())
                .map(it -> earlierCluster(
                        !it.forming() && data.isKnownTo(inventory.tag()),
                        "the group's tag names the later cluster " + it.cluster()
                                + ", but no snapshot of it was found"));
    }

    private Stream<RestoreCandidate> storedOf(ClusterId cluster) {
        return inventory
                .all(RestoreCandidate.class)
                .filter(it -> it.isStored() && it.version().isOf(cluster));
    }

    private DataLoss earlierCluster(boolean hasServed, String why) {
        Need need = hasServed ? unlessDeliberate(intent, Need.ACCEPTED_LOSS) : Need.NOTHING;
        return DataLoss.newer(
                need,
                "this is the data of an earlier cluster: " + why,
                need == Need.NOTHING
                        ? Fix.NONE
                        : Fix.of("check snapshot.location, and put that cluster's snapshots back"));
    }

    /** Returns the reasons to doubt the data itself. */
    private Stream<DataLoss> doubts(RestoreCandidate data) {
        List<DataLoss> doubts = new ArrayList<>();
        intent.until().warning().map(it -> DataLoss.unread(Need.NOTHING, it)).ifPresent(doubts::add);
        nearTheTime().ifPresent(doubts::add);
        inDispute(data).ifPresent(doubts::add);
        if (inventory.isSuspect(data)) {
            doubts.add(DataLoss.distrusted(
                    Need.NOTHING,
                    (data.isOnNode() ? "this data" : "this snapshot") + " is suspect, because "
                            + inventory.whySuspect(data)));
        } else {
            inventory
                    .drillFindingOf(data)
                    .ifPresent(why -> doubts.add(DataLoss.distrusted(
                            Need.NOTHING, "check the data afterwards. This snapshot is not proven, because " + why)));
        }
        if (inventory.baseOf(data).kind() == Kind.UNDESCRIBED) {
            doubts.add(DataLoss.distrusted(
                    Need.ACCEPTED_LOSS,
                    "the newest data may be suspect, because etcd-aws finds no description of snapshot "
                            + data.baseName()));
        }
        // After a replay, the snapshot alone is no better: if it is right, the hash is wrong, and otherwise both are.
        inventory
                .all(InventoryEntry.Distrust.class)
                .filter(it -> it.cause() == InventoryEntry.Distrust.Cause.OTHER_KEYS
                        && it.name().equals(data.name()))
                .forEach(it -> doubts.add(DataLoss.distrusted(Need.ACCEPTED_LOSS, it.why(), it.remedy())));
        return doubts.stream();
    }

    /** Returns the doubt about all data of a cluster that has an open dispute. Its backup may come from either side. */
    private Optional<DataLoss> inDispute(RestoreCandidate data) {
        return inventory
                .group()
                .flatMap(seen -> seen.group().record().agreement())
                .filter(it -> it.isDisputed() && inventory.inCluster(data).isOf(it.cluster()))
                .map(_ -> DataLoss.distrusted(
                        unlessDeliberate(intent, Need.ACCEPTED_LOSS),
                        "this data may have wrong values: the data of the members has differed, and no majority has decided which is right",
                        Fix.of("to choose the data yourself, see "
                                + ManualPage.RUNBOOKS.section("The data of a member differs"))));
    }

    private Optional<DataLoss> nearTheTime() {
        PointInTime until = intent.until();
        return until.proof()
                .flatMap(proof -> proof.doubt()
                        .map(text -> DataLoss.unread(
                                Need.NOTHING,
                                text,
                                TimeProof.toInclude(intent.consent()
                                        .request()
                                        .at(PointInTime.atRevision(
                                                proof.including(),
                                                until.cluster().orElseThrow()))
                                        .commandLine()))));
    }

    private Optional<DataLoss> laterSuspect(RestoreCandidate data) {
        return inventory
                .all(RestoreCandidate.class)
                .filter(it -> inventory.isSuspect(it) && intent.until().includes(it) && ranking.isNewer(it, data))
                .max(Comparator.comparingLong(it -> it.version().revision()))
                .map(it -> DataLoss.newer(
                        isElsewhere() ? Need.ACCEPTED_LOSS : unlessDeliberate(intent, Need.ACCEPTED_LOSS),
                        (it.isOnNode() ? it + " has later changes, but" : "the later snapshot " + it)
                                + " is suspect, because " + inventory.whySuspect(it)
                                + ". It is only used if you name it"));
    }

    /** Returns the losses from recorded changes that end too early or are suspect. */
    private Stream<DataLoss> changes(RestoreCandidate data) {
        Optional<InventoryEntry.Continuation> changes = inventory
                .continuationOf(data)
                .or(() -> ranking.snapshots().stream()
                        .flatMap(it -> inventory.continuationOf(it).stream())
                        .findFirst());
        Optional<String> stop = changes.flatMap(InventoryEntry.Continuation::stop);
        Stream<DataLoss> suspect = suspectIn(data).stream()
                .map(mark -> DataLoss.distrusted(
                        Need.CONFIRMATION,
                        SnapshotProvenance.describeSuspect(mark),
                        Fix.of("to replay them nevertheless, add " + RestoreOption.ACCEPT_LOSS)));
        Optional<DataLoss> end = Optional.empty();
        if (intent.until().isBeyond(data.version().revision())) {
            String why = stop.or(() -> changes.isEmpty()
                            ? inventory.whyIncomplete().map(it -> "etcd-aws " + it)
                            : Optional.empty())
                    .orElse("no later change is recorded");
            end = Optional.of(DataLoss.unread(
                    Need.OTHER_DATA,
                    "revision " + intent.until().revision().orElseThrow() + " cannot be restored, because " + why));
        } else if (stop.isPresent() && intent.wantsLatest()) {
            end = changes.map(it -> DataLoss.newer(
                    it.losesRecorded() ? Need.CONFIRMATION : Need.NOTHING,
                    "the recorded changes end at revision " + it.revision() + ", because " + stop.get(),
                    it.losesRecorded() ? TRY_AGAIN : Fix.NONE));
        }
        return Stream.concat(end.stream(), suspect);
    }

    /** Returns the marks of suspect changes among the revisions that a replay adds. */
    List<ChangeFileName> suspectIn(RestoreCandidate data) {
        if (data.kind() != Kind.CHANGES) {
            return List.of();
        }
        return inventory.continuationOf(data).stream()
                .flatMap(it -> it.suspect().stream())
                .filter(mark -> mark.first() <= data.version().revision())
                .toList();
    }

    private Stream<DataLoss> lostFiles(RestoreCandidate data) {
        if (!intent.wantsLatest()) {
            return Stream.empty();
        }
        return inventory
                .all(InventoryEntry.LostFilesCheck.class)
                .flatMap(it -> lossShownBy(it.result(), data).stream());
    }

    /**
     * Returns the loss of a later revision that the store only knows of. The members of a cluster that serves have all its writes, and a sign of life
     * may be later than their answers.
     */
    private Optional<DataLoss> reachedLater(RestoreCandidate data) {
        if (!intent.wantsLatest()) {
            return lostBeforeMoment(data);
        }
        if (inventory.group().filter(seen -> seen.clusters().serves()).isPresent()) {
            return Optional.empty();
        }
        return inventory
                .reached()
                .filter(it -> it.version().isNewerThan(data.version(), inventory.tag()))
                .filter(it -> it.version().cluster().equals(data.version().cluster()) || hasNoData(it.version()))
                .min(Comparator.comparing(InventoryEntry.Reached::proof))
                .map(it -> DataLoss.newer(needOf(it), it.describe()));
    }

    /** A snapshot stands in for a time if its cluster has recorded nothing. That is wrong if the changes before that time were recorded, and are lost. */
    private Optional<DataLoss> lostBeforeMoment(RestoreCandidate data) {
        return intent.until()
                .time()
                .filter(_ -> !intent.until().exact())
                .flatMap(time -> inventory
                        .reached()
                        .filter(it -> it.proof() == InventoryEntry.Reached.Proof.MISSING_FILE
                                && !it.version().at().isAfter(time))
                        .filter(it ->
                                it.version().cluster().equals(data.version().cluster()))
                        .filter(it -> inventory
                                .candidates()
                                .filter(other -> other.isOfSameCluster(data))
                                .allMatch(other -> other.isOnNode()
                                        || other.version().revision()
                                                < it.version().revision()))
                        .findFirst()
                        .map(it -> DataLoss.newer(needOf(it), it.describe())));
    }

    private boolean hasNoData(DataStateVersion cluster) {
        return inventory.candidates().noneMatch(it -> it.version().cluster().equals(cluster.cluster()));
    }

    /** A backup always lags behind a cluster that serves. So it does in the past that {@code --as-of} shows. */
    private Need needOf(InventoryEntry.Reached later) {
        if (intent.consent().request().asOf().isPresent()) {
            return Need.NOTHING;
        }
        return switch (later.proof()) {
            case MISSING_FILE, MISPLACED_FILE -> Need.CONFIRMATION;
            case SIGN_OF_LIFE -> Need.UNSAVED_WRITES;
            case FRESH_SIGN_OF_LIFE -> isElsewhere() ? Need.NOTHING : Need.UNSAVED_WRITES;
        };
    }

    /**
     * Returns the loss that a search for deleted files shows. A search that could not run needs the same consent as the loss that it might have
     * found.
     */
    private static Optional<DataLoss> lossShownBy(SafetyCheckResult<LostBackupFiles> search, RestoreCandidate data) {
        return switch (search) {
            case SafetyCheckResult.Passed() -> Optional.empty();
            case SafetyCheckResult.Failed(LostBackupFiles lost) ->
                lost.isBeyond(data.version())
                        ? Optional.of(DataLoss.newer(Need.CONFIRMATION, "the newest files of the backup are lost"))
                        : Optional.empty();
            case SafetyCheckResult.CouldNotRun(Problem cause) ->
                Optional.of(DataLoss.unread(
                        Need.CONFIRMATION,
                        "newer files of the backup may have been deleted, and etcd-aws cannot check that ("
                                + cause.text() + ")",
                        TRY_AGAIN));
        };
    }

    /** Returns notes on the newer data that the restored cluster replaces. The nodes and the store have the same writes, so each cluster gets one note. */
    private Stream<DataLoss> replaced(RestoreCandidate data, Optional<LaterRecording> recorded) {
        if (isElsewhere()) {
            return Stream.empty();
        }
        // Revisions cannot be compared with those of a file.
        String lost = data.version().cluster().isPresent()
                ? "later changes that will be lost: "
                : "data that will be replaced: ";
        Map<Boolean, List<RestoreCandidate>> continuesData = Stream.concat(
                        inventory.all(RestoreCandidate.class).filter(RestoreCandidate::isOnNode), latestStored.stream())
                .filter(it -> ranking.isNewer(it, data))
                .collect(Collectors.partitioningBy(it -> it.isOfSameCluster(data)
                        && it.version().revision() > data.version().revision()));
        List<DataLoss> notes = new ArrayList<>();
        Stream.concat(
                        continuesData.getOrDefault(true, List.of()).stream().map(RestoreCandidate::version),
                        recorded.map(LaterRecording::end).stream())
                .max(Comparator.comparingLong(DataStateVersion::revision))
                .ifPresent(end -> notes.add(DataLoss.newer(
                        Need.NOTHING,
                        lost + "revisions " + (data.version().revision() + 1) + " to " + end.revision() + ", until "
                                + end.at().truncatedTo(ChronoUnit.SECONDS),
                        recorded.map(LaterRecording::toKeep).orElse(Fix.NONE))));
        newestOfEachCluster(continuesData.getOrDefault(false, List.of()))
                .forEach(it -> notes.add(DataLoss.newer(Need.NOTHING, lost + it)));
        return notes.isEmpty() && intent.consent().goesBack()
                ? Stream.of(DataLoss.newer(
                        Need.NOTHING, "the cluster serves. Whatever it has that is not in this data will be lost"))
                : notes.stream();
    }

    /** Data whose cluster is unknown is never merged with other data. */
    private static Collection<RestoreCandidate> newestOfEachCluster(List<RestoreCandidate> all) {
        return all.stream()
                .collect(Collectors.toMap(
                        it -> it.version().cluster().map(ClusterId::toString).orElse(it.name()),
                        it -> it,
                        BinaryOperator.maxBy(
                                Comparator.comparingLong(it -> it.version().revision())),
                        LinkedHashMap::new))
                .values();
    }
}
