package io.etcdaws.model;

import io.etcdaws.model.aws.LifecycleHookState;
import io.etcdaws.model.aws.TerminationNotice;
import java.util.Optional;

/**
 * What is known about the launch and the termination of this instance. The actor that keeps the lifecycle hooks owns it.
 *
 * @param noticedAt when the notice appeared
 * @param transferred whether the leadership was already transferred because of the notice
 */
public record OwnLifecycle(
        Optional<TerminationNotice> notice,
        MonotonicTime noticedAt,
        boolean transferred,
        LifecycleHookState hooks,
        LastSnapshotState lastSnapshot) {}
