package io.etcdaws.membership.rules.advice;

import io.etcdaws.membership.rules.settings.HarmfulSetting;
import io.etcdaws.membership.rules.settings.PeerProxyRules;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.TrialStartResult;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.EtcdExitErrorParser;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Explains why etcd on this node exits, unless its data is known to be bad. */
public final class EtcdExitAdvice {
    /** The error of a new member that has asked all other members without an answer. */
    private static final String NO_PEER_ANSWERS = "cannot fetch cluster info from peer urls";

    private EtcdExitAdvice() {}

    public static Optional<Problem> in(Observation seen) {
        DataDirectory data = seen.dataDirectory();
        LocalEtcdAdvice local = new LocalEtcdAdvice(seen);
        Optional<String> error = local.ofLastEnd(data.examination().etcdError());
        Optional<String> doubt = data.examination()
                .trial()
                .filter(trial -> trial.outcome() == TrialStartResult.Outcome.UNKNOWN)
                .map(TrialStartResult::detail);
        if ((error.isEmpty() && doubt.isEmpty()) || isExplainedElsewhere(seen)) {
            return Optional.empty();
        }
        Optional<Problem> cause = local.cause();
        if (cause.isPresent()) {
            return cause;
        }
        Optional<String> shadowed = error.flatMap(EtcdExitErrorParser::shadowedVariable);
        if (shadowed.isPresent()) {
            return shadowed.map(EtcdExitAdvice::givenTwice);
        }
        List<PeerUrl> others = peerUrlsOfOthers(seen);
        if (error.orElse("").contains(NO_PEER_ANSWERS) && !others.isEmpty()) {
            return Optional.of(unreachable(others, seen));
        }
        Problem exits = new Problem(
                "etcd on this node exits"
                        + error.map(it -> " with the error \"" + it + "\"").orElse(""),
                Fix.of("correct the cause that etcd's log shows", ExternalCommand.LOG_OF_ETCD));
        Problem problem = data.isEmpty() ? exits : withFindingAboutData(exits, data, doubt);
        // etcd may exit with a vague error, and log the reason just before.
        return Optional.of(error.isPresent() ? local.addTo(problem, Optional.empty()) : local.addTo(problem));
    }

    private static Problem withFindingAboutData(Problem exits, DataDirectory data, Optional<String> doubt) {
        String finding = data.holdsData() && data.identity().isEmpty()
                ? "Its write-ahead log names no member"
                : doubt.map(why -> "No damage could be proven (" + why + ")").orElse("No damage was found");
        return exits.and(finding + ", so its data is not touched")
                .then(Fix.of("if it is the data, see " + ManualPage.RUNBOOKS.section("A member has bad data")));
    }

    private static Problem givenTwice(String variable) {
        String flag = "--"
                + variable.substring("ETCD_".length()).toLowerCase(Locale.ROOT).replace('_', '-');
        return new Problem(
                "etcd on this node exits, because it gets both the flag " + flag + " and the variable " + variable,
                Fix.of(
                        "remove " + flag + " from etcd's unit, reload the unit, and restart etcd",
                        ExternalCommand.RESTART_ETCD.here()));
    }

    private static boolean isExplainedElsewhere(Observation seen) {
        DataDirectory data = seen.dataDirectory();
        // A removed member exits, too, and its node then joins again.
        boolean removed = seen.clusters()
                .withQuorum()
                .flatMap(view ->
                        data.identity().filter(own -> view.find(own.member()).isEmpty()))
                .isPresent();
        boolean damaged = data.flaw()
                .filter(flaw -> flaw.kind() != StoppedEtcdExamination.Flaw.Kind.SHORT_LOG)
                .isPresent();
        return removed || damaged || seen.ownEtcd() instanceof PeerState.Serving;
    }

    /** Returns the peer URLs of the other started members. The list is empty without quorum, because then none of them has to answer. */
    private static List<PeerUrl> peerUrlsOfOthers(Observation seen) {
        return seen.clusters().withQuorum().stream()
                .flatMap(view -> view.members().stream())
                .filter(member -> member.started() && !OwnMemberFinder.isHere(member, seen))
                .flatMap(member -> member.peerUrls().stream())
                .toList();
    }

    private static Problem unreachable(List<PeerUrl> urls, Observation seen) {
        String names = urls.stream().map(PeerUrl::toString).sorted().collect(Collectors.joining(", "));
        String text = "etcd on this node exits, because it cannot reach any other member";
        Optional<HarmfulSetting> proxy =
                new PeerProxyRules(seen.files().nextStart().options().proxyVariables()).find(urls);
        if (proxy.isPresent()) {
            return proxy.get().problem().after(text + ": ");
        }
        Optional<String> error = new LocalEtcdAdvice(seen).repeatedError();
        return error.map(new Problem(text + ": " + names, NodeFaultAdvice.FIX_FOR_QUOTED_ERROR)::and)
                .orElse(new Problem(text + ": " + names, Fix.of("see why in etcd's log", ExternalCommand.LOG_OF_ETCD)));
    }
}
