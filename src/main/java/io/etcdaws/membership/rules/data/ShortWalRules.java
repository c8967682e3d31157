package io.etcdaws.membership.rules.data;

import io.etcdaws.membership.rules.advice.MissingQuorumAdvice;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.membership.rules.start.StartVerdict;
import io.etcdaws.membership.rules.start.StartVerdict.Need;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.StoppedEtcdExamination.Flaw;
import io.etcdaws.model.StoppedMemberData;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.check.Finding;
import java.util.Optional;

/**
 * Delays the start of a member whose log ends before its database, or before the entry in the note beside the peers file or in the group's mark, or is on another volume than the noted one. It may have
 * forgotten entries that it has acknowledged, and its vote could elect a leader that lacks them. That cannot happen once a quorum of other
 * voters has all entries.
 *
 * <p>Limit: if the log and the database have lost the same entries, the data looks as it does after a normal crash, and etcd starts.
 */
public final class ShortWalRules {

    private ShortWalRules() {}

    public static StartVerdict guard(StartFacts facts) {
        Optional<Flaw> flaw =
                facts.data().flaw().filter(_ -> facts.data().examination().shortLog());
        return flaw.isEmpty()
                ? StartVerdict.allows()
                : facts.require(Need.PEERS, "the write-ahead log is short, so the other voters must have quorum")
                        .then(() -> facts.checkRound(seen -> waitForQuorum(flaw.get(), seen)));
    }

    private static Optional<Decision> waitForQuorum(Flaw flaw, Observation observation) {
        if (mayStart(flaw, observation)) {
            return Optional.empty();
        }
        return Optional.of(Decision.Wait.untilSafe(
                MissingQuorumAdvice.isAlone(observation) ? "a restore" : "the other members to have a quorum",
                fix(observation),
                Rule.START_WITH_OWN_DATA.because(
                        describeWait(flaw, observation), ObservationText.ownData(observation.dataDirectory()))));
    }

    /** The only member may move to another volume: no other member has a later write that its vote could take back. */
    private static boolean mayStart(Flaw flaw, Observation observation) {
        boolean onlyMoved = observation
                .examination()
                .rolledBackFrom()
                .flatMap(StoppedMemberData.Noted::doubt)
                .isPresent();
        return othersHaveAllEntries(flaw, observation)
                || (onlyMoved
                        && MissingQuorumAdvice.isAlone(observation)
                        && observation.group().desiredInstances() <= 1);
    }

    private static boolean othersHaveAllEntries(Flaw flaw, Observation observation) {
        return ClusterFinder.findApartFromAlarm(observation)
                .withQuorum()
                .filter(view -> view.id().equals(flaw.of().cluster())
                        && view.marginWhileAway(flaw.of().member(), view::hasCaughtUp) >= 0)
                .isPresent();
    }

    public static Finding condition(Flaw flaw, Observation observation) {
        return mayStart(flaw, observation)
                ? new Finding(
                        Finding.Kind.BAD_DATA,
                        "the data on this node " + flaw + ". etcd gets the entries from the leader when it starts",
                        Fix.of("start etcd", ExternalCommand.START_ETCD.here())
                                .then(
                                        "if it keeps exiting with \"tocommit is out of range\", remove the member",
                                        ExternalCommand.removeMember(flaw.of().member())))
                : new Finding(Finding.Kind.BAD_DATA, describeWait(flaw, observation), fix(observation));
    }

    private static Fix fix(Observation observation) {
        Fix restore = MissingQuorumAdvice.toReplaceBadData(
                observation, "accept that the last writes may be lost, and run on this node");
        // No node can read the revision of one that waits, so a plain restore would be refused.
        return observation.examination().rolledBackFrom().isEmpty() || MissingQuorumAdvice.isAlone(observation)
                ? restore
                : restore.then(Fix.of(
                                "if all members wait because their volumes were rolled back, run on the node whose log ends at the highest entry",
                                EtcdAwsCommand.RESTORE_WHAT_IS_LEFT)
                        .at(Fix.Machine.ONE));
    }

    private static String describeWait(Flaw flaw, Observation observation) {
        return "the data on this node " + flaw + ". etcd must not start with this log"
                + (MissingQuorumAdvice.isAlone(observation)
                        ? ", because that could lose acknowledged writes"
                        : " until the other members have a quorum, because its vote could lose acknowledged writes");
    }
}
