package io.etcdaws.membership.rules.initial;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.InitialCluster.Entry;
import io.etcdaws.model.etcd.InitialCluster.State;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Builds the content of the peers file from the group or from a member list. */
public final class InitialClusterBuilder {
    private static final Pattern WRITABLE = Pattern.compile("[A-Za-z0-9._~:/@%+-]+");

    private InitialClusterBuilder() {}

    /** Returns a new cluster with these founders. */
    public static InitialCluster toForm(
            List<Entry> entries, Observation observation, DecisionPolicy policy, Optional<String> predecessor) {
        List<String> names = entries.stream().map(Entry::name).toList();
        String token = BootstrapIdCalculator.token(policy.bootstrap().clusterToken(), names, predecessor);
        return new InitialCluster(State.NEW, observation.self().id().value(), entries, token, false);
    }

    public static ClusterId idOf(InitialCluster cluster) {
        List<List<PeerUrl>> urls = cluster.entries().stream()
                .map(entry -> List.of(PeerUrl.parse(entry.peerUrl())))
                .toList();
        return BootstrapIdCalculator.of(urls, cluster.token());
    }

    /** Returns the peers file for a node with data. etcd ignores the list, and cannot form a second cluster with it if the data is lost. */
    public static InitialCluster toRestart(Observation observation, DecisionPolicy policy) {
        LocalNode self = observation.self();
        Optional<ClusterView> view = observation.clusters().view();
        Optional<Member> own = view.flatMap(it -> OwnMemberFinder.in(it, observation));
        if (own.isPresent()) {
            return hasOwnHost(own.get(), observation)
                    ? toJoin(view.orElseThrow(), observation)
                    : existing(self, ofGroup(observation, policy));
        }
        Optional<Instance> instance =
                observation.group().find(self.id()).filter(it -> it.address().isPresent());
        PeerUrl url = peerUrlInOtherFamily(self, observation.dataDirectory())
                .filter(kept -> instance.stream().allMatch(it -> it.isAt(kept.host())))
                .orElse(policy.peerUrl(self.address()));
        return existing(self, ofGroup(url, observation, policy));
    }

    /**
     * Returns this member's peer URL if it is in the other IP family. A member keeps its family, because the others only know that URL. Only EC2 can
     * say that the instance has lost the address: a machine that boots may not have it yet.
     */
    private static Optional<PeerUrl> peerUrlInOtherFamily(LocalNode self, DataDirectory data) {
        return data.peerUrls().stream().anyMatch(url -> url.host().equals(self.address()))
                ? Optional.empty()
                : data.peerUrls().stream()
                        .filter(url -> url.host().isInOtherFamilyThan(self.address())
                                && !url.host().isLocal())
                        .findFirst();
    }

    /** Returns whether the others reach this node's member under a DNS name or a second address. */
    private static boolean hasOwnHost(Member own, Observation observation) {
        return !own.isAt(observation.self().address())
                && !OwnMemberFinder.isElsewhere(own, observation)
                && !isListedAsLocal(own, observation);
    }

    /** Returns the peers file for a node with data that knows no other node. The file lists only this node. */
    public static InitialCluster toRestart(LocalNode self, DataDirectory data, DecisionPolicy policy) {
        PeerUrl url = peerUrlInOtherFamily(self, data).orElse(policy.peerUrl(self.address()));
        return existing(self, List.of(entry(self.id(), url)));
    }

    /**
     * Returns the peers file for a node with data, with the members of an earlier file. The state is {@code existing}, even if
     * that file said {@code new}.
     */
    public static InitialCluster toRestart(InitialCluster stored) {
        return new InitialCluster(State.EXISTING, stored.name(), stored.entries(), "", false);
    }

    private static InitialCluster existing(LocalNode self, List<Entry> entries) {
        return new InitialCluster(State.EXISTING, self.id().value(), entries, "", false);
    }

    /** Returns the expected instances with an address, and this node. */
    public static List<Entry> ofGroup(Observation observation, DecisionPolicy policy) {
        return ofGroup(policy.peerUrl(observation.self().address()), observation, policy);
    }

    private static List<Entry> ofGroup(PeerUrl own, Observation observation, DecisionPolicy policy) {
        LocalNode self = observation.self();
        List<Entry> entries = new ArrayList<>(List.of(entry(self.id(), own)));
        observation
                .otherInstances()
                .filter(Instance::expected)
                .forEach(other -> other.address()
                        .filter(address -> !address.equals(self.address()))
                        .ifPresent(address -> entries.add(entry(other.id(), policy.peerUrl(address)))));
        return entries;
    }

    private static Entry entry(InstanceId name, PeerUrl url) {
        return new Entry(name.value(), url.text());
    }

    /** Returns the peers file for joining a cluster. It has exactly the listed members, as etcd requires. */
    public static InitialCluster toJoin(ClusterView view, Observation observation) {
        return existing(
                observation.self(), entries(view.members(), OwnMemberFinder.in(view, observation), observation));
    }

