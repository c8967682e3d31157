package io.etcdaws.backup.rules.restore;

import io.etcdaws.model.Shell;
import io.etcdaws.model.aws.InstanceId;
import java.time.Instant;
import java.util.Optional;

/**
 * A restore that the operator can run next. It names its data, so it means the same whatever happens to the cluster before it runs.
 *
 * @param source as the operator types it
 * @param asOf the time of the backup that is read, unless it is the present one
 * @param on the instance to run it on, unless it is this one
 */
public record Advice(
        String source,
        Moment until,
        Optional<Instant> asOf,
        boolean replace,
        boolean acceptsLoss,
        Optional<InstanceId> on) {

    public Advice acceptingLoss() {
        return new Advice(source, until, asOf, replace, true, on);
    }

    /** The command line. It has no {@code --yes}, so that the operator sees the new plan. */
    @Override
    public String toString() {
        return "etcd-aws snapshot restore " + Shell.quote(source) + until.asOption()
                + asOf.map(time -> " --as-of " + time).orElse("")
                + (replace ? " --replace" : "")
                + (acceptsLoss ? " " + DataChoice.ACCEPT_LOSS : "");
    }
}
