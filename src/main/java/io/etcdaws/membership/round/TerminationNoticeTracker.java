package io.etcdaws.membership.round;

import io.etcdaws.membership.observe.TerminationNoticeWatcher;
import io.etcdaws.model.LastSnapshotState;
import io.etcdaws.model.OwnLifecycle;
import io.etcdaws.model.aws.LifecycleHookState;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.time.MonotonicTime;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks this instance's termination notice, when this process first saw it, and whether the leadership was already transferred because of it. */
record TerminationNoticeTracker(Optional<TerminationNotice> notice, MonotonicTime since, boolean transferred) {
    static final TerminationNoticeTracker NONE =
            new TerminationNoticeTracker(Optional.empty(), MonotonicTime.NEVER, false);

    private static final Logger log = LoggerFactory.getLogger(TerminationNoticeTracker.class);

    /**
     * Returns the state after an event, and logs a change. The last notice stays if the metadata cannot be read. A new notice resets what
     * was done for the old one.
     */
    TerminationNoticeTracker after(TerminationNoticeWatcher.Event event, MonotonicTime now) {
        Optional<TerminationNotice> heard = switch (event) {
            case TerminationNoticeWatcher.Noticed(var current) -> current;
            case TerminationNoticeWatcher.NoticesUnknown(var why) -> {
                log.warn("cannot read termination notices: {}", why);
                yield notice;
            }
        };
        if (heard.equals(notice)) {
            return this;
        }
        heard.ifPresent(it -> log.warn("termination notice: {}", it.detail()));
        return new TerminationNoticeTracker(heard, now, false);
    }

    TerminationNoticeTracker afterTransfer() {
        return new TerminationNoticeTracker(notice, since, true);
    }

    OwnLifecycle with(LifecycleHookState hooks, LastSnapshotState lastSnapshot) {
        return new OwnLifecycle(notice, since, transferred, hooks, lastSnapshot);
    }
}
