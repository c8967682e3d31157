package io.etcdaws.reconcile;

import io.etcdaws.membership.LifecycleState;
import io.etcdaws.membership.Notice;
import java.time.Instant;
import java.util.Optional;

/**
 * What this process has done and heard so far. Immutable.
 *
 * @param settled whether it has put the peers file in place
 * @param notice the termination notice of this instance
 * @param markRefused whether AWS does not allow the group's mark
 * @param transferred whether it has transferred the leadership because of the notice
 * @param handled the lifecycle state whose action is completed, or is not ours
 */
record Situation(
        boolean settled,
        Optional<Notice> notice,
        Instant noticedAt,
        boolean markRefused,
        boolean transferred,
        Optional<LifecycleState> handled) {
    static Situation blank() {
        return new Situation(false, Optional.empty(), Instant.MAX, false, false, Optional.empty());
    }

    Situation asSettled() {
        return new Situation(true, notice, noticedAt, markRefused, transferred, handled);
    }

    /** A new notice resets what was done for the old one. */
    Situation with(Optional<Notice> heard, Instant now) {
        return new Situation(settled, heard, now, markRefused, transferred && heard.equals(notice), handled);
    }

    Situation withMarkRefused() {
        return new Situation(settled, notice, noticedAt, true, transferred, handled);
    }

    Situation asTransferred() {
        return new Situation(settled, notice, noticedAt, markRefused, true, handled);
    }

    /** A new lifecycle state resets what was done for the old one. */
    Situation shown(Optional<LifecycleState> state) {
        return handled.equals(state)
                ? this
                : new Situation(settled, notice, noticedAt, markRefused, transferred, Optional.empty());
    }

    Situation withHandled(Optional<LifecycleState> state) {
        return new Situation(settled, notice, noticedAt, markRefused, transferred, state);
    }
}
