package io.etcdaws.membership.rules.advice;

import static io.etcdaws.model.ObservationText.size;

import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.TrialStartResult;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.etcd.LocalEtcdEvidence;
import io.etcdaws.model.etcd.LocalEtcdEvidence.End;
import io.etcdaws.model.etcd.LocalEtcdEvidence.Listeners;
import io.etcdaws.model.etcd.LocalEtcdEvidence.Unit;
import io.etcdaws.model.etcd.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** Tells what this machine knows about its etcd. It names a cause, with a fix, only if the evidence shows one. */
public record LocalEtcdAdvice(Observation seen, LocalEtcdEvidence evidence) {
    public LocalEtcdAdvice(Observation seen) {
        this(seen, seen.files().localEtcd());
    }

    /** Returns the cause with all evidence. */
    public Optional<Problem> cause() {
        return wrongAddress().or(this::lackOfMemory).map(this::addTo);
    }

    /** Adds the evidence to the text of a problem about this node's etcd. */
    public Problem addTo(Problem problem) {
        return addTo(
                problem,
                ofLastEnd(evidence.exitError())
                        .filter(_ -> seen.examination().etcdError().isEmpty()));
    }

    Problem addTo(Problem problem, Optional<String> exitError) {
        List<String> facts = new ArrayList<>();
        evidence.unit().ifPresent(it -> facts.add("The unit etcd is " + it.state() + " (" + it.subState() + ")"));
        evidence.lastEnd().ifPresent(it -> facts.add(describe(it)));
        exitError.ifPresent(it -> facts.add("etcd's last fatal error was \"" + it + "\""));
        repeatedError().ifPresent(facts::add);
        return facts.isEmpty() ? problem : problem.and(String.join(". ", facts));
    }

    /** Drops an error in etcd's log if etcd has since ended in another way. */
    Optional<String> ofLastEnd(Optional<String> error) {
        return error.filter(_ -> evidence.lastEnd().stream().allMatch(End::isOwnExit));
    }

    Optional<String> repeatedError() {
        return evidence.repeatedError().map(it -> "etcd's log repeats \"" + it + "\"");
    }

    /** Returns the step for this node's instance, whose etcd is not healthy. */
    public Fix fixFor(Instance self) {
        NodeFaultAdvice fromOutside = NodeFaultAdvice.of(self, seen);
        if (fromOutside.isCutOff()) {
            String step = "if etcd has just started, or copies a large database, wait. Otherwise read its log";
            return repeatedError().isPresent()
                    ? NodeFaultAdvice.FIX_FOR_QUOTED_ERROR
                    : Fix.of(step, ExternalCommand.LOG_OF_ETCD);
        }
        if (!fromOutside.isStopped() || IpFamilyMismatch.on(self, seen).isPresent()) {
            return NodeFaultAdvice.fixFor(self, seen);
        }
        String start = "no rule keeps etcd from starting on this node. If it was stopped, start it";
        return failsAgainAndAgain()
                ? Fix.of("etcd exits here. Correct the cause that its log shows", ExternalCommand.LOG_OF_ETCD)
                : Fix.of(start, ExternalCommand.START_ETCD.here())
                        .then("if it waits or exits, read the logs", ExternalCommand.BOTH_LOGS);
    }

    /** Returns a problem if this node's member has run before and is down, and no rule can tell whether it still has its data. */
    public Optional<Problem> unseenData() {
        return ofListedMember().or(this::ofFounder);
    }

    /** An etcd that has exited before it became a member leaves no trace here, just like one whose data is in place, or is lost. */
    private Optional<Problem> ofFounder() {
        return seen.group()
                .record()
                .cluster()
                .filter(tag -> tag.forming() && tag.restore().isEmpty() && seen.mayHideData())
                .filter(_ -> seen.peers().values().stream().allMatch(PeerState.NotServing.class::isInstance))
                .filter(_ -> seen.files()
                        .earlier()
                        .founding()
                        .filter(it -> it.untouched() && it.recent())
                        .isEmpty())
                .map(tag -> new Problem(
                        seen.self().id() + " does not run etcd, and may never have formed cluster " + tag.cluster()
                                + ": etcd-aws cannot see its data",
                        Fix.of("start etcd", ExternalCommand.START_ETCD.here())
                                .then(
                                        "if it exits because it has no data, and no node has data that you need, run this before its next start",
                                        EtcdAwsCommand.forceEmptyCluster(tag.cluster()))));
    }

    private Optional<Problem> ofListedMember() {
        return seen.clusters()
                .withQuorum()
                .filter(_ -> seen.dataDirectory().isUnknown() && seen.ownEtcd() instanceof PeerState.NotServing)
                .flatMap(view -> OwnMemberFinder.in(view, seen).filter(Member::started))
                .map(own -> new Problem(
                        seen.self().id() + " does not run etcd, and its data may be lost: etcd-aws cannot see it",
                        Fix.of(
                                        "if etcd's data directory still has the data, start etcd",
                                        ExternalCommand.START_ETCD.here())
                                .then(
                                        "if it is empty, as an instance store is after a stop, remove the member through another one",
                                        ExternalCommand.removeMember(own.id()))
                                .then(
                                        "then start etcd. The node joins as a new member",
                                        ExternalCommand.RESTART_ETCD.here())));
    }

