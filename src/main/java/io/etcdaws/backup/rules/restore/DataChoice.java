package io.etcdaws.backup.rules.restore;

import io.etcdaws.backup.rules.DataVersion;
import io.etcdaws.backup.rules.Provenance;
import io.etcdaws.backup.rules.restore.Candidate.Kind;
import io.etcdaws.membership.rules.Restoring;
import io.etcdaws.membership.rules.advice.NodeFault;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.RevisionLimit;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.Address;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which data a restore uses. It never takes older data in silence: it names all that is newer, and without a cluster that serves,
 * {@code latest} refuses to lose any of it.
 */
public record DataChoice(Criteria criteria, KnownData known, Observation seen) {
    public static final String ACCEPT_LOSS = "--accept-data-loss";

    /**
     * What the operator has asked for.
     *
     * @param named whether the operator has named the data, and not asked for the latest
     * @param until the data must not be later than this
     * @param goesBack whether a cluster that serves is replaced, see {@link #goesBack}
     * @param replace whether {@code --replace} was given, which gives up the data of nodes that hang
     */
    public record Criteria(boolean named, Moment until, boolean goesBack, boolean replace, boolean acceptsLoss) {
        /** With {@code --replace} alone, people go back to the last snapshot. The changes after it have the mistake. */
        public boolean takesChanges() {
            return !named && !(goesBack && until.isLatest());
        }

        /**
         * Whether a replay may end before a damaged or missing file, or include suspect revisions. The operator is asked, unless {@code --yes} answers for them.
         */
        public boolean mayReplayInDoubt(boolean confirmedInAdvance) {
            return acceptsLoss || !confirmedInAdvance;
        }

        /** Why most nodes must answer first. Without {@code --replace}, a restore that goes on still ends if their cluster serves. */
        public Optional<String> whyNodesMayServe(Observation seen) {
            return Restoring.whyMostAreUnclear(seen)
                    .filter(why -> !replace && !acceptsLoss)
                    .map(why -> why
                            + ". If they are starting, wait. If etcd hangs there, restart it (systemctl restart etcd). Otherwise check the network between them and this node. "
                            + NodeFault.LAST_RESORT);
        }

        /** Whether older data is what the operator wants. */
        public boolean isDeliberate() {
            return named || !until.isLatest() || goesBack;
        }

        /** Whether advice repeats {@code --replace}. With a plain "latest", it goes back in time if the cluster serves by then. */
        public boolean repeatsReplace() {
            return replace && isDeliberate();
        }
    }

    /**
     * {@code --replace} means to go back in time only if the cluster serves, or if etcd has found that the data of a member is corrupt.
     *
     * @param wentBack whether an interrupted run of the same command did. That run may have stopped the cluster
     */
    public static boolean goesBack(boolean replace, boolean wentBack, Observation seen) {
        boolean underWay = seen.tag().flatMap(ClusterTag::restore).isPresent();
        return replace && (seen.clusters().serves() || isCorrupt(seen) || (wentBack && underWay));
    }

    private static boolean isCorrupt(Observation seen) {
        return seen.peers(PeerState.Serving.class)
                .anyMatch(member -> member.database().corrupt());
    }

    /** The newest data that this node can get; only snapshots count if the operator wants to go back. */
    public Optional<Candidate> latest() {
        Optional<Candidate> latest = latestSnapshot();
        for (Candidate live : known.candidates()) {
            boolean usable = live.kind() == Kind.DATABASE || live.kind() == Kind.RUNNING_MEMBER;
            if (usable && !criteria.isDeliberate() && latest.stream().allMatch(best -> isNewer(live, best))) {
                latest = Optional.of(live);
            }
        }
        return latest;
    }

    /** Whether changes that were recorded up to a revision may be better than all that runs or lies on a disk, which needs no replay. */
    public boolean needsChanges(Candidate snapshot, long lastRecorded) {
        Candidate replayed = snapshot.withChanges(lastRecorded, Optional.empty());
        return !criteria.until().isLatest() || mayBeNewestWithChanges(replayed);
    }

    private boolean mayBeNewestWithChanges(Candidate replayed) {
        return latest().filter(best -> best.isStored() || isNewer(replayed, best))
                .isPresent();
    }

