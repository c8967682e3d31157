package io.etcdaws.health.page;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The recording of the changes, as {@code /status} and the page show it.
 *
 * @param stale whether the member has not told its revision lately, or may be isolated, so that {@code behindSeconds} is unknown
 * @param failure why this node cannot record
 * @param late whether it is behind or failing for so long that it needs attention
 * @param spans in which any moment can be restored, the oldest first, with a gap between any two. Missing until the store has been read
 * @param endsInGap whether a gap follows the last span
 */
public record RecordingView(
        long behindSeconds,
        boolean stale,
        @Nullable Failure failure,
        boolean late,
        @Nullable List<Span> spans,
        boolean endsInGap) {
    /** The same if the member that has reported it no longer answers. */
    public RecordingView outdated() {
        return new RecordingView(behindSeconds, true, failure, late, spans, endsInGap);
    }

    public record Failure(String reason, long seconds) {}

    /** Its times are in ISO 8601. */
    public record Span(String from, String to, long firstRevision, long lastRevision) {}
}
