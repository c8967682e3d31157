package io.etcdaws.backup.restore.rules;

import io.etcdaws.model.etcd.DatabaseStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Corrects the choice of the latest data for users and roles, whose changes raise no revision. Among data with the same revision, the data with the
 * latest users wins. Later users in other data are a loss.
 */
public record AuthChangeRanking(RestoreCandidate data, List<DataLoss> warnings) {
    private static final long NEVER_CHANGED = DatabaseStatus.usersVersion(1, false);

    /**
     * Compares the users of the chosen data, which has the highest revision, with those of all data on the nodes.
     *
     * @param versions returns the version of the users in some data, or empty if it cannot be read. It is only called for the chosen data if that
     *     matters, because it may fetch a snapshot
     */
    public static AuthChangeRanking of(
            RestoreCandidate chosen, RestoreSelection selection, Function<RestoreCandidate, OptionalLong> versions) {
        List<DataLoss> warnings = new ArrayList<>();
        Map<RestoreCandidate, Long> rivals = new LinkedHashMap<>();
        for (RestoreCandidate rival : rivalsOf(chosen, selection)) {
            OptionalLong version = versions.apply(rival);
            if (version.isEmpty() && rival.isOnNode()) {
                warnings.add(unreadable(rival));
            } else if (version.orElse(0) > NEVER_CHANGED) {
                rivals.put(rival, version.getAsLong());
            }
        }
        if (rivals.isEmpty()) {
            return new AuthChangeRanking(chosen, warnings);
        }
        OptionalLong ofChosen = versions.apply(chosen);
        if (ofChosen.isEmpty()) {
            return new AuthChangeRanking(chosen, List.of(unreadable(chosen)));
        }
        Map.Entry<RestoreCandidate, Long> best = rivals.entrySet().stream()
                .filter(it -> it.getValue() > ofChosen.getAsLong() && hasSameKeys(it.getKey(), chosen))
                .filter(it -> it.getKey().isOnNode() && it.getKey().kind() != RestoreCandidate.Kind.OUT_OF_REACH)
                .max(Map.Entry.comparingByValue())
                .orElse(Map.entry(chosen, ofChosen.getAsLong()));
        rivals.entrySet().stream()
                .filter(it -> it.getValue() > best.getValue())
                .forEach(it -> warnings.add(DataLoss.newer(
                        DataLoss.Need.CONFIRMATION,
                        "later changes of users or roles will be lost. They are in " + it.getKey())));
        return new AuthChangeRanking(best.getKey(), warnings);
    }

    /**
     * Returns the data that may have later users than the chosen data: that on the nodes, and later snapshots that cannot be used. A replay has the
     * users of its snapshot, so data with a lower revision can have later ones.
     */
    private static List<RestoreCandidate> rivalsOf(RestoreCandidate chosen, RestoreSelection selection) {
        RestoreInventory inventory = selection.inventory();
        Stream<RestoreCandidate> onNodes = selection.ranked().stream()
                .filter(it ->
                        it.isOnNode() && (hasSameKeys(it, chosen) || chosen.kind() == RestoreCandidate.Kind.CHANGES));
        Stream<RestoreCandidate> unusable = inventory
                .all(RestoreCandidate.class)
                .filter(it -> chosen.isStored() && it.isBase() && inventory.hasFlaw(it))
                .filter(it -> it.version()
                        .at()
                        .isAfter(inventory.baseOf(chosen).version().at()));
        return Stream.concat(onNodes, unusable)
                .filter(it -> selection.intent().wantsLatest() && !it.equals(chosen))
                .filter(it -> it.isOfSameCluster(chosen) && !inventory.isSuspect(it))
                .toList();
    }

    private static boolean hasSameKeys(RestoreCandidate one, RestoreCandidate other) {
        return one.version().revision() == other.version().revision();
    }

    private static DataLoss unreadable(RestoreCandidate data) {
        return DataLoss.unread(
                DataLoss.Need.NOTHING,
                "Cannot compare the users and roles of " + data
                        + ". If they have changed lately, check them after the restore");
    }
}
