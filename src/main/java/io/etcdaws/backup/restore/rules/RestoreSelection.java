package io.etcdaws.backup.restore.rules;

import io.etcdaws.backup.restore.rules.DataLoss.Need;
import io.etcdaws.backup.restore.rules.RestoreCandidate.Kind;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.LogPosition;
import io.etcdaws.model.tag.ReplaceableRevisionLimit;
import io.etcdaws.model.tag.RequestedRestoreSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Ranks the data that a command could use, the best first, and says what each candidate would lose. The plan of a command, its refusal and its advice
 * all come from this ranking.
 */
public final class RestoreSelection {
    /** Pairs a usable candidate, on this node or on another one, with what its restore would lose. */
    public record Ranked(RestoreCandidate data, List<DataLoss> losses) {}

    private final RestoreCandidateRanking ranking;
    private final DataLossRules lossRules;
    private final List<RestoreCandidate> ranked;

    /** Only the chosen candidate has its losses computed in advance, because the losses of one candidate depend on all others. */
    private final Optional<Ranked> chosen;

    private RestoreSelection(RestoreCandidateRanking ranking) {
        this.ranking = ranking;
        this.lossRules = new DataLossRules(ranking);
        this.ranked = ranking.all().stream().filter(ranking::isUsable).toList();
        this.chosen = ranked.stream().filter(ranking::takes).findFirst().map(it -> new Ranked(it, lossRules.of(it)));
    }

    public static RestoreSelection of(RestoreIntent intent, RestoreInventory inventory) {
        return new RestoreSelection(new RestoreCandidateRanking(intent, inventory));
    }

    public RestoreIntent intent() {
        return ranking.intent();
    }

    public RestoreInventory inventory() {
        return ranking.inventory();
    }

    List<RestoreCandidate> ranked() {
        return ranked;
    }

    /** Returns the data that the command uses unless there is a {@link #refusal}, or empty if the command may use no candidate. */
    public Optional<Ranked> chosen() {
        return chosen;
    }

    /** Returns why the command must not continue and what to run instead, or empty if it may continue. */
    public Optional<RestoreRefusal> refusal() {
        return new RestoreRefusalFormatter(this, ranking, lossRules).find();
    }

    /** Returns the refusal of losses that are found after the choice, or empty if the command accepts them all. */
    public Optional<RestoreRefusal> refusalOf(List<DataLoss> losses, RestoreCandidate data) {
        return new RestoreRefusalFormatter(this, ranking, lossRules).of(losses, data);
    }

    /** Returns whether the command may use this data, and nothing speaks against its values. */
    boolean mayUseWithoutDoubt(RestoreCandidate data) {
        return ranking.takes(data)
                && inventory().baseOf(data).kind() != Kind.UNDESCRIBED
                && lossRules.suspectIn(data).isEmpty();
    }

    /**
     * Returns what the data would lose. The caller passes the data, because its revision may only be known after it
     * was read.
     */
    public List<DataLoss> losses(RestoreCandidate data, Optional<LaterRecording> recorded) {
        return lossRules.of(data, recorded);
    }

    /** Returns the data to recommend, or empty if none is usable. Suspect data comes last, unless the operator has asked for it. */
    public Optional<RestoreCandidate> best() {
        return ranked.stream()
                .filter(it -> !inventory().isSuspect(it) || ranking.takes(it))
                .filter(it ->
                        lossRules.suspectIn(it).isEmpty() || intent().consent().accept(Need.CONFIRMATION))
                .findFirst()
                .or(() ->
                        ranked.stream().filter(it -> !inventory().isRefuted(it)).findFirst())
                .or(() -> ranked.stream().findFirst());
    }

