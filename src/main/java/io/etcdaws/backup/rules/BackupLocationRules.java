package io.etcdaws.backup.rules;

import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.tag.BackupLocationsTag;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Decides what the group's tag says about the place of its backup. */
public final class BackupLocationRules {
    private BackupLocationRules() {}

    /**
     * Returns the tag that this node must write, or empty if none is due. Only a member of a cluster with quorum writes it, because a new node of
     * a lost cluster may have an outdated setting. Another location stays until its instance has left it, and this node's backup works.
     */
    public static Optional<BackupLocationsTag> due(Observation seen, String location, boolean backupWorks) {
        boolean serves = seen.ownEtcd() instanceof PeerState.Serving own
                && own.healthy()
                && seen.tag()
                        .filter(tag -> tag.names(own.cluster()) && tag.restore().isEmpty())
                        .isPresent();
        BackupLocationsTag present = seen.group().record().backups();
        return Optional.of(present.with(
                        seen.self().id(),
                        location,
                        it -> backupWorks
                                && (seen.isSelf(it.by()) || !seen.group().mayReturn(it.by()))))
                .filter(next -> serves && !next.equals(present));
    }

    /** Returns the problem of a group whose nodes use several locations, or empty if they use one. */
    public static Optional<Problem> disagreement(ScalingGroup group) {
        List<BackupLocationsTag.Entry> entries = group.record().backups().entries();
        if (entries.size() < 2) {
            return Optional.empty();
        }
        return Optional.of(new Problem(
                "the group has separate backups, and each may lack the latest writes: "
                        + entries.stream()
                                .map(it -> it.by() + " has used " + it.location())
                                .collect(Collectors.joining(", and ")),
                Fix.of("set the same snapshot.location on all nodes, and in the launch template")));
    }
}
