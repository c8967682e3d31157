package io.etcdaws.backup.restore.rules;

import io.etcdaws.backup.restore.rules.DataLoss.Need;
import io.etcdaws.backup.restore.rules.RestoreCandidate.Kind;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.advice.ProblemText.Unchanged;
import io.etcdaws.model.etcd.ClusterId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the refusal of a {@link RestoreSelection}. The refusal names all losses, because the command that it advises accepts them all. */
record RestoreRefusalFormatter(RestoreSelection selection, RestoreCandidateRanking ranking, DataLossRules lossRules) {

    Optional<RestoreRefusal> find() {
        Optional<RestoreRefusal> ambiguous = severalClusters();
        if (ambiguous.isPresent()) {
            return ambiguous;
        }
        RestoreConsent consent = ranking.intent().consent();
        Stream<DataLoss> all = selection
                .chosen()
                .map(it -> it.losses().stream())
                .orElseGet(() -> Stream.concat(
                        ranking
                                .inventory()
                                .group()
                                .flatMap(seen -> UnreadNodeDataRules.silentMajority(seen, consent))
                                .stream(),
                        whyNoneIsTaken().stream()));
        List<DataLoss> objections = all.filter(it -> !consent.accept(it.need())).toList();
        if (selection.chosen().isEmpty() && whyNoneIsTaken().isEmpty()) {
            return Optional.of(objections.isEmpty() ? noSuchData() : refusal(objections));
        }
        return objections.isEmpty() ? Optional.empty() : Optional.of(refusal(objections));
    }

    /** Returns the refusal of losses that no other data avoids. */
    Optional<RestoreRefusal> of(List<DataLoss> losses, RestoreCandidate data) {
        List<DataLoss> objections = losses.stream()
                .filter(it -> !ranking.intent().consent().accept(it.need()))
                .toList();
        if (objections.isEmpty()) {
            return Optional.empty();
        }
        Fix remedies = remediesOf(objections);
        RestoreRefusal.Alternative anyway =
                new RestoreRefusal.Alternative(data, again().with(RestoreOption.ACCEPT_LOSS));
        return Optional.of(new RestoreRefusal(
                RestoreRefusal.Cause.LOSS,
                new Problem(
                        ProblemText.of(textOf(objections)).plus(Unchanged.SENTENCE),
                        remedies.then(anyway.advise((remedies.isEmpty() ? "" : "or ") + "accept that loss"))),
                objections,
                Optional.of(anyway)));
    }

    private static String textOf(List<DataLoss> losses) {
        return losses.stream().map(DataLoss::text).collect(Collectors.joining(". Also, "));
    }

    private static Fix remediesOf(List<DataLoss> losses) {
        return new Fix(losses.stream()
                .flatMap(it -> it.remedy().steps().stream())
                .distinct()
                .toList());
    }

    private RestoreRefusal refusal(List<DataLoss> objections) {
        // Data that is damaged also falls short of the moment, which is no second fault.
        boolean isUnusable = objections.stream().anyMatch(it -> it.need() == Need.USABLE_DATA);
        List<DataLoss> named = objections.stream()
                .filter(it -> !isUnusable || it.need() != Need.OTHER_DATA)
                .toList();
        String mayArrive = ranking.inventory().group().isEmpty() && !isUnusable
                ? ". If this backup is a copy, more files may still arrive"
                : "";
        Fix remedies = remediesOf(named);
        Optional<RestoreCandidate> best = selection.best();
        String prefix = remedies.isEmpty() ? "" : "or ";
        Optional<RestoreRefusal.Alternative> alternative = Optional.empty();
        Fix advice = Fix.NONE;
        if (best.filter(this::isBestThatCanBeRead).isPresent()) {
            alternative =
                    Optional.of(new RestoreRefusal.Alternative(best.get(), again().with(RestoreOption.ACCEPT_LOSS)));
            advice = alternative
                    .get()
                    .advise(prefix + again().verb()
                            + " the best data that can be read when you run this. At present, that is " + best.get());
        } else if (ranking.inventory().hasStoreFault() && best.stream().allMatch(this::mayBeOutdoneSoon)) {
            advice = RestoreRefusal.toRepeat(again());
        } else if (best.isPresent()) {
            alternative = Optional.of(new RestoreRefusal.Alternative(best.get(), selection.requestFor(best.get())));
            advice = alternative.get().advise(prefix + again().verb() + " " + best.get());
        }
        return new RestoreRefusal(
                isUnusable ? RestoreRefusal.Cause.UNUSABLE : RestoreRefusal.Cause.LOSS,
                new Problem(ProblemText.of(textOf(named) + mayArrive).plus(Unchanged.SENTENCE), remedies.then(advice)),
                named,
                alternative);
    }