    /**
     * Returns the command that uses exactly this data, whatever happens to the cluster before it runs. The command accepts a loss only if it would be
     * refused otherwise.
     */
    public RestoreRequest requestFor(RestoreCandidate data) {
        RestoreRequest again = intent().consent().again(inventory().group());
        if (data.kind() == Kind.OUT_OF_REACH && intent().wantsLatest()) {
            // Only that node can compare its own data with the rest.
            return again.withData(DataName.LATEST, PointInTime.LATEST).without(RestoreOption.REPLACE);
        }
        boolean byRevision = data.kind() == Kind.CHANGES || data.kind() == Kind.UNDESCRIBED;
        return byRevision
                ? requestFor(PointInTime.of(data.version()), data)
                : accepting(
                        again.withData(nameOf(data), PointInTime.LATEST),
                        data,
                        consent -> new RestoreIntent.Named(data, consent));
    }

    /** Returns the command that asks for a moment, given the data that its restore begins with. */
    RestoreRequest requestFor(PointInTime point, RestoreCandidate data) {
        RestoreRequest again = intent().consent().again(inventory().group());
        return accepting(
                again.withData(inventory().group().isEmpty() ? again.source() : DataName.LATEST, point),
                data,
                consent -> new RestoreIntent.AtMoment(point, consent));
    }

    private DataName nameOf(RestoreCandidate data) {
        RestoreRequest request = intent().consent().request();
        if (data.kind() == Kind.GIVEN) {
            return request.source();
        }
        return DataName.parse(
                inventory().group().isEmpty() && !request.isLatest()
                        ? inventory().location().orElseThrow() + data.name()
                        : data.name());
    }

    private RestoreRequest accepting(
            RestoreRequest command, RestoreCandidate data, Function<RestoreConsent, RestoreIntent> intentOf) {
        RestoreRequest exact = data.kind() == Kind.GIVEN
                ? command.at(intent().consent().request().until())
                : command;
        RestoreConsent without = RestoreConsent.unattended(exact);
        RestoreConsent with = RestoreConsent.unattended(exact.with(RestoreOption.ACCEPT_LOSS));
        boolean needsOption = new DataLossRules(new RestoreCandidateRanking(intentOf.apply(without), inventory()))
                .of(data).stream().anyMatch(it -> !without.accept(it.need()) && with.accept(it.need()));
        return exact.with(
                RestoreOption.ACCEPT_LOSS,
                needsOption || (data.kind() == Kind.GIVEN && intent().consent().accept(Need.ACCEPTED_LOSS)));
    }

    /**
     * Returns a cluster from before the group was created again whose snapshot has a higher revision than the data, or empty if there is none. The
     * new group's tag does not know such a cluster. An abandoned history counts, too.
     */
    public Optional<ClusterId> forgottenCluster(RestoreCandidate data) {
        return inventory()
                .all(RestoreCandidate.class)
                .filter(it -> it.kind() == Kind.SNAPSHOT && !intent().namesData())
                .map(RestoreCandidate::version)
                .filter(it -> !it.cluster().equals(data.version().cluster())
                        && (!it.isKnownTo(inventory().tag())
                                || it.cluster()
                                        .filter(inventory().histories()::isAbandoned)
                                        .isPresent()))
                .filter(it -> it.revision() > data.version().revision())
                .max(Comparator.comparingLong(DataStateVersion::revision))
                .flatMap(DataStateVersion::cluster);
    }

    /**
     * Returns the highest revision that the nodes may give up: the one that the plan shows for the cluster that could still serve. The result is
     * empty if no such cluster is known, or if {@code --replace} gives up more.
     */
    public Optional<ReplaceableRevisionLimit> limit(RestoreCandidate data) {
        RestoreConsent consent = intent().consent();
        Observation seen = inventory().group().orElseThrow();
        if (consent.giveUpUnseenWrites()
                || (consent.giveUpUnreadNodes()
                        && !new UnreadNodeDataRules(ranking, seen)
                                .unfenced(data)
                                .isEmpty())) {
            return Optional.empty();
        }
        return seen.tag()
                .filter(tag -> tag.hasId() && tag.restore().isEmpty())
                .map(tag -> ClusterId.parseHex(tag.cluster()))
                .or(inventory()::newestCluster)
                .or(() -> seen.tag().flatMap(ClusterTag::limit).map(ReplaceableRevisionLimit::cluster))
                .map(cluster -> shownOf(cluster, data).withLog(logSeenOf(cluster)));
    }