    /**
     * Returns the peers file with the cluster's list and original token. An etcd without data cannot form another cluster with it. A local peer URL
     * of this node is never written, because etcd could then listen only there.
     */
    public static InitialCluster toFormAgain(ClusterView view, Observation observation, DecisionPolicy policy) {
        Optional<Member> own = OwnMemberFinder.in(view, observation);
        if (own.filter(it -> isListedAsLocal(it, observation)).isPresent()) {
            return toRestart(observation, policy);
        }
        String token = tokenOf(view.id(), view.members(), observation, policy)
                .orElse(policy.bootstrap().clusterToken());
        InitialCluster file = adopted(view.members(), own, token, observation);
        return OperatorClusterTokenRules.mayBe(token, policy) ? file.withoutToken() : file;
    }

    private static boolean isListedAsLocal(Member own, Observation observation) {
        return !OwnMemberFinder.isHere(own, observation)
                && own.peerUrls().stream().allMatch(url -> url.host().isLocal());
    }

    /** Returns the peers file for a cluster that other nodes are forming, and that lists this node. */
    public static InitialCluster toFormWith(List<Member> members, String token, Observation observation) {
        Optional<Member> own = members.stream()
                .filter(member -> OwnMemberFinder.isAwaited(member, observation))
                .findFirst();
        return adopted(members, own, token, observation);
    }

    private static InitialCluster adopted(
            List<Member> members, Optional<Member> own, String token, Observation observation) {
        return new InitialCluster(
                State.NEW, observation.self().id().value(), entries(members, own, observation), token, false);
    }

    /** Returns the computed or configured token that gives this cluster id, or empty if another token was used. */
    public static Optional<String> tokenOf(
            ClusterId id, List<Member> members, Observation observation, DecisionPolicy policy) {
        List<List<PeerUrl>> urls = members.stream().map(Member::peerUrls).toList();
        List<String> names = members.stream().map(Member::name).toList();
        Optional<String> predecessor = observation.tag().flatMap(ClusterTag::predecessor);
        // --force-empty-cluster without a value leaves the predecessor in the tag.
        Optional<String> tagged = observation.tag().map(ClusterTag::cluster);
        return Stream.of(
                        BootstrapIdCalculator.token(policy.bootstrap().clusterToken(), names, predecessor),
                        BootstrapIdCalculator.token(policy.bootstrap().clusterToken(), names, tagged),
                        policy.bootstrap().clusterToken())
                .filter(token -> BootstrapIdCalculator.of(urls, token).equals(id))
                .findFirst();
    }

    /** Returns the peers file of a proxy, which lists the started members. */
    public static InitialCluster forProxy(ClusterView view, Observation observation) {
        List<Member> started = view.members().stream().filter(Member::started).toList();
        List<Entry> entries = entries(started, Optional.empty(), observation);
        return new InitialCluster(State.EXISTING, observation.self().id().value(), entries, "", true);
    }

    private static List<Entry> entries(List<Member> members, Optional<Member> own, Observation observation) {
        String ownName = observation.self().id().value();
        Set<String> taken = new HashSet<>();
        Map<MemberId, String> names = new HashMap<>();
        own.ifPresent(self -> names.put(self.id(), ownName));
        taken.add(ownName);
        // Existing names go first, so that no new member takes one.
        for (Member member : members) {
            if (writable(member.name())
                    && unique(member, members)
                    && !names.containsKey(member.id())
                    && taken.add(member.name())) {
                names.put(member.id(), member.name());
            }
        }
        List<Entry> entries = new ArrayList<>();
        for (Member member : members) {
            String name = names.computeIfAbsent(member.id(), _ -> substitute(member, taken, observation));
            member.peerUrls().forEach(url -> entries.add(new Entry(name, url.text())));
        }
        return entries;
    }

    private static boolean unique(Member member, List<Member> members) {
        return members.stream().map(Member::name).filter(member.name()::equals).count() == 1;
    }

    /** Returns whether every format of the peers file can contain the name. */
    private static boolean writable(String name) {
        return WRITABLE.matcher(name).matches();
    }

    /** Returns a substitute for a member's name. The name must be unique, because etcd merges entries with the same name. */
    private static String substitute(Member member, Set<String> taken, Observation observation) {
        return instanceOf(member, observation)
                .map(InstanceId::value)
                .filter(taken::add)
                .orElse(member.id().toString());
    }

    private static Optional<InstanceId> instanceOf(Member member, Observation observation) {
        return member.peerUrls().stream()
                .flatMap(url -> observation.group().findAt(url.host()).stream())
                .map(Instance::id)
                .findFirst()
                .or(() -> observation.sightingOf(member).flatMap(InstanceSighting::instance));
    }
}