    private RestoreRequest again() {
        return ranking.intent().consent().again(ranking.inventory().group());
    }

    /**
     * Returns whether the advice should repeat the command with an accepted loss instead of naming this data. That command gives this data now, and
     * other data may be better later: a fault may pass, or the node may lose writes. With {@code --replace}, the command would also give up unread nodes, so it
     * is not advised.
     */
    private boolean isBestThatCanBeRead(RestoreCandidate data) {
        if (!ranking.intent().wantsLatest()
                || (again().isLatest() && again().replace())
                || !(ranking.inventory().hasFault() || data.isOnNode())) {
            return false;
        }
        RestoreConsent accepting = RestoreConsent.unattended(again().with(RestoreOption.ACCEPT_LOSS));
        return selection
                .chosen()
                .filter(it ->
                        it.data().equals(data) && it.losses().stream().allMatch(loss -> accepting.accept(loss.need())))
                .isPresent();
    }

    /**
     * Returns whether a working store may offer better data. A fault of the store affects neither data that only another node can restore, nor data
     * that the operator has named.
     */
    private boolean mayBeOutdoneSoon(RestoreCandidate data) {
        boolean isNamed = ranking.intent().namesData() && ranking.takes(data);
        return data.kind() != Kind.OUT_OF_REACH && !isNamed;
    }

    /** Returns why the command can use no candidate, or an empty list if no data exists that it could mean. */
    private List<DataLoss> whyNoneIsTaken() {
        RestoreInventory inventory = ranking.inventory();
        List<DataLoss> reasons = new ArrayList<>();
        for (RestoreCandidate data : ranking.all()) {
            Optional<InventoryEntry.Flaw> flaw = inventory.flawOf(data);
            if (flaw.isPresent() && ranking.takes(data)) {
                DataLoss loss = lossRules.lossOf(flaw.get());
                reasons.add(loss.need() == Need.USABLE_DATA ? loss : foundNone(loss.text(), loss.remedy()));
            } else if (reasons.isEmpty() && inventory.isSuspect(data)) {
                reasons.add(DataLoss.distrusted(
                        Need.OTHER_DATA, data + " is suspect, because " + inventory.whySuspect(data)));
            } else if (reasons.isEmpty()
                    && data.kind() == Kind.OUT_OF_REACH
                    && (ranking.intent().wantsLatest() || ranking.intent().namesData())) {
                reasons.add(DataLoss.newer(Need.OTHER_DATA, "this node cannot fetch " + data));
            }
        }
        if (reasons.isEmpty() || inventory.hasStoreFault()) {
            Fix toTry = inventory
                    .all(InventoryEntry.Hidden.class)
                    .findFirst()
                    .map(lossRules::toTry)
                    .orElse(Fix.NONE);
            inventory.whyIncomplete().ifPresent(why -> reasons.add(foundNone("etcd-aws " + why, toTry)));
        }
        lossRules.otherLocations().forEach(it -> reasons.add(DataLoss.unread(Need.OTHER_DATA, it.text(), it.remedy())));
        return reasons.stream().distinct().toList();
    }

    private DataLoss foundNone(String why, Fix remedy) {
        return DataLoss.unread(
                Need.OTHER_DATA,
                "found no snapshot to " + ranking.intent().consent().request().verb() + ", because " + why,
                remedy);
    }

