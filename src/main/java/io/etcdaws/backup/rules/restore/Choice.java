package io.etcdaws.backup.rules.restore;

import io.etcdaws.backup.rules.DataVersion;
import io.etcdaws.backup.rules.restore.Candidate.Kind;
import io.etcdaws.backup.rules.restore.Loss.Need;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.RevisionLimit;
import io.etcdaws.model.WantedData;
import io.etcdaws.model.etcd.ClusterId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The candidates for an intent, the best first, and what each would lose. The plan of a command, its refusal and its advice all come
 * from this list.
 */
public final class Choice {
    /** Data that can be restored, on this node or on another one. */
    public record Ranked(Candidate data, List<Loss> losses) {}

    private final DataRanking ranking;
    private final Losses losses;
    private final List<Candidate> ranked;

    /** The losses of one candidate depend on all others, so they are only worked out for this one. */
    private final Optional<Ranked> chosen;

    private Choice(DataRanking ranking) {
        this.ranking = ranking;
        this.losses = new Losses(ranking);
        this.ranked = ranking.all().stream().filter(ranking::isUsable).toList();
        this.chosen = ranked.stream().filter(ranking::takes).findFirst().map(it -> new Ranked(it, losses.of(it)));
    }

    public static Choice of(Intent intent, Inventory inventory) {
        return new Choice(new DataRanking(intent, inventory));
    }

    public Intent intent() {
        return ranking.intent();
    }

    public Inventory inventory() {
        return ranking.inventory();
    }

    List<Candidate> ranked() {
        return ranked;
    }

    /** The data that the command uses, unless there is a {@link #refusal}. */
    public Optional<Ranked> chosen() {
        return chosen;
    }

    /** Why the command must not go on, and what can be run instead. */
    public Optional<Refusal> refusal() {
        return new RefusalWriter(this, ranking, losses).find();
    }

    /** The lines of the plan for some data, whose revision may only be known since it was read. */
    public List<String> lines(Candidate data) {
        return losses.of(data).stream().map(Loss::line).toList();
    }

    /** The data to advise. Suspect data comes last, unless the operator has asked for it. */
    public Optional<Candidate> best() {
        return ranked.stream()
                .filter(it -> !inventory().isSuspect(it) || ranking.takes(it))
                .filter(it -> losses.suspectIn(it).isEmpty() || intent().terms().accept(Need.CONFIRMATION))
                .findFirst()
                .or(() -> ranked.stream().findFirst());
    }

    /**
     * The command that uses exactly this data, whatever happens to the cluster before it runs. It accepts a loss only if it would be refused
     * without that.
     */
    public RestoreCall commandFor(Candidate data) {
        RestoreCall again = intent().terms().again(inventory().group());
        if (data.kind() == Kind.OUT_OF_REACH && intent() instanceof Intent.Latest) {
            // Only that node can compare its own data with the rest.
            return again.withData(RestoreCall.LATEST, Moment.LATEST).replacing(false);
        }
        boolean byRevision = data.kind() == Kind.CHANGES || data.kind() == Kind.UNDESCRIBED;
        return byRevision
                ? commandFor(Moment.of(data.version()), data)
                : accepting(again.withData(nameOf(data), Moment.LATEST), data, terms -> new Intent.Named(data, terms));
    }

    /** The command for a moment, which begins with this data. */
    RestoreCall commandFor(Moment moment, Candidate data) {
        RestoreCall again = intent().terms().again(inventory().group());
        return accepting(
                again.withData(inventory().group().isEmpty() ? again.source() : RestoreCall.LATEST, moment),
                data,
                terms -> new Intent.AtMoment(moment, terms));
    }

    private String nameOf(Candidate data) {
        RestoreCall call = intent().terms().call();
        if (data.kind() == Kind.GIVEN) {
            return call.source();
        }
        return inventory().group().isEmpty() && !call.isLatest()
                ? inventory().location().orElseThrow() + data.name()
                : data.name();
    }

    private RestoreCall accepting(RestoreCall command, Candidate data, Function<Terms, Intent> intentOf) {
        RestoreCall exact =
                data.kind() == Kind.GIVEN ? command.at(intent().terms().call().until()) : command;
        Terms without = Terms.unattended(exact);
        Terms with = Terms.unattended(exact.acceptingLoss(true));
        boolean needsOption = new Losses(new DataRanking(intentOf.apply(without), inventory()))
                .of(data).stream().anyMatch(it -> !without.accept(it.need()) && with.accept(it.need()));
        return exact.acceptingLoss(
                needsOption || (data.kind() == Kind.GIVEN && intent().terms().accept(Need.ACCEPTED_LOSS)));
    }