    /** The latest data in the store. */
    public Optional<Candidate> latestSnapshot() {
        return latestOf(known.candidates().stream().filter(this::mayBeLatestSnapshot), criteria.until(), seen.tag());
    }

    /** The tag of that group is not known. */
    public static Optional<Candidate> latestOfAnotherGroup(List<Candidate> snapshots, Moment until) {
        return latestOf(snapshots.stream().filter(it -> it.kind() == Kind.SNAPSHOT), until, Optional.empty());
    }

    /** Why a later snapshot of that group than the chosen one is not taken. */
    public static Optional<String> suspectOfAnotherGroup(List<Candidate> snapshots, Candidate chosen, Moment until) {
        return latestOf(snapshots.stream().filter(it -> it.kind() == Kind.SUSPECT), until, Optional.empty())
                .filter(it -> it.version().isNewerThan(chosen.version(), Optional.empty()))
                .map(it -> "the later snapshot " + it + " is suspect, because " + Provenance.WHY_SUSPECT);
    }

    /** Of the newest cluster, the one with the latest changes, whatever the clocks said. */
    private static Optional<Candidate> latestOf(Stream<Candidate> all, Moment until, Optional<ClusterTag> tag) {
        List<Candidate> snapshots = all.filter(until::includes).toList();
        return DataVersion.newestCluster(
                        snapshots.stream().map(Candidate::version).toList(), tag)
                .flatMap(cluster ->
                        highestOf(snapshots.stream().filter(it -> it.version().isOf(cluster))));
    }

    /** The state before a restore counts again only if that restore was cancelled, or if its node is gone before it has finished. */
    private boolean mayBeLatestSnapshot(Candidate data) {
        boolean survived = seen.tag().stream()
                .anyMatch(tag -> data.version().cluster().filter(tag::names).isPresent());
        boolean abandoned = !criteria.replace()
                && seen.tag()
                        .flatMap(ClusterTag::restore)
                        .filter(it -> !seen.group().mayReturn(it.on()))
                        .isPresent();
        return data.kind() == Kind.SNAPSHOT
                || data.kind() == Kind.CHANGES
                || (data.kind() == Kind.BEFORE_RESTORE && (survived || abandoned) && !criteria.isDeliberate());
    }

    private static Optional<Candidate> highestOf(Stream<Candidate> data) {
        return data.max(Comparator.comparingLong(it -> it.version().revision()));
    }

    private boolean isNewer(Candidate one, Candidate other) {
        return !isUnusedBeside(one, other)
                && (isUnusedBeside(other, one) || one.version().isNewerThan(other.version(), seen.tag()));
    }

    /** In a group without a tag, a new node can begin a cluster that never gets a write. Its files are recent, but it has replaced nothing. */
    private boolean isUnusedBeside(Candidate data, Candidate used) {
        DataVersion version = data.version();
        return !data.isStored()
                && !version.isKnownTo(seen.tag())
                && version.revision() <= 1
                && used.version().revision() > 1;
    }

    /** What the operator must know before this data is restored. */
    public List<String> warnings(Candidate chosen) {
        List<String> lines = new ArrayList<>();
        known.unreadable().values().forEach(why -> lines.add("Skipping a snapshot, because etcd-aws " + why));
        known.unlisted()
                .forEach((id, why) ->
                        lines.add("Skipping the snapshots of cluster " + id + ", because etcd-aws " + why));
        known.gaps().forEach(gap -> lines.add("Newer data may exist, because etcd-aws " + gap));
        missingAfter(chosen).ifPresent(it -> lines.add("This is the data of an earlier cluster: " + it.why()));
        suspectAfter(chosen).ifPresent(it -> lines.add("Skipping a later snapshot: " + distrust(it)));
        if (chosen.kind() == Kind.SUSPECT) {
            lines.add("This snapshot is suspect, because " + Provenance.WHY_SUSPECT);
        }
        // Revisions cannot be compared with those of a file.
        String lost = chosen.version().cluster().isPresent()
                ? "Later changes that will be lost: "
                : "Data that will be replaced: ";
        newerThan(chosen).forEach(newer -> lines.add(lost + newer));
        if (criteria.goesBack() && newerThan(chosen).findAny().isEmpty()) {
            lines.add("The cluster serves. Whatever it has that is not in this data will be lost");
        }
        if (chosen.kind() == Kind.DATABASE && isCorrupt(seen)) {
            lines.add(
                    "etcd has the alarm CORRUPT, so this may be the corrupt copy. To go back to the latest snapshot instead,"
                            + " run: " + Advice.of(latestSnapshotAlone(), Moment.LATEST, true));
        }
        List<Instance> unread = known.unreadInstances(chosen, seen);
        if (!unread.isEmpty()) {
            lines.add("Cannot read the revision of the data on " + ids(unread) + ", which may have later changes");
        }
        forgotten(chosen)
                .ifPresent(old -> lines.add("An earlier cluster of this group has left a snapshot with more changes: "
                        + old + ". To restore it instead, run: " + commandFor(old)));
        return lines;
    }