    /** Returns whether etcd has failed, and systemd starts it again. A start by hand would change nothing. */
    private boolean failsAgainAndAgain() {
        return evidence.unit().filter(it -> !it.isStopped()).isPresent()
                && evidence.lastEnd().filter(it -> it.kind() != End.Kind.CLEAN).isPresent();
    }

    private static String describe(End end) {
        String how = switch (end.kind()) {
            case CLEAN -> "without a failure";
            case EXIT_CODE -> "with exit code " + end.status();
            case SIGNAL, KILLED -> "by signal " + end.status();
            case OUT_OF_MEMORY -> "by the kernel's OOM killer";
        };
        return "etcd last ended " + how + (end.times() > 1 ? ", " + end.times() + " times in a row" : "");
    }

    private Optional<Problem> wrongAddress() {
        PeerState here = seen.ownEtcd();
        boolean isRefused = switch (here) {
            case PeerState.NotServing _, PeerState.Rejected _ -> true;
            case PeerState.MemberWithData _, PeerState.Forming _, PeerState.Silent _ -> false;
        };
        boolean isOtherFamily = seen.group()
                .find(seen.self().id())
                .flatMap(self -> IpFamilyMismatch.on(self, seen))
                .isPresent();
        return evidence.listeners()
                .filter(it ->
                        isRefused && !isOtherFamily && !it.serve(it.required().clientUrl()))
                .map(LocalEtcdAdvice::wrongAddress);
    }

    private static Problem wrongAddress(Listeners listeners) {
        String open = listeners.open().stream()
                .map(String::valueOf)
                .sorted()
                .distinct()
                .collect(Collectors.joining(", "));
        String client = listeners.required().clientUrl();
        String peer = listeners.required().peerUrl();
        boolean lacksPeer = !listeners.serve(peer);
        return new Problem(
                "etcd runs on this node, but listens only at " + open + ". It must listen at " + client
                        + (lacksPeer ? " and " + peer : ""),
                Fix.of(
                        "add " + client + " to etcd's listen-client-urls"
                                + (lacksPeer ? ", and " + peer + " to its listen-peer-urls" : "")
                                + ". If only the ports differ, you can set etcd.client-port and etcd.peer-port instead."
                                + " After a change of etcd's options, restart etcd",
                        ExternalCommand.RESTART_ETCD.here()));
    }

    /** A single signal KILL may be an operator's. An etcd that answers again has survived. */
    private Optional<Problem> lackOfMemory() {
        PeerState here = seen.ownEtcd();
        if (NodeFaultAdvice.answers(here)) {
            return Optional.empty();
        }
        if (lastEnded(End.Kind.OUT_OF_MEMORY, here instanceof PeerState.NotServing ? 1 : 2)) {
            return Optional.of(lackOfMemory("the kernel has killed etcd on this node for lack of memory"));
        }
        if (lastEnded(End.Kind.KILLED, 2)) {
            return Optional.of(lackOfMemory("etcd on this node was killed, probably for lack of memory"));
        }
        return seen.examination()
                .trial()
                .filter(TrialStartResult.KILLED::equals)
                .filter(_ -> seen.examination().etcdError().isEmpty())
                .map(
                        _ -> lackOfMemory(
                                "etcd on this node does not start, and a scratch etcd with a copy of its data was killed, probably for lack of memory"));
    }

    private boolean lastEnded(End.Kind kind, int times) {
        return evidence.lastEnd()
                .filter(it -> it.kind() == kind && it.times() >= times)
                .isPresent();
    }

    private Problem lackOfMemory(String finding) {
        OptionalLong limit = evidence.unit().map(Unit::memoryLimitBytes).orElse(OptionalLong.empty()).stream()
                .filter(it -> it < evidence.memoryBytes().orElse(Long.MAX_VALUE))
                .findFirst();
        List<String> sentences = new ArrayList<>(List.of(finding));
        evidence.databaseBytes().ifPresent(it -> sentences.add("Its database has " + size(it)));
        evidence.memoryBytes().ifPresent(it -> sentences.add("This machine has " + size(it) + " of memory"));
        limit.ifPresent(it -> sentences.add("etcd's unit may use " + size(it)));
        Fix fix = Fix.of((limit.isPresent() ? "raise the memory limit of etcd's unit" : "give this node more memory")
                + "; see " + ManualPage.REQUIREMENTS.section("Memory"));
        return new Problem(
                String.join(". ", sentences),
                evidence.unit().filter(Unit::isStopped).isPresent()
                        ? fix.then("then start etcd", ExternalCommand.START_ETCD.here())
                        : fix);
    }
}
