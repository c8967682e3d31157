package io.etcdaws.backup.restore.rules;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.etcd.ClusterId;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides how a restore stays above the cluster in the group's tag if no revision of that cluster is known. {@link RevisionBumpRules} is above all
 * clusters except those that a release up to 0.6.0 has restored, and the tag does not name a release. Revisions as long as theirs harm some clients
 * for good, so they are only used if the tag shows a restore.
 *
 * @param known the clusters of which any revision is known
 * @param highestKnown the highest revision of any data
 * @param isComplete whether all places were read. Otherwise the revision may only be out of reach for a moment
 */
public record TaggedRevisionRules(
        Optional<ClusterTag> tag, Set<ClusterId> known, long highestKnown, boolean isComplete) {
    /** Adds the data to restore. The revision of a file is only known after it was read. */
    public TaggedRevisionRules with(RestoreCandidate data) {
        return new TaggedRevisionRules(
                tag, known, Math.max(highestKnown, data.version().revision()), isComplete);
    }

    /** Returns the revision that the restored cluster must begin above. */
    public long toStayAbove() {
        return needsLongRevision() ? RevisionBumpRules.LARGEST_SHORT + 1 : highestKnown;
    }

    /** Returns the line of the plan, or empty if the revisions rise as usual. */
    public Optional<String> line() {
        if (highestKnown > RevisionBumpRules.LARGEST_SHORT) {
            return Optional.empty();
        }
        return unknown()
                .map(
                        cluster -> "No revision of the group's cluster " + cluster + " is known. "
                                + (needsLongRevision()
                                        ? "Release 0.6.0 or earlier may have restored it, so the new revisions have 16 digits to stay above it"
                                        : "If release 0.6.0 or earlier has restored it, the revisions go back: restart the clients that watch keys after the restore"));
    }

    /** Data with a raised revision that is short shows that a later release is in use. */
    private boolean needsLongRevision() {
        return unknown().isPresent()
                && isComplete
                && !RevisionBumpRules.isRaised(highestKnown)
                && tag.filter(it -> it.hasId()
                                && !it.forming()
                                && (!it.replaced().isEmpty() || it.recovery().isPresent()))
                        .isPresent();
    }

    /** Returns the last cluster that may have served, unless a revision of it is known. Some clusters that a forming one replaces never existed. */
    private Optional<String> unknown() {
        List<String> served = tag.map(it -> it.forming() ? it.replaced() : List.of(it.cluster()))
                .orElse(List.of());
        boolean isName = tag.filter(it -> !it.hasId()).isPresent();
        return known.stream().anyMatch(it -> isName || served.contains(it.toString()))
                ? Optional.empty()
                : served.stream().findFirst();
    }
}
