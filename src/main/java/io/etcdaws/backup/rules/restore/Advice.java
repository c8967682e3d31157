package io.etcdaws.backup.rules.restore;

import io.etcdaws.model.Shell;
import io.etcdaws.model.aws.InstanceId;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;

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

    public static final String LATEST = "latest";

    public static Advice of(String source, Moment until, boolean replace) {
        return new Advice(source, until, Optional.empty(), replace, false, Optional.empty());
    }

    /** Without options, {@code latest} loses nothing or refuses. */
    public static Advice latestOn(InstanceId instance) {
        return new Advice(LATEST, Moment.LATEST, Optional.empty(), false, false, Optional.of(instance));
    }

    public Advice readingAsOf(Optional<Instant> time) {
        return new Advice(source, until, time, replace, acceptsLoss, on);
    }

    /** With the times of another command line that this program has written. */
    public Advice withTimesOf(String command) {
        return new Advice(
                source,
                timeAfter("--at", command).map(Moment::at).orElse(until),
                timeAfter("--as-of", command),
                replace,
                acceptsLoss,
                on);
    }

    private static Optional<Instant> timeAfter(String option, String command) {
        return Pattern.compile(" " + option + " ([0-9T:.-]+Z)")
                .matcher(command)
                .results()
                .map(it -> Instant.parse(it.group(1)))
                .findFirst();
    }

    /** The end of a sentence that tells the operator to run it. */
    public String instruction() {
        return "run" + on.map(it -> " on " + it).orElse("") + ": " + this;
    }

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
