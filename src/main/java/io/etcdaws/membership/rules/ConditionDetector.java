package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.advice.EtcdExitAdvice;
import io.etcdaws.membership.rules.advice.MissingQuorumAdvice;
import io.etcdaws.membership.rules.advice.NodeFaultAdvice;
import io.etcdaws.membership.rules.advice.UnfinishedRestore;
import io.etcdaws.membership.rules.change.DeadMemberRemovalRules;
import io.etcdaws.membership.rules.change.LearnerRules;
import io.etcdaws.membership.rules.change.UnusablePeerUrl;
import io.etcdaws.membership.rules.data.UnknownTagFormatRules;
import io.etcdaws.membership.rules.settings.HarmfulStartRules;
import io.etcdaws.membership.rules.settings.SmallerQuota;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.DuplicateEtcdIds;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.check.Finding.Rank;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.tag.OperatorPause;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Finds what needs an operator's attention. The same situation always gives the same texts, so that logs do not repeat them. */
public final class ConditionDetector {
    /** The directory of the certificates that etcd-aws renews itself. */
    public static final String OWN_CERTIFICATES = "/etc/etcd-aws/pki";

    public static final String OWN_AUTHORITY = OWN_CERTIFICATES + "/ca.pem";
    public static final Fix ROTATE_AUTHORITY = Fix.of("follow " + ManualPage.TLS.section("Rotate certificates"));

    private static final Duration TIME_TO_RENEW = Duration.ofDays(21);

    private final Observation observation;
    private final ScalingGroup group;
    private final List<Finding> conditions = new ArrayList<>();

    private ConditionDetector(Observation observation) {
        this.observation = observation;
        this.group = observation.group();
    }

    /** Returns all conditions, sorted by kind and message. A proxy only reports several clusters; its members report the rest. */
    public static List<Finding> of(Observation observation, DecisionPolicy policy) {
        ConditionDetector conditions = new ConditionDetector(observation);
        conditions.checkSeveralClusters();
        if (policy.role() == Role.MEMBER) {
            conditions.checkAsMember(policy);
            SecondClusterRules.condition(observation, policy).ifPresent(conditions.conditions::add);
            RebuildMemberRules.condition(observation, policy).ifPresent(conditions.conditions::add);
            conditions.conditions.addAll(new HarmfulStartRules(observation, policy).conditions());
        }
        return conditions.conditions.stream()
                .sorted(Comparator.comparing(Finding::kind).thenComparing(Finding::message))
                .toList();
    }

    /** Returns the conditions that the members report about the whole cluster, for a machine that is not a member. */
    public static List<Finding> fromOutside(Observation observation, DecisionPolicy policy) {
        ConditionDetector conditions = new ConditionDetector(observation);
        conditions.checkSeveralClusters();
        conditions.checkAsMember(policy);
        return conditions.conditions;
    }

    /** Returns a condition if the earliest expiry in a certificate file is within three weeks. Nodes renew their own certificates months before. */
    public static Optional<Finding> ofCertificates(String file, Instant expiry, Instant now) {
        boolean hasExpired = expiry.isBefore(now);
        String when = hasExpired
                ? " expired on " + expiry + "; connections that need it fail"
                : " expires on " + expiry + "; then nodes and clients cannot connect";
        Problem problem = new Problem("a certificate in " + file + when, fixOfCertificate(file, hasExpired));
        Rank rank = hasExpired ? Rank.CAUSE : Rank.FAULT;
        return Optional.of(new Finding(
                        Kind.CERTIFICATE_EXPIRES, Optional.empty(), problem, Kind.CERTIFICATE_EXPIRES.check(), rank))
                .filter(_ -> expiry.isBefore(now.plus(TIME_TO_RENEW)));
    }

    private static Fix fixOfCertificate(String file, boolean hasExpired) {
        if (file.equals(OWN_AUTHORITY)) {
            return hasExpired
                    ? Fix.of("follow " + ManualPage.TLS.section("The authority has expired"))
                    : ROTATE_AUTHORITY;
        }
        return file.startsWith(OWN_CERTIFICATES + "/")
                ? Fix.of("renew it, as root on this node", EtcdAwsCommand.RENEW_CERTIFICATES)
                : Fix.of("replace that file, which etcd-aws does not renew");
    }

