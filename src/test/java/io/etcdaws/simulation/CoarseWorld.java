package io.etcdaws.simulation;

import io.etcdaws.membership.rules.BootstrapIds;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.MembershipChange.Add;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.simulation.etcd.ClusterState;
import io.etcdaws.simulation.program.Launcher.PeersFileText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A coarse model of a group at one moment: disks, running etcds, member lists and pending decisions. etcd is always in
 * a steady state: a cluster with quorum serves, and its members share one list.
 *
 * @param nodes the current instances, the terminated ones, and spares to replace them
 * @param clusters the clusters that have a member somewhere, by id
 * @param formed the clusters that have ever had quorum
 * @param tag the tag on the group
 * @param faults how many more faults may occur
 */
record CoarseWorld(
        List<CoarseNode> nodes,
        Map<ClusterId, ClusterState> clusters,
        Set<ClusterId> formed,
        Optional<ClusterId> tag,
        int faults) {
    private static final List<HostAddress> ADDRESSES = IntStream.range(0, 10)
            .mapToObj(number -> HostAddress.parse("10.0.0." + number))
            .toList();

    /** The lifecycle state of an instance. */
    enum Life {
        SPARE,
        IN_GROUP,
        ENDED
    }

    /** An action that a node has decided on. */
    interface Act {
        /** The world after the node has carried it out, or dropped it as outdated. */
        CoarseWorld apply(CoarseWorld world, CoarseNode node);
    }

    record Write(InitialCluster content) implements Act {
        @Override
        public CoarseWorld apply(CoarseWorld world, CoarseNode node) {
            return world.with(node.with(content));
        }
    }

    record Change(ClusterId cluster, MembershipChange change, List<Member> basis, Set<MemberId> healthy)
            implements Act {
        @Override
        public CoarseWorld apply(CoarseWorld world, CoarseNode node) {
            boolean same = world.cluster(cluster).members().equals(basis)
                    && world.runningMembers(cluster).containsAll(healthy);
            return same ? world.changed(cluster, change) : world;
        }
    }

    record Tag(ClusterId cluster) implements Act {
        @Override
        public CoarseWorld apply(CoarseWorld world, CoarseNode node) {
            return new CoarseWorld(world.nodes, world.clusters, world.formed, Optional.of(cluster), world.faults);
        }
    }

    /**
     * A data directory.
     *
     * @param log whether there is anything in its log
     */
    record Disk(ClusterId cluster, MemberId self, boolean log) {}

    /**
     * A node.
     *
     * @param running whether its etcd runs
     * @param settled whether its program has put the file in place since it has started
     */
    record CoarseNode(
            int number,
            Life life,
            Optional<InitialCluster> file,
            Optional<Disk> disk,
            boolean running,
            boolean settled,
            Optional<Act> act) {
        String name() {
            return "i-0000000" + number;
        }

        HostAddress address() {
            return ADDRESSES.get(number);
        }

        PeerUrl url() {
            return PeerUrl.of("http", address(), 2380);
        }

        boolean hasDisk(Predicate<Disk> which) {
            return disk.filter(which).isPresent();
        }

        CoarseNode having(Optional<Act> decided) {
            return new CoarseNode(number, life, file, disk, running, settled, decided);
        }

        CoarseNode with(InitialCluster content) {
            return new CoarseNode(number, life, Optional.of(content), disk, running, true, Optional.empty());
        }

        CoarseNode runs(Disk on) {
            return new CoarseNode(number, life, file, Optional.of(on), true, settled, act);
        }

        CoarseNode stopped() {
            return new CoarseNode(number, life, file, disk, false, settled, act);
        }

        /** This node without a pending action, after its program has settled or restarted. */
        CoarseNode idle(boolean hasSettled) {
            return new CoarseNode(number, life, file, disk, running, hasSettled, Optional.empty());
        }

        CoarseNode as(Life other) {
            return new CoarseNode(number, other, Optional.empty(), Optional.empty(), false, false, Optional.empty());
        }
    }

    /** A group of new instances, with enough spares for the faults. */
    static CoarseWorld launched(int instances, int faults) {
        List<CoarseNode> nodes = new ArrayList<>();
        for (int number = 1; number <= instances + faults + 1; number++) {
            Life life = number <= instances ? Life.IN_GROUP : Life.SPARE;
            nodes.add(new CoarseNode(number, life, Optional.empty(), Optional.empty(), false, false, Optional.empty()));
        }
        return new CoarseWorld(List.copyOf(nodes), Map.of(), Set.of(), Optional.empty(), faults);
    }

    CoarseNode node(int number) {
        return nodes.get(number - 1);
    }

    ClusterState cluster(ClusterId id) {
        return Objects.requireNonNull(clusters.get(id), "a cluster without a member");
    }

    List<CoarseNode> group() {
        return nodes.stream().filter(node -> node.life() == Life.IN_GROUP).toList();
    }

    CoarseWorld with(CoarseNode changed) {
        List<CoarseNode> more = new ArrayList<>(nodes);
        more.set(changed.number() - 1, changed);
        return new CoarseWorld(List.copyOf(more), clusters, formed, tag, faults);
    }

    CoarseWorld with(ClusterState cluster) {
        Map<ClusterId, ClusterState> more = new HashMap<>(clusters);
        more.put(cluster.cluster(), cluster);
        return new CoarseWorld(nodes, Map.copyOf(more), formed, tag, faults);
    }

    CoarseWorld withFaults(int left) {
        return new CoarseWorld(nodes, clusters, formed, tag, left);
    }

    // etcd.

    /** The nodes whose etcd runs as a member of that cluster. */
    List<CoarseNode> running(ClusterId id) {
        return nodes.stream()
                .filter(node ->
                        node.running() && node.hasDisk(disk -> disk.cluster().equals(id)))
                .toList();
    }

    Set<MemberId> runningMembers(ClusterId id) {
        Set<MemberId> ids = new HashSet<>();
        running(id).forEach(node -> ids.add(node.disk().orElseThrow().self()));
        return ids;
    }

    boolean hasQuorum(ClusterId id) {
        Set<MemberId> up = runningMembers(id);
        return cluster(id).hasQuorumOf(voter -> up.contains(voter.id()));
    }

    /** The leader of a cluster with quorum: the running voter with the lowest id. */
    Optional<MemberId> leader(ClusterId id) {
        Set<MemberId> up = runningMembers(id);
        return cluster(id).voters().stream()
                .map(Member::id)
                .filter(up::contains)
                .findFirst();
    }

    /** Starts a node's etcd from its disk. Returns empty if etcd would not start. */
    Optional<CoarseWorld> started(CoarseNode node) {
        if (node.life() != Life.IN_GROUP || node.running() || node.file().isEmpty()) {
            return Optional.empty();
        }
        if (node.disk().isPresent()) {
            Disk disk = node.disk().get();
            boolean listed = cluster(disk.cluster()).find(disk.self()).isPresent();
            return listed ? Optional.of(with(node.runs(disk)).atRest()) : Optional.empty();
        }
        InitialCluster file = node.file().get();
        return file.state() == InitialCluster.State.NEW ? startedNew(node, file) : startedExisting(node, file);
    }

    private Optional<CoarseWorld> startedNew(CoarseNode node, InitialCluster file) {
        Map<String, List<PeerUrl>> urls = new TreeMap<>();
        file.entries().forEach(entry -> urls.put(entry.name(), List.of(PeerUrl.parse(entry.peerUrl()))));
        if (!List.of(node.url()).equals(urls.get(node.name()))) {
            return Optional.empty();
        }
        ClusterId id = BootstrapIds.cluster(urls.values(), file.token());
        MemberId self = BootstrapIds.member(List.of(node.url()), file.token());
        ClusterState known = clusters.get(id);
        boolean bootstrapped = known != null
                && !running(id).isEmpty()
                && known.find(self).filter(member -> !member.started()).isEmpty();
        if (bootstrapped) {
            return Optional.empty();
        }
        CoarseWorld next =
                known != null ? this : with(new PeersFileText(true, node.name(), urls, file.token()).initial());
        return Optional.of(next.with(node.runs(new Disk(id, self, false))).atRest());
    }

    private Optional<CoarseWorld> startedExisting(CoarseNode node, InitialCluster file) {
        Set<String> urls = new HashSet<>();
        file.entries().forEach(entry -> urls.add(entry.peerUrl()));
        return nodes.stream()
                .filter(other -> other.running() && urls.contains(other.url().text()))
                .findFirst()
                .map(other -> cluster(other.disk().orElseThrow().cluster()))
                .filter(told -> peerUrls(told).equals(urls))
                .flatMap(told -> told.findAt(node.url()).map(own -> new Disk(told.cluster(), own.id(), false)))
                .map(disk -> with(node.runs(disk)).atRest());
    }

    private static Set<String> peerUrls(ClusterState cluster) {
        return cluster.members().stream()
                .map(it -> it.peerUrls().getFirst().text())
                .collect(Collectors.toSet());
    }

    /**
     * Advances etcd to a steady state. Removed members exit, members that lost their log fail once they meet peers, and
     * serving members are listed as started.
     */
    CoarseWorld atRest() {
        CoarseWorld next = this;
        for (CoarseNode node : nodes) {
            if (node.running() && !next.mayRun(node.disk().orElseThrow())) {
                next = next.with(node.stopped());
            }
        }
        for (ClusterId id : clusters.keySet()) {
            if (next.hasQuorum(id)) {
                next = next.serving(id);
            }
        }
        return next;
    }

    private boolean mayRun(Disk disk) {
        ClusterState cluster = cluster(disk.cluster());
        Optional<Member> own = cluster.find(disk.self());
        boolean forgotten = !disk.log()
                && own.filter(Member::started).isPresent()
                && running(disk.cluster()).stream().anyMatch(other -> other.hasDisk(Disk::log));
        return own.isPresent() && !forgotten;
    }

    private CoarseWorld serving(ClusterId id) {
        Set<ClusterId> more = new HashSet<>(formed);
        more.add(id);
        CoarseWorld next = new CoarseWorld(nodes, clusters, Set.copyOf(more), tag, faults);
        for (CoarseNode node : running(id)) {
            MemberId self = node.disk().orElseThrow().self();
            next = next.with(node.runs(new Disk(id, self, true)))
                    .with(next.cluster(id).published(self, node.name(), node.address()));
        }
        return next;
    }

    /** Applies a membership change atomically, unless the cluster has no quorum or etcd rejects the change. */
    private CoarseWorld changed(ClusterId id, MembershipChange change) {
        ClusterState cluster = cluster(id);
        if (!hasQuorum(id) || !etcdAllows(id, cluster, change)) {
            return this;
        }
        int size = cluster.members().size();
        ClusterState next =
                cluster.changed(change, url -> new MemberId(url.text().hashCode() * 31L + size));
        // Removed ids are forgotten, because this model may derive the same id again.
        return with(ClusterState.of(id, next.members().stream())).atRest();
    }

    private boolean etcdAllows(ClusterId id, ClusterState cluster, MembershipChange change) {
        Set<MemberId> up = runningMembers(id);
        int voters = cluster.voters().size();
        int connected = cluster.countVoters(voter -> up.contains(voter.id()));
        if (change instanceof Add add) {
            boolean room = !add.learner() || cluster.members().stream().allMatch(Member::voter);
            return room && (voters == 1 || connected >= ClusterView.quorumOf(voters + 1));
        }
        if (change instanceof Promote promote) {
            return up.contains(promote.member().id());
        }
        return cluster.members().size() > 1;
    }
}