    /** Returns the end of this node's log of a cluster. The plan has applied its writes, or has said which of them it gives up. */
    private Optional<LogPosition> logSeenOf(ClusterId cluster) {
        if (!intent().wantsLatest()) {
            return Optional.of(ReplaceableRevisionLimit.ANY_LOG);
        }
        return inventory()
                .all(InventoryEntry.LogTail.class)
                .filter(it -> inventory().inCluster(it.database()).isOf(cluster)
                        && !inventory().isSuspect(it.database()))
                .map(InventoryEntry.LogTail::last)
                .reduce((one, other) -> one.covers(other) ? one : other);
    }

    /**
     * Returns the highest revision that this node may give up, or empty if no limit applies. This node's cluster may differ from that of the
     * {@link #limit}, and may have served since the plan was made.
     */
    public Optional<ReplaceableRevisionLimit> ownLimit(RestoreCandidate data) {
        if (intent().consent().giveUpUnreadNodes()) {
            return Optional.empty();
        }
        return inventory()
                .group()
                .flatMap(seen -> seen.dataDirectory().cluster())
                .map(cluster -> shownOf(cluster, data));
    }

    private ReplaceableRevisionLimit shownOf(ClusterId cluster, RestoreCandidate data) {
        return new ReplaceableRevisionLimit(
                cluster,
                Stream.concat(Stream.of(data), inventory().candidates())
                        .filter(it -> it.isOnNode()
                                ? inventory().inCluster(it).isOf(cluster)
                                : it.version().isOf(inventory().histories().presentOf(cluster)))
                        .map(RestoreCandidate::version)
                        .mapToLong(DataStateVersion::revision)
                        .reduce(1, Math::max));
    }

    /** Returns how the group's tag names the data, so that any node can advise the same restore, or empty if only this command can name the data. */
    public Optional<RequestedRestoreSource> wanted(RestoreCandidate data) {
        if (data.kind() == Kind.GIVEN
                || inventory().isSuspect(data)
                || intent().consent().request().asOf().isPresent()) {
            return Optional.empty();
        }
        return intent().wantsLatest()
                ? Optional.of(RequestedRestoreSource.LATEST)
                : data.version()
                        .cluster()
                        .map(it -> RequestedRestoreSource.at(it, data.version().revision()));
    }

    /** Returns whether any instance may still have data of the old cluster, so that this cluster could come back. */
    public boolean mayRecover(RestoreCandidate data, Observation now) {
        return new UnreadNodeDataRules(ranking, now).mayRecover(data);
    }

    /** Returns the loss that forbids the restore because of the current answers of members outside the group, or empty if there is none. */
    public Optional<DataLoss> lossOutside(RestoreCandidate data, List<? extends InventoryEntry> now) {
        return UnreadNodeDataRules.outside(
                        intent(),
                        now.stream()
                                .filter(InventoryEntry.Outsider.class::isInstance)
                                .map(InventoryEntry.Outsider.class::cast),
                        inventory().inCluster(data))
                .filter(it -> !intent().consent().accept(it.need()))
                .findFirst();
    }

    /**
     * Returns a running member that has received later changes since the plan was made, or empty if there is none or the operator wants other data
     * than the latest.
     */
    public Optional<RestoreCandidate> overtaking(RestoreCandidate data, Supplier<List<RestoreCandidate>> running) {
        if (!intent().wantsLatest()) {
            return Optional.empty();
        }
        List<RestoreCandidate> members =
                running.get().stream().map(inventory()::placed).toList();
        RestoreCandidateRanking now =
                new RestoreCandidateRanking(intent(), inventory().with(members));
        return members.stream()
                .filter(it -> now.isNewer(it, data))
                .filter(it -> inventory()
                        .all(RestoreCandidate.class)
                        .noneMatch(shown -> shown.name().equals(it.name()) && !now.isNewer(it, shown)))
                .findFirst();
    }
}