    private void checkAsMember(DecisionPolicy policy) {
        observation.pause().ifPresent(pause -> add(Kind.PAUSED, pause.describe(), OperatorPause.TO_END));
        checkFewZones();
        checkVoidBootstrap();
        checkTagRefused();
        checkTagReadable();
        checkEtcdHangs();
        EtcdExitAdvice.in(observation).ifPresent(exit -> conditions.add(new Finding(Kind.ETCD_EXITS, exit)));
        if (observation.peers(Serving.class).anyMatch(peer -> peer.database().corrupt())) {
            // All members then count as not healthy.
            reportCorruption();
            return;
        }
        FoundClusters found = observation.clusters();
        found.withQuorum().ifPresent(view -> {
            view.members().forEach(member -> checkForeignMember(member, view));
            UnusablePeerUrl.in(view, observation)
                    .forEach(it -> conditions.add(
                            it.condition(policy).about(it.instance().id())));
            conditions.addAll(LearnerRules.findUnreached(view, observation));
            checkVersionSkew(view);
            checkNoSpace(view);
            checkEvenVoters(view);
            checkZoneHoldsQuorum(view);
            checkTag(view);
        });
        found.withoutQuorum().ifPresent(view -> conditions.add(new MissingQuorumAdvice(view, observation).condition()));
        found.withoutQuorum().ifPresent(this::checkMovedVoters);
    }

    private void checkEtcdHangs() {
        if (observation.ownEtcdHangs()) {
            add(
                    Kind.ETCD_HANGS,
                    "etcd on this node is running but does not answer",
                    Fix.of("if it does not recover within a minute, restart it", ExternalCommand.RESTART_ETCD.here()));
        } else if (observation.isOwnEtcdSilent()) {
            add(
                    Kind.ETCD_HANGS,
                    "the probe of etcd's ports on this node got no answer, so it is unknown whether etcd runs",
                    NodeFaultAdvice.FIX_FOR_OWN_SILENCE);
        }
    }

    private void reportCorruption() {
        String byItself = "periodic mode rebuilds that member and ends the alarm. If it stays for five minutes, see "
                + ManualPage.RUNBOOKS.section("The data of a member differs");
        add(
                Kind.CORRUPT,
                "etcd refuses writes, because it has found that the data of a member differs from that of the others",
                observation.pause().isPresent()
                        ? Fix.of("end the pause", EtcdAwsCommand.RESUME).then(byItself)
                        : Fix.of("nothing at first; " + byItself));
    }

    private static String ids(Set<ClusterId> clusters) {
        return clusters.stream().map(ClusterId::toString).sorted().collect(Collectors.joining(", "));
    }

    /** Names the instances of each cluster. The cluster of the group's tag comes last, before it those with a leader, and then the larger ones. */
    private String withInstances(Set<ClusterId> clusters) {
        return clusters.stream()
                .sorted(Comparator.comparing((ClusterId id) ->
                                group.clusterTag().filter(tag -> tag.names(id)).isPresent())
                        .thenComparing(this::hasLeader)
                        .thenComparing(id -> instancesOf(id).size())
                        .thenComparing(ClusterId::toString))
                .map(id -> id + " on " + (instancesOf(id).isEmpty() ? "this node" : String.join(", ", instancesOf(id))))
                .collect(Collectors.joining("; "));
    }

    private boolean hasLeader(ClusterId cluster) {
        return observation
                .peers(PeerState.Serving.class)
                .anyMatch(
                        peer -> peer.cluster().equals(cluster) && peer.leader().isPresent());
    }

    private List<String> instancesOf(ClusterId cluster) {
        return group.instances().stream()
                .filter(instance -> observation.peers().entrySet().stream()
                        .anyMatch(peer -> instance.isAt(peer.getKey())
                                && peer.getValue().reportedCluster().equals(Optional.of(cluster))))
                .map(instance -> instance.id().value())
                .toList();
    }

    private void checkSeveralClusters() {
        DuplicateEtcdIds.in(observation)
                .forEach(duplicates -> conditions.add(new Finding(Kind.SEVERAL_CLUSTERS, duplicates.problem())));
        Set<ClusterId> clusters = group.clusters(observation.peers(), observation.self());
        if (clusters.size() > 1) {
            add(
                    Kind.SEVERAL_CLUSTERS,
                    "group " + group.name() + " has members of more than one cluster: " + withInstances(clusters),
                    Fix.of(FoundClusters.FIX_FOR_SEVERAL));
        }
    }