    private RestoreRefusal noSuchData() {
        RestoreInventory inventory = ranking.inventory();
        PointInTime until = ranking.intent().until();
        Fix list = Fix.of(
                "list the snapshots",
                inventory.group().isEmpty()
                        ? EtcdAwsCommand.listSnapshotsFrom(inventory.location().orElseThrow())
                        : EtcdAwsCommand.LIST_SNAPSHOTS);
        Optional<DataStateVersion> oldest = inventory
                .all(RestoreCandidate.class)
                .filter(it -> it.kind() == Kind.SNAPSHOT
                        && ranking.fitting().stream().limit(1).allMatch(it.version()::isOf))
                .map(RestoreCandidate::version)
                .min(Comparator.comparing(DataStateVersion::at));
        boolean hasSnapshots = inventory.all(RestoreCandidate.class).anyMatch(RestoreCandidate::isStored);
        Problem problem;
        if (until.cluster().isPresent()
                || (oldest.isEmpty() && !ranking.fitting().isEmpty() && hasSnapshots)) {
            String why = until.time().isPresent()
                    ? " served at that time, but none of its snapshots is that old"
                    : " has no snapshot at or below revision "
                            + until.revision().orElse(0);
            problem = new Problem("cluster " + ranking.fitting().getFirst() + why, list);
        } else if (oldest.isPresent()) {
            problem = Problem.of("no snapshot is that old: the oldest is from "
                    + oldest.get().at() + ", and has revision " + oldest.get().revision() + " at least");
        } else {
            problem = inventory.group().isEmpty()
                    ? new Problem(
                            "there is no snapshot to begin with at "
                                    + inventory.location().orElseThrow(),
                            list)
                    : Problem.of(noDataInGroup());
        }
        return new RestoreRefusal(RestoreRefusal.Cause.NO_SUCH_DATA, problem, List.of(), Optional.empty());
    }

    private String noDataInGroup() {
        RestoreInventory inventory = ranking.inventory();
        return "there is no data to restore: "
                + (ranking.intent().wantsLatest() ? "no node has any, and " : "")
                + inventory
                        .location()
                        .map(
                                it -> it
                                        + " is empty or missing. Check that location, and that it is mounted if it is a directory")
                        .orElse("snapshot.location is not set. Set it, or name a file")
                + inventory
                        .all(InventoryEntry.Skipped.class)
                        .map(it -> ". " + it.why())
                        .collect(Collectors.joining());
    }

    /**
     * Returns a refusal with one command for each cluster that the moment may mean, because only the operator can choose. The result is empty if the
     * moment is unambiguous, or if none of the clusters has data to offer.
     */
    private Optional<RestoreRefusal> severalClusters() {
        if (ranking.fitting().size() < 2) {
            return Optional.empty();
        }
        PointInTime until = ranking.intent().until();
        Fix fix = Fix.NONE;
        for (ClusterId cluster : ranking.fitting()) {
            fix = fix.then(until.exact() ? toRevisionOf(cluster) : toSnapshotOf(cluster));
        }
        String text = until.time()
                        .map(time -> "more than one cluster may have served at " + time)
                        .orElseGet(() -> "more than one cluster may have had revision "
                                + until.revision().orElseThrow())
                + ": " + ranking.fitting().stream().map(ClusterId::toString).collect(Collectors.joining(", "));
        return fix.commands().isEmpty()
                ? Optional.empty()
                : Optional.of(new RestoreRefusal(
                        RestoreRefusal.Cause.LOSS,
                        new Problem(ProblemText.of(text).plus(Unchanged.SENTENCE), fix),
                        List.of(),
                        Optional.empty()));
    }

    private Fix toRevisionOf(ClusterId cluster) {
        long revision = ranking.intent().until().revision().orElseThrow();
        PointInTime point = PointInTime.atRevision(revision, cluster);
        return new RestoreCandidateRanking(RestoreIntent.at(point), ranking.inventory())
                .snapshots().stream()
                        .findFirst()
                        .map(base -> Fix.of(
                                "if you mean cluster " + cluster + ", whose snapshot before that revision is from "
                                        + base.version().at() + ", run",
                                selection.requestFor(point, base).commandLine()))
                        .orElseGet(() -> lacking(cluster, "at or below that revision"));
    }

    /** Returns the advice to restore a cluster's last snapshot before the time, or its first snapshot if the cluster came later. */
    private Fix toSnapshotOf(ClusterId cluster) {
        List<RestoreCandidate> nearest = cluster.equals(ranking.fitting().getFirst())
                ? ranking.snapshots()
                : new RestoreCandidateRanking(RestoreIntent.at(PointInTime.endOf(cluster)), ranking.inventory())
                        .snapshots().stream()
                                .sorted(Comparator.comparingLong(
                                        it -> it.version().revision()))
                                .toList();
        return nearest.stream()
                .findFirst()
                .map(it -> Fix.of(
                        "if you mean cluster " + cluster + ", its nearest snapshot is " + it,
                        selection.requestFor(it).commandLine()))
                .orElseGet(() -> lacking(cluster, "near that time"));
    }

    private static Fix lacking(ClusterId cluster, String where) {
        return Fix.of("if you mean cluster " + cluster + ", the backup lacks a usable snapshot " + where);
    }
}
