package io.etcdaws.model.aws;

import io.etcdaws.model.aws.TerminationNotice.Kind;
import java.util.Optional;

/**
 * What the instance metadata says about the future of this instance. The group and EC2 announce independently of each other.
 *
 * @param targetState the lifecycle state that the group moves the instance to
 * @param rebalance a rebalance recommendation
 */
public record MetadataAnnouncements(
        Optional<String> targetState, Optional<SpotAction> spot, Optional<Rebalance> rebalance) {
    /** What EC2 does to a spot instance: {@code terminate}, {@code stop} or {@code hibernate}. */
    public record SpotAction(String action, Optional<String> time) {}

    public record Rebalance(Optional<String> since) {}

    /** The most urgent notice. With Capacity Rebalancing, the group also terminates an instance that EC2 interrupts. */
    public Optional<TerminationNotice> notice() {
        Optional<TerminationNotice> ofGroup = targetState.flatMap(MetadataAnnouncements::ofTargetState);
        return spot.map(it -> ofSpot(it, ofGroup.isPresent()))
                .or(() -> ofGroup)
                .or(() -> rebalance.map(MetadataAnnouncements::ofRebalance));
    }

    /** An instance in standby, or a detached one, keeps running. An unknown state never makes a member leave. */
    private static Optional<TerminationNotice> ofTargetState(String state) {
        String target = " (target lifecycle state " + state + ")";
        return switch (state) {
            case "Terminated", "Warmed:Terminated" ->
                Optional.of(new TerminationNotice(
                        Kind.TERMINATING, "the auto scaling group is terminating this instance" + target));
            case "Warmed:Stopped", "Warmed:Running", "Warmed:Hibernated" ->
                Optional.of(new TerminationNotice(
                        Kind.WARM_POOL, "the auto scaling group puts this instance into its warm pool" + target));
            default -> Optional.empty();
        };
    }

    /** After a stop or hibernation, an instance returns, unless its group gives it up. */
    private static TerminationNotice ofSpot(SpotAction spot, boolean givenUp) {
        Kind kind = spot.action().equals("terminate") || givenUp ? Kind.INTERRUPTED : Kind.AT_RISK;
        String time = spot.time().map(at -> " at " + at).orElse("");
        return new TerminationNotice(kind, "EC2 will " + spot.action() + " this spot instance" + time);
    }

    private static TerminationNotice ofRebalance(Rebalance rebalance) {
        String time = rebalance.since().map(at -> " since " + at).orElse("");
        return new TerminationNotice(Kind.AT_RISK, "EC2 recommends replacing this spot instance" + time);
    }
}