    private String latestSnapshotAlone() {
        return latestOf(known.candidates().stream().filter(it -> it.kind() == Kind.SNAPSHOT), Moment.LATEST, seen.tag())
                .map(Candidate::name)
                .orElse(Advice.LATEST);
    }

    /** A cluster that cannot be listed is reported as such. */
    private Optional<MissingSnapshots.Finding> missingAfter(Candidate chosen) {
        boolean isHidden = known.whyHiddenMayBeLater(chosen, criteria.until().time(), seen.tag())
                .isPresent();
        return criteria.named() || isHidden
                ? Optional.empty()
                : new MissingSnapshots(known, seen.tag(), criteria.until()).after(chosen.version());
    }

    private Optional<Candidate> suspectAfter(Candidate chosen) {
        return highestOf(suspects().filter(it -> isNewer(it, chosen)));
    }

    private Stream<Candidate> suspects() {
        return known.candidates().stream()
                .filter(it -> it.kind() == Kind.SUSPECT)
                .filter(it -> criteria.until().includes(it.version()));
    }

    private String distrust(Candidate suspect) {
        return suspect + " is suspect, because " + Provenance.WHY_SUSPECT + ". To restore it nevertheless, run: "
                + commandFor(suspect);
    }

    /** All that runs or lies on a disk, and the newest snapshot. */
    private Stream<Candidate> newerThan(Candidate chosen) {
        Stream<Candidate> live = known.candidates().stream().filter(it -> !it.isStored());
        Stream<Candidate> stored = new DataChoice(new Criteria(false, Moment.LATEST, false, false, false), known, seen)
                .latestSnapshot().stream();
        return Stream.concat(live, stored).filter(it -> isNewer(it, chosen));
    }

    /** A group that was created again has a new tag, which does not know the cluster that had the data. */
    private Optional<Candidate> forgotten(Candidate chosen) {
        return highestOf(known.candidates().stream()
                .filter(it -> it.kind() == Kind.SNAPSHOT && !criteria.named())
                .filter(it -> !it.version().cluster().equals(chosen.version().cluster()))
                .filter(it -> !it.version().isKnownTo(seen.tag()))
                .filter(it -> it.version().revision() > chosen.version().revision()));
    }

    /** Why this data must not be restored; empty if it may. */
    public Optional<String> objection(Candidate chosen) {
        if (criteria.named() || criteria.acceptsLoss()) {
            return Optional.empty();
        }
        return known.whyHiddenMayBeLater(chosen, criteria.until().time(), seen.tag())
                .or(() -> criteria.isDeliberate() ? Optional.empty() : loss(chosen))
                // A cluster that serves is saved before it is replaced.
                .or(() -> missingAfter(chosen)
                        .filter(it -> it.proven()
                                && !(criteria.goesBack() && criteria.until().isLatest()))
                        .map(it -> it.why() + ". Check snapshot.location, and put that cluster's snapshots back"));
    }

    /** The same for a member of its cluster that was detached, or that is missing from an answer of AWS. */
    public Optional<String> objection(Candidate chosen, Address outside, OptionalLong revision) {
        if (criteria.isDeliberate()
                || criteria.acceptsLoss()
                || revision.orElse(Long.MAX_VALUE) <= chosen.version().revision()) {
            return Optional.empty();
        }
        return Optional.of(
                (revision.isPresent()
                                ? "newer data exists at " + outside + " (revision " + revision.getAsLong() + ")"
                                : "newer data may exist at " + outside + ", where a member reports no revision")
                        + ", but AWS lists no such instance in the group. If it is in the group, run this command again. Otherwise restore a snapshot of that member, or terminate it if its data is lost");
    }

