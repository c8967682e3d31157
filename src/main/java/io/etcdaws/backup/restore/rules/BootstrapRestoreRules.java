package io.etcdaws.backup.restore.rules;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a group begins with the backup in {@code bootstrap.restore-from}, and on which node. A group that may have served never
 * goes back to that backup. The tag shows that after a loss of all nodes, and the group's own store after a loss of the tag.
 */
public final class BootstrapRestoreRules {
    private BootstrapRestoreRules() {}

    /** Says what a node does about the first restore. */
    public enum Action {
        /** The node restores nothing, because the group is not new. */
        SKIP,
        WAIT,
        /** The node finishes an interrupted restore, or begins one unless there is a {@link BootstrapRestoreRules#objection objection}. */
        RESTORE
    }

    public record Step(Action action, String why) {}

    /** Says what the group's own store shows about the group's past. */
    public enum Trace {
        NONE,
        /** The store has the mark that a first restore writes before its data can serve. */
        MARK,
        BACKUP
    }

    public static Step next(Observation seen) {
        Optional<InstanceId> restores = seen.tag().flatMap(ClusterTag::restore).map(ClusterTag.PendingRestore::on);
        if (restores.filter(seen::isSelf).isPresent()) {
            return new Step(Action.RESTORE, "a restore was interrupted on this node");
        }
        return whyNotNew(seen)
                .map(why -> new Step(Action.SKIP, why))
                .or(() -> restores.filter(seen.group()::mayReturn)
                        .map(on -> on + " restores the backup")
                        .or(() -> whyNotHere(seen))
                        .map(why -> new Step(Action.WAIT, why)))
                .orElseGet(() -> new Step(Action.RESTORE, "the group has no cluster, and this is its first instance"));
    }

    /** Returns why the first restore must not begin and what to do instead, or empty if it may begin. */
    public static Optional<Problem> objection(Observation seen, Trace trace, String source) {
        String refusal = source + " is only used for a new group, but ";
        if (trace == Trace.BACKUP) {
            return Optional.of(new Problem(
                    refusal + "group " + seen.group().name() + " has a backup of its own",
                    Fix.of("restore that backup", EtcdAwsCommand.RESTORE_LATEST)));
        }
        return (trace == Trace.MARK ? Optional.of("this group has restored a backup before") : whyNotNew(seen))
                .map(why -> new Problem(refusal + why, toRestoreByHand(source)));
    }

    public static Fix toRestoreByHand(String source) {
        return Fix.of(
                "restore it nevertheless, and lose any later writes",
                RestoreRequest.of(source).commandLine());
    }

    /**
     * Returns why the group is not new, or empty if it is. An unfinished restore that replaces no cluster leaves the group new, because its data
     * cannot have served without the mark in the store.
     */
    static Optional<String> whyNotNew(Observation seen) {
        Optional<ClusterTag> tag =
                seen.tag().filter(it -> it.restore().isEmpty() || !it.replaced().isEmpty());
        if (tag.isPresent()) {
            return Optional.of("the group's tag names cluster " + tag.get().cluster());
        }
        return seen.dataDirectory().holdsData()
                        || !seen.group().clusters(seen.peers(), seen.self()).isEmpty()
                ? Optional.of("a node of the group has data")
                : Optional.empty();
    }

    /** Returns why this node must wait, or empty if it is its turn to restore. The turns only save work, because only one of two restores can finish. */
    private static Optional<String> whyNotHere(Observation seen) {
        ScalingGroup group = seen.group();
        List<Instance> expected = group.expected();
        int present = group.fillingCapacity().size();
        if (group.desiredInstances() == 0 || 2 * present <= group.desiredInstances()) {
            return Optional.of("the group has " + present + " of " + group.desiredInstances() + " instances");
        }
        if (!group.isQuiet(seen.peers())) {
            return Optional.of("an instance does not answer, and may have data");
        }
        InstanceId first = expected.getFirst().id();
        return seen.isSelf(first)
                ? Optional.empty()
                : Optional.of("it is the turn of " + first + " to restore the backup");
    }
}
