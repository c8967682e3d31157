package io.etcdaws.membership.round;

import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.peersfile.PeersFileWriter;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.HoldLifecycle;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.model.aws.Transition;
import io.etcdaws.platform.config.ChangeCommand;

/** The messages that bring the outcome of an action to the {@link Enactor}. A request to finish waits for them. */
sealed interface ActionEnded extends Reconciler.Command {
    record PeersFileWritten(PeersFileWriter.Result result) implements ActionEnded {}

    /** The operator's command has run, after the write that {@code written} describes. */
    record ChangeCommandRan(String written, ChangeCommand.Result result) implements ActionEnded {}

    /** The notes for the start of etcd are written, or could not be. etcd starts either way. */
    record StartAllowed(RunResult result) implements ActionEnded {}

    record DataSetAside(Completion<String> path) implements ActionEnded {}

    record EtcdStopped(Completion<Boolean> stopped) implements ActionEnded {}

    /** It is known whether the peers file can be written after this change. */
    record PeersFileChecked(ChangeMembership change, PeersFileWriter.Result result) implements ActionEnded {}

    record RebuildRecorded(Completion<ChangeMembership> removal) implements ActionEnded {}

    record MembershipChangeEnded(ChangeMembership change, ChangeOutcome outcome) implements ActionEnded {}

    record LeadershipTransferEnded(ChangeOutcome outcome) implements ActionEnded {}

    record GroupTagged(WriteTag write, Completion<String> done) implements ActionEnded {}

    record HookExtended(HoldLifecycle hold, Completion<String> done) implements ActionEnded {}

    record HookCompleted(Transition transition, Completion<String> done) implements ActionEnded {}
}
