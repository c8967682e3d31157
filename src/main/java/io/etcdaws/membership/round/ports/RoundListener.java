package io.etcdaws.membership.round.ports;

import io.etcdaws.membership.report.MembershipAuditRecord;
import io.etcdaws.model.time.MonotonicTime;
import java.util.List;

/** Is notified of rounds, by one actor at a time. A listener must not block or fail. */
@FunctionalInterface
public interface RoundListener {
    RoundListener NONE = all(List.of());

    default void began(MonotonicTime at) {}

    void ended(RoundResult round);

    default void onChangeTried(MembershipAuditRecord audit) {}

    static RoundListener all(List<RoundListener> listeners) {

        List<RoundListener> each = List.copyOf(listeners);
        return new RoundListener() {
            @Override
            public void began(MonotonicTime at) {
                each.forEach(listener -> listener.began(at));
            }

            @Override
            public void ended(RoundResult round) {
                each.forEach(listener -> listener.ended(round));
            }

            @Override
            public void onChangeTried(MembershipAuditRecord audit) {
                each.forEach(listener -> listener.onChangeTried(audit));
            }
        };
    }
}