    /** A cluster with more changes than the data, from before the group was created again. The new tag does not know it. */
    public Optional<ClusterId> forgottenCluster(Candidate data) {
        return inventory()
                .all(Candidate.class)
                .filter(it -> it.kind() == Kind.SNAPSHOT && !(intent() instanceof Intent.Named))
                .map(Candidate::version)
                .filter(it -> !it.cluster().equals(data.version().cluster())
                        && !it.isKnownTo(inventory().tag()))
                .filter(it -> it.revision() > data.version().revision())
                .max(Comparator.comparingLong(DataVersion::revision))
                .flatMap(DataVersion::cluster);
    }

    /**
     * The newest data that the nodes may give up for a restore: what its plan shows of the cluster that could still serve. Only {@code
     * --replace} gives up more.
     */
    public Optional<RevisionLimit> limit(Candidate data) {
        Terms terms = intent().terms();
        Observation seen = inventory().group().orElseThrow();
        if (terms.giveUpUnseenWrites()
                || (terms.giveUpUnreadNodes()
                        && !new NodeLosses(ranking, seen).unfenced(data).isEmpty())) {
            return Optional.empty();
        }
        return seen.tag()
                .filter(tag -> tag.hasId() && tag.restore().isEmpty())
                .map(tag -> ClusterId.parseHex(tag.cluster()))
                .or(inventory()::newestCluster)
                .or(() -> seen.tag().flatMap(ClusterTag::limit).map(RevisionLimit::cluster))
                .map(cluster -> shownOf(cluster, data));
    }

    /** The newest data that this node may give up. Its cluster may differ from that of the {@link #limit}, and may have served since the plan. */
    public Optional<RevisionLimit> ownLimit(Candidate data) {
        return inventory()
                .group()
                .flatMap(seen -> seen.dataDirectory().cluster())
                .filter(any -> !intent().terms().giveUpUnreadNodes())
                .map(cluster -> shownOf(cluster, data));
    }

    private RevisionLimit shownOf(ClusterId cluster, Candidate data) {
        return new RevisionLimit(
                cluster,
                Stream.concat(Stream.of(data), inventory().candidates())
                        .map(Candidate::version)
                        .filter(it -> it.isOf(cluster))
                        .mapToLong(DataVersion::revision)
                        .reduce(1, Math::max));
    }

    /** What the group's tag says about the data, so that any node can advise the same restore. Empty if only this command names it. */
    public Optional<WantedData> wanted(Candidate data) {
        if (data.kind() == Kind.GIVEN
                || inventory().isSuspect(data)
                || intent().terms().call().asOf().isPresent()) {
            return Optional.empty();
        }
        return intent() instanceof Intent.Latest
                ? Optional.of(WantedData.LATEST)
                : data.version()
                        .cluster()
                        .map(it -> WantedData.at(it, data.version().revision()));
    }

    /** Whether any instance may still have data of the old cluster, so that it could come back. */
    public boolean mayRecover(Candidate data, Observation now) {
        return new NodeLosses(ranking, now).mayRecover(data);
    }

    /** Why members outside the group, as they answer now, forbid the restore of some data. */
    public Optional<Loss> lossOutside(Candidate data, List<? extends Finding> now) {
        return NodeLosses.outside(
                        intent(),
                        now.stream().filter(Finding.Outsider.class::isInstance).map(Finding.Outsider.class::cast),
                        data)
                .filter(it -> !intent().terms().accept(it.need()))
                .findFirst();
    }

    /** A member that has got later changes since the plan was made, although the operator wants the latest data. */
    public Optional<Candidate> overtaking(Candidate data, Supplier<List<Candidate>> running) {
        if (!(intent() instanceof Intent.Latest)) {
            return Optional.empty();
        }
        List<Candidate> members = running.get();
        DataRanking now = new DataRanking(intent(), inventory().with(members));
        return members.stream()
                .filter(it -> now.isNewer(it, data))
                .filter(it -> inventory()
                        .all(Candidate.class)
                        .noneMatch(shown -> shown.name().equals(it.name()) && !now.isNewer(it, shown)))
                .findFirst();
    }
}
