package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.data.SetAsideDataRules;
import io.etcdaws.membership.rules.data.ShortWalRules;
import io.etcdaws.membership.rules.data.UnknownTagFormatRules;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.AboutPeersFile;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.CompareFirst;
import io.etcdaws.membership.rules.decision.Decision.CompleteLifecycle;
import io.etcdaws.membership.rules.decision.Decision.Converged;
import io.etcdaws.membership.rules.decision.Decision.HoldLifecycle;
import io.etcdaws.membership.rules.decision.Decision.KeepPeersFile;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Decision.SetAside;
import io.etcdaws.membership.rules.decision.Decision.StopEtcd;
import io.etcdaws.membership.rules.decision.Decision.TransferLeadership;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Decision.WaitForOtherNode;
import io.etcdaws.membership.rules.decision.Decision.WritePeersFile;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.membership.rules.settings.HarmfulStartRules;
import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.membership.rules.start.StartVerdict;
import io.etcdaws.membership.rules.start.StartVerdict.Allows;
import io.etcdaws.membership.rules.start.StartVerdict.Forbids;
import io.etcdaws.membership.rules.start.StartVerdict.Need;
import io.etcdaws.membership.rules.start.StartVerdict.Needs;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.MembershipChange.Add;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.MembershipChange.Update;
import io.etcdaws.model.Observation;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides whether etcd may start. Every start passes the same guards: with own data, after a join, and in a new cluster. A guard allows the start,
 * forbids it, or needs more facts. The observer stops as soon as no guard needs more, so a node with its own data usually asks no peer.
 */
public record StartGate(StartFacts facts, DecisionPolicy policy) {
    /** The guards, in their order. */
    enum Guard {
        KNOWN_FORMAT,
        DATA_HAS_LOG,
        NO_COPY,
        NOT_REPLACED,
        NO_SECOND_CLUSTER,
        WHOLE_LOG,
        HARMLESS_SETTINGS,
        NO_ROUND_IS_DUE
    }

    /** These guards judge whose data it is, so {@link Decider} also asks them before any other change. */
    private static final List<Guard> OF_DATA =
            List.of(Guard.KNOWN_FORMAT, Guard.DATA_HAS_LOG, Guard.NO_COPY, Guard.NOT_REPLACED, Guard.NO_SECOND_CLUSTER);

    public static StartGate of(Observation seen, DecisionPolicy policy) {
        return new StartGate(StartFacts.of(seen), policy);
    }

    private StartVerdict ask(Guard guard, boolean adds) {
        return switch (guard) {
            case KNOWN_FORMAT -> UnknownTagFormatRules.guard(facts);
            case DATA_HAS_LOG -> StartVerdict.of(StartWithOwnDataRules.refuseDataWithoutLog(facts.data()));
            case NO_COPY -> StartWithOwnDataRules.guardAgainstCopy(facts, policy);
            case NOT_REPLACED -> SetAsideDataRules.guard(facts, policy);
            case NO_SECOND_CLUSTER -> SecondClusterRules.guard(facts, policy);
            case WHOLE_LOG -> ShortWalRules.guard(facts);
            case HARMLESS_SETTINGS -> HarmfulStartRules.guard(facts, policy, adds);
            case NO_ROUND_IS_DUE -> askForRoundIfDue();
        };
    }

    /** Asks for a whole round if it may have other work: changes that are left, the rebuild of a member that has failed, or a shutdown. */
    private StartVerdict askForRoundIfDue() {
        if (facts.earlier().runs() && policy.periodic().isEmpty()) {
            return Need.PEERS_IF_POSSIBLE.unlessTried(
                    facts, "etcd already runs, so there is time to check the members");
        }
        if (facts.earlier().failed()) {
            return Need.PEERS_IF_POSSIBLE.unlessTried(facts, "the last start of etcd may have failed");
        }
        return facts.group().filter(group -> group.desiredCapacity() == 0).isPresent()
                ? Need.PEERS_IF_POSSIBLE.unlessTried(facts, "the group shuts down")
                : StartVerdict.allows();
    }

    /** Returns the verdict on a start with the data on this node: the first objection of a guard, or else the most urgent need. */
    public StartVerdict judge() {
        if (!facts.data().holdsData() && !facts.hasAsked(StartFacts.Stage.PEERS)) {
            return new Needs(Need.PEERS, "it has no data");
        }
        List<StartVerdict> verdicts =
                Stream.of(Guard.values()).map(guard -> ask(guard, false)).toList();
        return verdicts.stream()
                .filter(verdict -> verdict.objection().isPresent())
                .findFirst()
                .or(() -> verdicts.stream()
                        .flatMap(verdict -> verdict instanceof Needs needs ? Stream.of(needs) : Stream.empty())
                        .min(Comparator.comparing(Needs::need)))
                .orElse(StartVerdict.allows());
    }

    /** Returns the facts that the observer must collect next, or empty if the guards can answer. */
    public Optional<Need> need() {
        return judge() instanceof Needs needs ? Optional.of(needs.need()) : Optional.empty();
    }

    /** Decides about a start with the data on this node. Returns empty if that takes a whole round. */
    public Optional<AboutPeersFile> decide() {
        return switch (judge()) {
            case Allows() -> facts.data().holdsData() ? StartWithOwnDataRules.decide(facts, policy) : Optional.empty();
            case Forbids(AboutPeersFile refusal) -> Optional.of(refusal);
            case Forbids _, Needs _ -> Optional.empty();
        };
    }

    Optional<Decision> objectionOf(Guard guard) {
        return ask(guard, false).objection();
    }

    /** Returns whether the data is fit for a start, at least once the other members have quorum. */
    boolean acceptsData() {
        return OF_DATA.stream().allMatch(guard -> objectionOf(guard).isEmpty());
    }

    /** Returns the decision of a round, or a guard's objection if that decision would add this node or let its etcd start. */
    Decision pass(Decision decision) {
        return switch (decision) {
            case WritePeersFile _, KeepPeersFile _ -> unlessForbidden(decision, false);
            case ChangeMembership due ->
                switch (due.change()) {
                    case Add _ -> unlessForbidden(decision, true);
                    case Remove _, Promote _, Update _ -> decision;
                };
            // This node's etcd already serves.
            case Converged _ -> decision;
            case Refuse _, SetAside _, StopEtcd _, TransferLeadership _, WriteTag _, CompleteLifecycle _ -> decision;
            case Wait _, WaitForOtherNode _, HoldLifecycle _, CompareFirst _ -> decision;
        };
    }

    private Decision unlessForbidden(Decision decision, boolean adds) {
        if (policy.role() == DecisionPolicy.Role.PROXY) {
            return decision;
        }
        return Stream.of(Guard.values())
                .flatMap(guard -> ask(guard, adds).objection().stream())
                .findFirst()
                .orElse(decision);
    }
}
