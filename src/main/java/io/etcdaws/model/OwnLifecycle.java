package io.etcdaws.model;

import io.etcdaws.model.aws.LifecycleHookState;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.time.MonotonicTime;
import java.util.Optional;

/**
 * Holds what is known about the launch and the termination of this instance. The reconciler owns it. {@code transferred} is true if the leadership
 * was already transferred because of the notice.
 */
public record OwnLifecycle(
        Optional<TerminationNotice> notice,
        MonotonicTime noticedAt,
        boolean transferred,
        LifecycleHookState hooks,
        LastSnapshotState lastSnapshot) {}