    /**
     * Reports an etcd that waits for a first quorum that can no longer come: the others formed another cluster, or too
     * few are left.
     */
    private void checkVoidBootstrap() {
        if (!(observation.ownEtcd() instanceof PeerState.Forming own)) {
            return;
        }
        Set<ClusterId> others = new HashSet<>(ClusterFinder.clustersOfTheGroup(observation));
        observation.peers(PeerState.Forming.class).forEach(peer -> others.add(peer.cluster()));
        others.remove(own.cluster());
        if (others.isEmpty() && FormClusterRules.canForm(own.members(), observation)) {
            return;
        }
        add(
                Kind.VOID_BOOTSTRAP,
                "etcd on this node waits for cluster " + own.cluster() + ", which can no longer form: "
                        + (others.isEmpty()
                                ? "too few of its initial members are still in the group"
                                : "the other nodes are in cluster " + ids(others)),
                Fix.of(FormClusterRules.WAY_OUT_OF_FORMING));
    }

    private void checkMovedVoters(ClusterView view) {
        List<String> moved = view.voters().stream()
                .flatMap(voter -> movedTo(voter).stream().map(address -> voter + " is now at " + address))
                .toList();
        if (!moved.isEmpty()) {
            add(
                    Kind.MOVED_WITHOUT_QUORUM,
                    "cluster " + view.id()
                            + " has no quorum, because members have new addresses: "
                            + String.join("; ", moved),
                    Fix.of(
                                    "give the instances their old private addresses. If you cannot, restore the cluster on one node",
                                    EtcdAwsCommand.RESTORE_LATEST)
                            .at(Fix.Machine.ONE));
        }
    }

    private Optional<HostAddress> movedTo(Member voter) {
        return InstanceId.fromName(voter.name())
                .flatMap(group::find)
                .filter(instance -> voter.peerUrls().stream().noneMatch(url -> instance.isAt(url.host())))
                .flatMap(Instance::address);
    }

    private void checkForeignMember(Member member, ClusterView view) {
        Optional<InstanceSighting> sighting = observation.sightingOf(member);
        if (sighting.filter(known -> DeadMemberRemovalRules.isForeign(member, known))
                .isPresent()) {
            conditions.add(new Finding(
                            Kind.FOREIGN_MEMBER,
                            member + " belongs to no instance",
                            Fix.of(
                                    "if it should not be in the cluster, remove it",
                                    ExternalCommand.removeMember(member.id())))
                    .about(member));
            return;
        }
        Optional<InstanceId> instance =
                InstanceId.fromName(member.name()).or(() -> sighting.flatMap(InstanceSighting::instance));
        boolean outside = instance.isPresent()
                && observation.instanceOf(member).isEmpty()
                && view.stateOf(member) instanceof Serving;
        if (outside) {
            conditions.add(new Finding(
                            Kind.OUTSIDE_GROUP,
                            member + " serves, but its instance " + instance.get() + " is not in group " + group.name(),
                            Fix.of(
                                            "nothing, if it is in the warm pool. Otherwise attach it",
                                            ExternalCommand.attachInstances(group.name(), List.of(instance.get())))
                                    .then(
                                            "if it should leave the cluster, remove it instead",
                                            ExternalCommand.removeMember(member.id())))
                    .about(member));
        }
    }

    /** Reports a full database. Only an operator knows which data may be deleted. */
    private void checkNoSpace(ClusterView view) {
        if (!view.noSpace()) {
            return;
        }
        Optional<SmallerQuota> smaller = SmallerQuota.in(view).filter(SmallerQuota::explainsShortage);
        if (smaller.isPresent()) {
            conditions.add(new Finding(Kind.NO_SPACE, smaller.get().problem().after("etcd refuses writes, because ")));
        } else {
            add(
                    Kind.NO_SPACE,
                    "etcd refuses writes, because its database has reached its quota",
                    Fix.of("see what fills it", EtcdAwsCommand.USAGE)
                            .then(
                                    "delete keys that are no longer needed, and then the history of all keys",
                                    ExternalCommand.COMPACT)
                            .then(
                                    observation.pause().isPresent()
                                            ? "then defragment the databases, which periodic mode does not do during a pause"
                                            : "periodic mode then defragments the databases, and etcd accepts writes again. If it does not, run",
                                    EtcdAwsCommand.DEFRAG)
                            .then("if all keys are needed, raise etcd's --quota-backend-bytes on all members"));
        }
    }