    /**
     * The newest data that the nodes may give up for this restore: what its plan shows. Empty if the operator has accepted a loss of unknown
     * size, or has asked for another time or another cluster.
     */
    public Optional<RevisionLimit> limit(Candidate chosen) {
        boolean givesUp = criteria.acceptsLoss()
                || (criteria.replace() && criteria.isDeliberate())
                || criteria.until().time().isPresent()
                || chosen.kind() == Kind.GIVEN
                || unfenced(chosen).findAny().isPresent();
        List<DataVersion> shown = Stream.concat(Stream.of(chosen), known.candidates().stream())
                .map(Candidate::version)
                .toList();
        return DataVersion.newestCluster(shown, seen.tag())
                .filter(cluster -> !givesUp && chosen.version().isOf(cluster))
                .filter(cluster -> seen.tag().stream()
                        .allMatch(tag -> tag.names(cluster) || tag.restore().isPresent()))
                .map(cluster -> new RevisionLimit(
                        cluster,
                        shown.stream()
                                .filter(it -> it.isOf(cluster))
                                .mapToLong(DataVersion::revision)
                                .reduce(1, Math::max)));
    }

    /**
     * If the data of this node gets beyond this limit, its cluster may have served again, also if etcd was stopped or hung before. It applies
     * where there is no {@link #limit}: neither an accepted loss nor named data covers such writes. Only {@code --replace} does.
     */
    public Optional<RevisionLimit> limitWhileLost(Candidate chosen) {
        return known.candidates().stream()
                .filter(it -> !criteria.replace() && limit(chosen).isEmpty())
                .filter(Candidate::isOwn)
                .findFirst()
                .flatMap(own -> own.version()
                        .cluster()
                        .map(id -> new RevisionLimit(id, own.version().revision())));
    }

    /** The data to advise: this one, unless the operator wants the latest and a node has newer data. */
    public Optional<Candidate> bestBeside(Optional<Candidate> offered) {
        Stream<Candidate> live = known.candidates().stream()
                .filter(it -> !it.isStored() && !criteria.isDeliberate())
                .sorted(Comparator.comparing(it -> it.kind() == Kind.OUT_OF_REACH));
        return newestOf(Stream.concat(offered.stream(), live));
    }

    /** If there is no {@link #latest} data: why that may not be the whole truth. */
    public Optional<String> whyNoneIsUsable() {
        return highestOf(known.candidates().stream()
                        .filter(it -> it.kind() == Kind.OUT_OF_REACH && !criteria.isDeliberate()))
                .flatMap(Candidate::whyOutOfReach)
                .or(() -> highestOf(suspects()).map(this::distrust))
                .or(() -> known.whyIncomplete()
                        .map(why -> "found no data to restore. Name a file, or correct this: etcd-aws " + why));
    }

    private Optional<String> loss(Candidate chosen) {
        return highestOf(newerThan(chosen))
                .flatMap(Candidate::whyOutOfReach)
                .map(why -> "newer data exists, but " + why)
                .or(() -> known.gaps().stream().findFirst().map(gap -> "newer data may exist, because etcd-aws " + gap))
                .or(() -> suspectAfter(chosen).map(it -> "newer data exists, but " + distrust(it)))
                .or(() -> possibleLoss(chosen));
    }

    /** Nodes that have given up their data for an earlier restore cannot start it any more. */
    private Stream<Instance> unfenced(Candidate chosen) {
        List<InstanceId> fenced = seen.tag()
                .flatMap(ClusterTag::restore)
                .map(ClusterTag.PendingRestore::fenced)
                .orElse(List.of());
        return known.unreadInstances(chosen, seen).stream().filter(instance -> !fenced.contains(instance.id()));
    }

