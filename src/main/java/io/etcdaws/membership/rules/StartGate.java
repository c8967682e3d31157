package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.data.CopiedDataRules;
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
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether etcd may start. Every start passes the same guards: with own data, after a join, and in a new cluster. A guard allows the start,
 * forbids it, or needs more facts. The observer stops as soon as no guard needs more, so a node with its own data usually asks no peer.
 *
 * <p>A gate judges one set of facts. It asks each guard at most once, and keeps the verdict.
 */
public final class StartGate {
    /** The guards, in their order. */
    enum Guard {
        KNOWN_FORMAT,
        DATA_HAS_LOG,
        NO_COPY,
        NOT_REPLACED,
        NO_SECOND_CLUSTER,
        WHOLE_LOG,
        HARMLESS_START,
        HARMLESS_JOIN,
        NO_ROUND_IS_DUE
    }

    private static final Set<Guard> BEFORE_START = EnumSet.complementOf(EnumSet.of(Guard.HARMLESS_JOIN));
    private static final Set<Guard> BEFORE_JOIN = EnumSet.complementOf(EnumSet.of(Guard.HARMLESS_START));

    /** These guards judge whose data it is, so {@link Decider} also asks for their verdicts before any other change. */
    private static final Set<Guard> OF_DATA = EnumSet.range(Guard.KNOWN_FORMAT, Guard.NO_SECOND_CLUSTER);

    private final StartFacts facts;
    private final DecisionPolicy policy;
    private final Map<Guard, StartVerdict> verdicts = new EnumMap<>(Guard.class);

    public StartGate(StartFacts facts, DecisionPolicy policy) {
        this.facts = facts;
        this.policy = policy;
    }

    public static StartGate of(Observation seen, DecisionPolicy policy) {
        return new StartGate(StartFacts.of(seen), policy);
    }

    private StartVerdict verdictOf(Guard guard) {
        return verdicts.computeIfAbsent(guard, this::ask);
    }

    private StartVerdict ask(Guard guard) {
        return switch (guard) {
            case KNOWN_FORMAT -> UnknownTagFormatRules.guard(facts);
            case DATA_HAS_LOG -> StartWithOwnDataRules.guardLog(facts);
            case NO_COPY -> CopiedDataRules.guard(facts, policy);
            case NOT_REPLACED -> SetAsideDataRules.guard(facts, policy);
            case NO_SECOND_CLUSTER -> SecondClusterRules.guard(facts, policy);
            case WHOLE_LOG -> ShortWalRules.guard(facts);
            case HARMLESS_START -> HarmfulStartRules.guardStart(facts, policy);
            case HARMLESS_JOIN -> HarmfulStartRules.guardJoin(facts, policy);
            case NO_ROUND_IS_DUE -> requireRoundIfDue();
        };
    }

    /** Asks for a whole round if it may have other work: changes that are left, the rebuild of a member that has failed, or a shutdown. */
    private StartVerdict requireRoundIfDue() {
        if (facts.earlier().runs() && policy.periodic().isEmpty()) {
            return facts.require(Need.PEERS_IF_POSSIBLE, "etcd already runs, so there is time to check the members");
        }
        if (facts.earlier().failed()) {
            return facts.require(Need.PEERS_IF_POSSIBLE, "the last start of etcd may have failed");
        }
        return facts.group().filter(group -> group.desiredCapacity() == 0).isPresent()
                ? facts.require(Need.PEERS_IF_POSSIBLE, "the group shuts down")
                : StartVerdict.allows();
    }

    // Without a whole round: may etcd start with the data on this node?

    /** Returns the verdict on a start with the data on this node: the first objection of a guard, or else the most urgent need. */
    public StartVerdict judge() {
        if (!facts.data().holdsData() && !facts.hasAsked(StartFacts.Stage.PEERS)) {
            return new Needs(Need.PEERS, "it has no data");
        }
        return BEFORE_START.stream().map(this::verdictOf).reduce(StartVerdict.allows(), StartGate::weightier);
    }

    /** Of two verdicts with the same weight, the first one counts. */
    private static StartVerdict weightier(StartVerdict first, StartVerdict second) {
        return switch (first) {
            case Forbids _ -> first;
            case Allows() -> second;
            case Needs(var need, var _) ->
                switch (second) {
                    case Forbids _ -> second;
                    case Allows() -> first;
                    case Needs(var other, var _) -> other.compareTo(need) < 0 ? second : first;
                };
        };
    }

    /** Returns the facts that the observer must collect next, or empty if the guards can answer. */
    public Optional<Need> need() {
        return switch (judge()) {
            case Needs(var need, var _) -> Optional.of(need);
            case Allows(), Forbids _ -> Optional.empty();
        };
    }

    /** Decides about a start with the data on this node. Returns empty if that takes a whole round. */
    public Optional<AboutPeersFile> decide() {
        return switch (judge()) {
            case Allows() -> facts.data().holdsData() ? StartWithOwnDataRules.decide(facts, policy) : Optional.empty();
            case Forbids(AboutPeersFile refusal) -> Optional.of(refusal);
            case Forbids _, Needs _ -> Optional.empty();
        };
    }

    // In a round: may its decision be carried out?

    Optional<Decision> objectionOf(Guard guard) {
        return verdictOf(guard).objection();
    }

    /** Returns whether the data is fit for a start, at least once the other members have quorum. */
    boolean acceptsData() {
        return firstObjection(OF_DATA).isEmpty();
    }

    /** Returns the decision of a round, or a guard's objection if that decision would add this node or let its etcd start. */
    Decision pass(Decision decision) {
        return policy.role() == DecisionPolicy.Role.PROXY
                ? decision
                : firstObjection(guardsBefore(decision)).orElse(decision);
    }

    private static Set<Guard> guardsBefore(Decision decision) {
        return switch (decision) {
            case WritePeersFile _, KeepPeersFile _ -> BEFORE_START;
            case ChangeMembership due ->
                switch (due.change()) {
                    case Add _ -> BEFORE_JOIN;
                    case Remove _, Promote _, Update _ -> Set.of();
                };
            // This node's etcd already serves.
            case Converged _ -> Set.of();
            case Refuse _, SetAside _, StopEtcd _, TransferLeadership _, WriteTag _, CompleteLifecycle _ -> Set.of();
            case Wait _, WaitForOtherNode _, HoldLifecycle _, CompareFirst _ -> Set.of();
        };
    }

    private Optional<Decision> firstObjection(Set<Guard> guards) {
        return guards.stream().flatMap(guard -> objectionOf(guard).stream()).findFirst();
    }
}