    /** Reports etcd versions that are too far apart. etcd supports two consecutive minor versions in one cluster. */
    private void checkVersionSkew(ClusterView view) {
        TreeMap<EtcdVersion, String> versions =
                new TreeMap<>(Comparator.comparing(EtcdVersion::major).thenComparing(EtcdVersion::minor));
        for (Member member : view.members()) {
            if (view.stateOf(member) instanceof Serving serving) {
                EtcdVersion version = EtcdVersion.parse(serving.versions().server());
                versions.merge(version, member.toString(), (some, more) -> some + ", " + more);
            }
        }
        if (versions.size() > 1 && !versions.firstKey().isNextTo(versions.lastKey())) {
            add(
                    Kind.VERSION_SKEW,
                    "the members run etcd versions that are not supported in one cluster: "
                            + versions.entrySet().stream()
                                    .map(one -> one.getKey() + " (" + one.getValue() + ")")
                                    .collect(Collectors.joining(", ")),
                    Fix.of("upgrade all members to the same version, one minor version at a time:"
                            + " https://etcd.io/docs/latest/upgrades/upgrading-etcd/"));
        }
    }

    private void checkFewZones() {
        List<Instance> expected = group.expected();
        Set<String> zones = expected.stream().map(Instance::zone).collect(Collectors.toCollection(TreeSet::new));
        if (expected.size() > 1 && zones.size() < 2) {
            add(
                    Kind.FEW_ZONES,
                    "all instances of group " + group.name() + " are in one availability zone, "
                            + String.join("", zones),
                    toUseThreeZones());
        }
    }

    /**
     * Reports a zone whose loss would cost the quorum. It reports nothing while an instance is replaced, or for one zone or two voters,
     * which other conditions cover.
     */
    private void checkZoneHoldsQuorum(ClusterView view) {
        int voters = view.voters().size();
        Map<String, Long> zones = group.expected().stream()
                .collect(Collectors.groupingBy(Instance::zone, TreeMap::new, Collectors.counting()));
        if (voters < 3 || zones.size() < 2 || !matchesGroup(view)) {
            return;
        }
        zones.forEach((zone, there) -> {
            if (voters - there < ClusterView.quorumOf(voters)) {
                add(
                        Kind.ZONE_HOLDS_QUORUM,
                        "the loss of availability zone " + zone + " would cost the quorum: it has " + there + " of the "
                                + voters + " voters",
                        toUseThreeZones().after("use an odd number of instances, and "));
            }
        });
    }

    private Fix toUseThreeZones() {
        return Fix.of(
                "give the group subnets in three availability zones. Replace each SUBNET with an id",
                ExternalCommand.setSubnets(group.name()));
    }

    private void checkEvenVoters(ClusterView view) {
        int voters = view.voters().size();
        if (voters % 2 == 0 && matchesGroup(view)) {
            add(
                    Kind.EVEN_VOTERS,
                    voters + " voters tolerate no more failures than " + (voters - 1),
                    Fix.of("add an instance", ExternalCommand.setCapacity(group.name(), group.capacityForOneMore())));
        }
    }

    /** Returns whether the group is complete and each instance has exactly one voter. */
    private boolean matchesGroup(ClusterView view) {
        int size = group.desiredInstances();
        Set<Instance> held = view.voters().stream()
                .flatMap(it -> observation.instanceOf(it).stream())
                .collect(Collectors.toSet());
        return view.members().size() == size && held.size() == size && held.equals(Set.copyOf(group.expected()));
    }

    private void checkTag(ClusterView view) {
        group.clusterTag()
                .filter(tag -> tag.isReadable() && !tag.names(view.id()))
                .ifPresent(tag -> {
                    String finding = ObservationText.tagDiffers(tag, view.id());
                    Problem problem = UnfinishedRestore.in(observation)
                            .map(it -> it.problem().after(finding + ", and "))
                            .orElse(new Problem(finding, Fix.of(ObservationText.toChangeTag(tag, view.id()))));
                    conditions.add(new Finding(Kind.TAG_DIFFERS, problem));
                });
    }

    private void checkTagReadable() {
        UnknownTagFormatRules.ofTag(group.clusterTag())
                .ifPresent(refusal -> add(Kind.TAG_DIFFERS, refusal.reason().why(), refusal.fix()));
    }

    private void checkTagRefused() {
        boolean tagged = group.clusterTag().filter(tag -> !tag.forming()).isPresent();
        var refusal = observation.process().actions().tagRefusal();
        if (refusal.isPresent() && (!tagged || observation.tagRefusal().isPresent())) {
            add(
                    Kind.TAG_REFUSED,
                    "AWS refuses to tag group " + group.name() + " with its cluster: "
                            + refusal.get().why(),
                    Fix.of("correct this, or set the group's tag (group.cluster-tag) yourself"));
        }
    }

    private void add(Kind kind, String message, Fix fix) {
        conditions.add(new Finding(kind, message, fix));
    }
}
