package io.etcdaws.backup.rules;

import io.etcdaws.model.ObservationText;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The spans of a cluster's history in which any moment can be restored. Between two of them is a gap.
 *
 * @param spans the oldest first; empty without a snapshot. Snapshots from before the recorded changes are left out
 * @param endsInGap whether no snapshot leads to the last recorded changes
 * @param suspect the revisions in the spans that are marked as suspect
 */
public record RestorableRanges(List<Span> spans, boolean endsInGap, List<ChangeFileName> suspect) {
    private static final int MOST_DESCRIBED = 4;

    /** It begins at a snapshot, and runs while files continue without a hole. It ends at its last change or snapshot. */
    public record Span(Instant from, Instant to, long firstRevision, long lastRevision) {
        private Span join(Span later) {
            return new Span(
                    later.from.isBefore(from) ? later.from : from,
                    later.to.isAfter(to) ? later.to : to,
                    firstRevision,
                    Math.max(lastRevision, later.lastRevision));
        }

        @Override
        public String toString() {
            return from.equals(to)
                    ? "at " + roundUp(from) + " (revision " + lastRevision + ")"
                    : "from " + roundUp(from) + " to " + roundUp(to) + " (revisions " + firstRevision + " to "
                            + lastRevision + ")";
        }

        /** So that the time, given to {@code --at}, includes what happened in its second. */
        public static Instant roundUp(Instant time) {
            return time.plusNanos(999_999_999).truncatedTo(ChronoUnit.SECONDS);
        }
    }

    public RestorableRanges(List<Span> spans, boolean endsInGap) {
        this(spans, endsInGap, List.of());
    }

    /** The same with these marks, as far as a replay can meet them. They outlast their files. */
    public RestorableRanges withSuspect(List<ChangeFileName> marks) {
        return new RestorableRanges(
                spans,
                endsInGap,
                marks.stream()
                        .filter(mark -> spans.stream()
                                .anyMatch(it -> it.firstRevision() < mark.last() && mark.first() <= it.lastRevision()))
                        .toList());
    }

    /** From the snapshots and the files of one cluster. */
    public static RestorableRanges of(List<SnapshotPosition> snapshots, RecordedRevisions recorded) {
        List<Span> all = allSpans(snapshots, recorded);
        List<Span> spans = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            Span span = all.get(i);
            // A snapshot beyond the last file is only ahead of the recorder.
            boolean isLast = i == all.size() - 1 || (!recorded.isEmpty() && span.lastRevision() >= recorded.last());
            boolean hasExpired = span.lastRevision() + 1 < recorded.first();
            boolean isInGap = !spans.isEmpty() && span.firstRevision() == span.lastRevision();
            if (isLast || !(hasExpired || isInGap)) {
                spans.add(span);
            }
            if (isLast) {
                return new RestorableRanges(List.copyOf(spans), span.lastRevision() < recorded.last());
            }
        }
        return new RestorableRanges(List.of(), false);
    }

    private static List<Span> allSpans(List<SnapshotPosition> snapshots, RecordedRevisions recorded) {
        List<Span> spans = new ArrayList<>();
        for (SnapshotPosition snapshot : snapshots.stream()
                .sorted(Comparator.comparingLong(SnapshotPosition::revision))
                .toList()) {
            Instant at = snapshot.takenAt();
            long revision = snapshot.revision();
            Span alone = new Span(at, at, revision, revision);
            Span span = recorded.after(revision)
                    .map(run -> alone.join(new Span(at, run.at(), revision, run.last())))
                    .orElse(alone);
            boolean continues = !spans.isEmpty() && spans.getLast().lastRevision() >= revision;
            spans.add(continues ? spans.removeLast().join(span) : span);
        }
        return spans;
    }

    public Optional<Span> last() {
        return spans.stream().reduce((_, later) -> later);
    }

    public Optional<Span> around(long revision) {
        return spans.stream()
                .filter(it -> it.firstRevision() <= revision && revision <= it.lastRevision())
                .findFirst();
    }

    public int gaps() {
        return Math.max(0, spans.size() - 1) + (endsInGap ? 1 : 0);
    }

    /** For people. */
    @Override
    public String toString() {
        if (spans.isEmpty()) {
            return "nothing is restorable without a snapshot";
        }
        int omitted = Math.max(0, spans.size() - MOST_DESCRIBED);
        return "restorable "
                + (omitted == 0 ? "" : "in " + ObservationText.count(omitted, "earlier span") + ", and after a gap ")
                + spans.stream().skip(omitted).map(Span::toString).collect(Collectors.joining(", and after a gap "))
                + (endsInGap ? ", but not in the gap since then" : "")
                + suspect.stream()
                        .map(it -> "; " + SnapshotProvenance.describeSuspect(it))
                        .collect(Collectors.joining());
    }
}
