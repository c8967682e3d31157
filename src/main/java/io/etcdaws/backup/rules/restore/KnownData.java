package io.etcdaws.backup.rules.restore;

import io.etcdaws.backup.rules.DataVersion;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * All data of the group that a restore has found, and what it could not read.
 *
 * @param candidates of equal ones, the first is preferred
 * @param unreadable the snapshots whose description cannot be read, with the reason
 * @param unlisted the clusters whose snapshots cannot be listed, with the reason
 * @param gaps why other data could not be examined, such as a bucket that does not answer
 * @param firstChanges where the recorded changes of each cluster begin
 */
public record KnownData(
        List<Candidate> candidates,
        Map<SnapshotId, String> unreadable,
        Map<ClusterId, String> unlisted,
        List<String> gaps,
        List<DataVersion> firstChanges) {
    public KnownData {
        candidates = List.copyOf(candidates);
        unreadable = Collections.unmodifiableMap(new LinkedHashMap<>(unreadable));
        unlisted = Collections.unmodifiableMap(new LinkedHashMap<>(unlisted));
        gaps = List.copyOf(gaps);
        firstChanges = List.copyOf(firstChanges);
    }

    /** Without recorded changes. */
    public KnownData(
            List<Candidate> candidates,
            Map<SnapshotId, String> unreadable,
            Map<ClusterId, String> unlisted,
            List<String> gaps) {
        this(candidates, unreadable, unlisted, gaps, List.of());
    }

    public KnownData without(Candidate damaged) {
        return without(List.of(damaged));
    }

    public KnownData without(List<Candidate> damaged) {
        return new KnownData(
                candidates.stream().filter(it -> !damaged.contains(it)).toList(),
                unreadable,
                unlisted,
                gaps,
                firstChanges);
    }

    /** Why snapshots that cannot be read or listed may be later than the chosen data. */
    public Optional<String> whyHiddenMayBeLater(Candidate chosen, Optional<Instant> until, Optional<ClusterTag> tag) {
        Stream<String> snapshots = unreadable.entrySet().stream()
                .filter(it -> until.filter(it.getKey().at()::isAfter).isEmpty())
                .filter(it -> chosen.version().mayBeOlderThan(it.getKey(), tag))
                .map(it -> "snapshot " + it.getKey() + " may be the latest, but etcd-aws " + it.getValue());
        Stream<String> clusters = unlisted.entrySet().stream()
                .filter(it -> chosen.version().mayBeOlderThan(it.getKey(), tag))
                .map(it -> "cluster " + it.getKey() + " may have the latest snapshot, but etcd-aws " + it.getValue());
        return Stream.concat(snapshots, clusters).findFirst();
    }

    /** The first reason why data may exist that is not among the candidates. */
    public Optional<String> whyIncomplete() {
        return Stream.of(gaps, unlisted.values(), unreadable.values())
                .flatMap(Collection::stream)
                .findFirst();
    }

    public long highestRevision() {
        return candidates.stream()
                .mapToLong(it -> it.version().revision())
                .max()
                .orElse(0);
    }

    /** The data that has the latest member lists of a cluster: its newest snapshot, and all that runs. */
    public List<Candidate> listing(ClusterId cluster) {
        List<Candidate> same =
                candidates.stream().filter(it -> it.version().isOf(cluster)).toList();
        Optional<Candidate> snapshot = same.stream()
                .filter(Candidate::isStored)
                .max(Comparator.comparingLong(it -> it.version().revision()));
        return Stream.concat(snapshot.stream(), same.stream().filter(it -> !it.isStored()))
                .toList();
    }

    /** The members of the cluster that this data belongs to, from its newest snapshot and from all that run. */
    public List<Candidate.KnownMember> membersOf(Candidate data) {
        return Stream.concat(Stream.of(data), data.version().cluster().map(this::listing).orElse(List.of()).stream())
                .flatMap(it -> it.members().stream())
                .distinct()
                .toList();
    }

    /**
     * The other instances that may have data, and do not say which. One whose etcd does not run counts as new and empty if no known member
     * list can mean it.
     */
    public List<Instance> unreadInstances(Candidate chosen, Observation seen) {
        List<Candidate.KnownMember> members = membersOf(chosen);
        return seen.otherInstances()
                .filter(instance -> !instance.state().terminal())
                .filter(instance -> candidates.stream()
                        .noneMatch(it -> it.name().equals(instance.id().value())))
                .filter(instance -> members.isEmpty()
                        || members.stream()
                                .anyMatch(member -> member.isOn(instance) || member.mayBeAnywhereIn(seen.group()))
                        || mayRunEtcd(instance, seen))
                .toList();
    }

    private static boolean mayRunEtcd(Instance instance, Observation seen) {
        return instance.state() == InstanceState.RUNNING
                && seen.etcdOn(instance).filter(state -> !state.isQuiet()).isPresent();
    }

    /** Whether any instance may still have data of the old cluster, so that it could come back. */
    public boolean mayRecover(Candidate chosen, Observation seen) {
        return !seen.dataDirectory().isEmpty()
                || !seen.group().isQuiet(seen.peers())
                || seen.group().expected().size() < seen.group().desiredInstances()
                || !unreadInstances(chosen, seen).isEmpty();
    }
}
