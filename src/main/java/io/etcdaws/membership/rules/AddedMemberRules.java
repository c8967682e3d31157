package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Decision.WritePeersFile;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.initial.InitialClusterBuilder;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Forming;
import io.etcdaws.model.PeerState.HoldsData;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Rejected;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Starts etcd for the first time on a node that the cluster has added (rule {@code start-as-added-member} in docs/reference/rules.md).
 *
 * <p>Limit: the first start fails if etcd asks a peer with an outdated member list. The member joins at a later start.
 */
record AddedMemberRules(Member own, ClusterView view, Observation observation) {
    Decision start() {
        return waitIfDataMayBeForeign().orElseGet(this::writeFileToJoin);
    }

    /** Waits if the data may belong to another member: etcd would continue as that one and ignore the peers file. */
    private Optional<Decision> waitIfDataMayBeForeign() {
        PeerState here = observation.peers().getOrDefault(observation.self().address(), new NotServing());
        List<String> evidence = List.of("listed as " + own.details(), here.describe());
        if (ClusterFinder.waitsFor(here).filter(id -> !id.equals(view.id())).isPresent()) {
            String why = "the cluster lists this node, but the etcd that runs here belongs to another cluster";
            return Optional.of(Wait.untilSafe(
                    "etcd on this node to stop",
                    "stop etcd on this node, rename the directory member in its data directory, and start it again",
                    Rule.START_AS_ADDED_MEMBER.because(why, evidence)));
        }
        boolean fileAndData =
                observation.isSettled() && observation.dataDirectory().holdsData();
        if (fileAndData && here instanceof NotServing) {
            String why = "the peers file is in place, but etcd does not run; its data may belong to a removed"
                    + " member or another cluster";
            return Optional.of(Wait.untilSafe(
                    "etcd to start on this node",
                    "start etcd. If it keeps failing, rename the directory member in its data directory and start it again",
                    Rule.START_AS_ADDED_MEMBER.because(why, evidence)));
        }
        return Optional.empty();
    }

    private Decision writeFileToJoin() {
        if (!hasVersion()) {
            String why = "etcd can only join a cluster that reports its version";
            return Wait.untilSafe(
                    "cluster " + view.id() + " to report its version",
                    "start the other members that have its data. If you restore a snapshot, do so on one node only;"
                            + " the others then join",
                    Rule.START_AS_ADDED_MEMBER.because(why, "listed as " + own.details()));
        }
        return waitForOtherCluster()
                .or(this::waitForOutdatedMember)
                .orElseGet(() -> new WritePeersFile(
                        InitialClusterBuilder.toJoin(view, observation),
                        Rule.START_AS_ADDED_MEMBER.because(
                                "the cluster has added this node, and its etcd has not started yet",
                                "listed as " + own.details())));
    }

    private boolean hasVersion() {
        return view.members().stream()
                // etcd asks the other members at their peer URLs.
                .filter(member -> !view.moved().contains(member.id()))
                .map(view::stateOf)
                .anyMatch(PeerState::reportsClusterVersion);
    }

    /**
     * Waits if the first peer that answers belongs to another cluster. An etcd without data takes its ids from that peer, in the order of the URLs.
     * Later peers do not matter, and waiting for them could withhold a vote that the quorum needs.
     */
    private Optional<Decision> waitForOtherCluster() {
        if (!observation.dataDirectory().isEmpty()) {
            return Optional.empty();
        }
        return view.members().stream()
                .filter(member -> !member.equals(own))
                .flatMap(member -> member.peerUrls().stream())
                .sorted(Comparator.comparing(PeerUrl::toString))
                .map(PeerUrl::host)
                .filter(this::mayAnswer)
                .findFirst()
                .filter(host -> ClusterFinder.clusterOf(stateAt(host))
                        .filter(id -> !id.equals(view.id()))
                        .isPresent())
                .map(host -> Wait.untilSafe(
                        "etcd at " + host + " to stop",
                        "stop etcd at " + host + " if you do not need its cluster",
                        Rule.START_AS_ADDED_MEMBER.because(
                                "etcd would ask " + host
                                        + " for the members, but the etcd there belongs to another cluster",
                                "listed as " + own.details(),
                                host + " " + stateAt(host).describe())));
    }

    private boolean mayAnswer(HostAddress host) {
        return switch (stateAt(host)) {
            case NotServing _ -> false;
            case Silent silent -> silent.runsUnreadably() || silent.equals(Silent.NOT_ASKED);
            case Serving _, Forming _, HoldsData _, Rejected _ -> true;
        };
    }

    private PeerState stateAt(HostAddress host) {
        return observation.peers().getOrDefault(host, Silent.NOT_ASKED);
    }

    private Optional<Decision> waitForOutdatedMember() {
        return view.members().stream()
                .filter(member -> view.stateOf(member).reportedMembers().stream()
                        .anyMatch(other -> !other.id().equals(own.id()) && OwnMemberFinder.isHere(other, observation)))
                .findFirst()
                .map(member -> Wait.forOthers(
                        member + " to learn about this node",
                        Rule.START_AS_ADDED_MEMBER.because(
                                member + " still lists another member at this node's address, so etcd would start"
                                        + " with the wrong id and stop",
                                "listed as " + own.details(),
                                ObservationText.member(member, view))));
    }
}
