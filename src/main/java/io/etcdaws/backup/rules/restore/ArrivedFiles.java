package io.etcdaws.backup.rules.restore;

import io.etcdaws.backup.rules.DataVersion;
import io.etcdaws.model.etcd.SnapshotId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides what the backup of another group gives. In a copy, files arrive late and in any order. So only a snapshot whose data is there
 * begins a replay, but every file counts as a sign of later data.
 *
 * @param known its candidates are the snapshots that have both files
 * @param withoutData the snapshots that have only a description
 */
public record ArrivedFiles(KnownData known, List<Candidate> withoutData, Moment until) {
    /** The snapshot to begin with. The changes lead no further from an earlier one. */
    public Optional<Candidate> base() {
        Optional<Candidate> meant = DataChoice.latestOfAnotherGroup(
                Stream.concat(known.candidates().stream(), withoutData.stream()).toList(), until);
        return DataChoice.latestOfAnotherGroup(
                known.candidates().stream()
                        .filter(it -> meant.stream().allMatch(best -> until.mayReplace(best, it)))
                        .toList(),
                until);
    }

    /** Whether a snapshot without a description is a better base. It is not if the changes after the {@link #base} lead to it. */
    public boolean prefers(Candidate undescribed, Optional<Candidate> reached) {
        List<Candidate> both =
                Stream.concat(base().stream(), Stream.of(undescribed)).toList();
        DataVersion version = undescribed.version();
        return DataChoice.latestOfAnotherGroup(both, until).equals(Optional.of(undescribed))
                && reached.stream()
                        .map(Candidate::version)
                        .noneMatch(it -> it.cluster().equals(version.cluster()) && it.revision() >= version.revision());
    }

    /** Why the operator must agree to a base without a description. */
    public String doubtAboutUndescribed(Candidate base) {
        return "the newest data may be suspect, because etcd-aws "
                + known.unreadable().get(SnapshotId.parse(base.name()).orElseThrow());
    }

    /** The signs that the group had later data. A hole in the changes is not among them, because their fetch reports it. */
    public List<String> signsOfLaterData(Candidate reached) {
        return Stream.of(
                        known.whyHiddenMayBeLater(reached, until.time(), Optional.empty()),
                        DataChoice.suspectOfAnotherGroup(
                                Stream.concat(known.candidates().stream(), withoutData.stream())
                                        .toList(),
                                reached,
                                until),
                        latestWithoutData()
                                .filter(it -> it.version().isNewerThan(reached.version(), Optional.empty()))
                                .map(it -> "the data file of the later snapshot " + it + " is missing"),
                        known.firstChanges().stream()
                                .filter(first -> !first.cluster()
                                                .equals(reached.version().cluster())
                                        && until.includes(first))
                                .filter(first -> first.isNewerThan(reached.version(), Optional.empty()))
                                .findFirst()
                                .flatMap(DataVersion::cluster)
                                .map(MissingSnapshots::onlyChangesOf),
                        known.gaps().stream()
                                .findFirst()
                                .filter(any -> until.isLatest())
                                .map(gap -> "etcd-aws " + gap))
                .flatMap(Optional::stream)
                .toList();
    }

    /** A line for the plan if a later snapshot than this one is incomplete. The changes bring its keys, but not its users. */
    public Optional<String> warningAbout(Candidate base) {
        DataVersion version = base.version();
        Stream<String> lackingData =
                latestWithoutData().filter(it -> it.version().at().isAfter(version.at())).map(Candidate::name).stream();
        Stream<String> lackingDescription = known.unreadable().keySet().stream()
                .filter(id -> until.isLatest() && id.at().isAfter(version.at()))
                .map(SnapshotId::toString);
        return Stream.concat(lackingData, lackingDescription)
                .findFirst()
                .map(later -> "Beginning with an earlier snapshot and its users and roles, because snapshot " + later
                        + " is incomplete");
    }

    /** If there is no {@link #base}: why one may exist, or still arrive. */
    public Optional<String> whyIncomplete() {
        return known.whyIncomplete().or(() -> latestWithoutData().map(it -> "finds no data file of snapshot " + it));
    }

    private Optional<Candidate> latestWithoutData() {
        return DataChoice.latestOfAnotherGroup(withoutData, until);
    }
}