    private Optional<String> possibleLoss(Candidate chosen) {
        List<Instance> unread = unfenced(chosen)
                .filter(instance -> !criteria.replace()
                        || seen.etcdOn(instance).filter(PeerState::isQuiet).isPresent())
                .toList();
        return unread.isEmpty()
                ? Optional.empty()
                : Optional.of(Fix.of(ids(unread) + " may have newer data, but no etcd answers there")
                        .then(NodeFault.toBringBack(unread, seen))
                        .then(NodeFault.LAST_RESORT)
                        .then("then run this command again")
                        .toString());
    }

    /** Data that has got later changes since the plan was made, although the operator wants the latest. */
    public Optional<Candidate> overtaking(Candidate chosen, Supplier<List<Candidate>> running) {
        if (criteria.isDeliberate()) {
            return Optional.empty();
        }
        return running.get().stream()
                .filter(now -> isNewer(now, chosen))
                .filter(now -> known.candidates().stream()
                        .noneMatch(shown -> shown.name().equals(now.name()) && !isNewer(now, shown)))
                .findFirst();
    }

    /**
     * The data to offer if the chosen one proves to be damaged.
     *
     * @param withChanges continues a snapshot with its recorded changes, which may lead beyond the data of the nodes
     */
    public Optional<Candidate> nextAfter(Candidate damaged, UnaryOperator<Candidate> withChanges) {
        Criteria next = new Criteria(false, criteria.until(), criteria.goesBack(), criteria.replace(), false);
        List<Candidate> older = known.without(damaged).candidates().stream()
                .filter(it -> !criteria.named() || !isNewer(it, damaged))
                .filter(it -> criteria.until().mayReplace(damaged, it))
                .toList();
        DataChoice rest = new DataChoice(next, new KnownData(older, Map.of(), Map.of(), List.of()), seen);
        Stream<Candidate> lastResort = older.stream()
                .filter(it -> !it.isStored()
                        && !criteria.goesBack()
                        && criteria.until().includes(it.version()));
        return newestOf(Stream.concat(
                        rest.latest().filter(it -> !it.isStored()).stream(),
                        rest.latestSnapshot().map(withChanges).stream()))
                .or(() -> newestOf(lastResort));
    }

    /** Of equal ones, the first. */
    private Optional<Candidate> newestOf(Stream<Candidate> data) {
        return data.reduce((best, other) -> isNewer(other, best) ? other : best);
    }

    /** Up to where the changes after an earlier snapshot stand in for a damaged one; empty if no changes are wanted. */
    public Optional<Moment> replayInsteadOf(Candidate damaged, Candidate earlier) {
        if (earlier.kind() != Kind.SNAPSHOT) {
            return Optional.empty();
        }
        return criteria.takesChanges()
                ? Optional.of(criteria.until())
                : Optional.of(Moment.atRevision(damaged.version().revision()))
                        .filter(it -> damaged.version()
                                .cluster()
                                .equals(earlier.version().cluster()));
    }

    public String commandFor(Candidate data) {
        return adviceFor(data).toString();
    }

    /** The command that restores exactly this data. It accepts a loss only if it would be refused without that. */
    public Advice adviceFor(Candidate data) {
        if (data.kind() == Kind.OUT_OF_REACH) {
            return Advice.latestOn(new InstanceId(data.name()));
        }
        boolean replayed = data.kind() == Kind.CHANGES;
        Moment moment = Moment.of(data.version());
        Advice advice = replayed
                ? Advice.of(Advice.LATEST, moment, advisesReplace())
                : Advice.of(data.name(), Moment.LATEST, advisesReplace());
        Criteria exact = new Criteria(!replayed, moment, criteria.goesBack(), advisesReplace(), false);
        boolean isRefused = exact.whyNodesMayServe(seen).isPresent()
                || new DataChoice(exact, known, seen).objection(data).isPresent();
        return isRefused ? advice.acceptingLoss() : advice;
    }

    /** Whoever wants the latest data must not replace a cluster that has recovered. Only a restore that is under way here still requires the option. */
    public boolean advisesReplace() {
        boolean underWay = seen.tag()
                .flatMap(ClusterTag::restore)
                .filter(it -> seen.isSelf(it.on()))
                .isPresent();
        return criteria.replace() && (criteria.isDeliberate() || underWay);
    }

    private static String ids(List<Instance> instances) {
        return instances.stream().map(it -> it.id().value()).collect(Collectors.joining(", "));
    }
}
