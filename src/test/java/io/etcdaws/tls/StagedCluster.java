package io.etcdaws.tls;

import io.etcdaws.Samples;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.GroupRecord;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.tag.TlsStage;
import io.etcdaws.tls.rules.TlsFacts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** A cluster whose only state is that of its TLS. It is a value, so that a test can visit each state that the rules lead to. */
record StagedCluster(List<Node> nodes, Optional<TlsStage> tag, boolean authenticates) {
    /** {@code listed} is the scheme of its peer URL in the member list. */
    record Node(TlsStage installed, TlsStage running, String listed) {
        boolean isHalfMoved() {
            return !running.scheme().equals(listed);
        }
    }

    static StagedCluster of(int size, TlsStage stage) {
        return new StagedCluster(
                Collections.nCopies(size, new Node(stage, stage, stage.scheme())),
                Optional.empty(),
                stage == TlsStage.CLOSED);
    }

    private StagedCluster with(int at, Node node) {
        List<Node> all = new ArrayList<>(nodes);
        all.set(at, node);
        return new StagedCluster(all, tag, authenticates);
    }

    StagedCluster tagged(Optional<TlsStage> stage) {
        return new StagedCluster(nodes, stage, authenticates);
    }

    StagedCluster authenticating(boolean on) {
        return new StagedCluster(nodes, tag, on);
    }

    StagedCluster listed(int at, String scheme) {
        return with(at, new Node(nodes.get(at).installed(), nodes.get(at).running(), scheme));
    }

    StagedCluster installed(int at, TlsStage stage) {
        return with(at, new Node(stage, nodes.get(at).running(), nodes.get(at).listed()));
    }

    /** A closed member turns authentication on after each start. */
    StagedCluster restarted(int at) {
        Node node = nodes.get(at);
        return with(at, new Node(node.installed(), node.installed(), node.listed()))
                .authenticating(authenticates || node.installed() == TlsStage.CLOSED);
    }

    Member member(int at) {
        String host = "://" + Samples.address(at + 1);
        return Samples.member(
                at + 1,
                Samples.instance(at + 1).id().value(),
                nodes.get(at).listed() + host + ":2380",
                nodes.get(at).running().clientSchemes().stream()
                        .map(it -> it + host + ":2379")
                        .toArray(String[]::new));
    }

    TlsFacts seenBy(int at) {
        Member[] members =
                IntStream.range(0, nodes.size()).mapToObj(this::member).toArray(Member[]::new);
        Map<HostAddress, PeerState> peers = new HashMap<>();
        Map<MemberId, TlsFacts.Fault> faults = new HashMap<>();
        for (int each = 0; each < nodes.size(); each++) {
            peers.put(Samples.address(each + 1), Samples.serving(each + 1, members));
            if (nodes.get(each).isHalfMoved()) {
                faults.put(members[each].id(), new TlsFacts.Fault(members[each] + " is half moved", true));
            }
        }
        ScalingGroup group = new ScalingGroup(
                "etcd",
                nodes.size(),
                IntStream.rangeClosed(1, nodes.size())
                        .mapToObj(Samples::instance)
                        .toList(),
                GroupRecord.in(Map.of(
                        "etcd-aws:founders:tls", tag.map(TlsStage::toString).orElse(""))),
                Map.of(),
                Set.of(),
                false);
        TlsStage installed = nodes.get(at).installed();
        return new TlsFacts(
                new TlsFacts.Node(installed, true, false, List.of()),
                Samples.address(at + 1),
                Optional.of(members[at].id()),
                group,
                ClusterFinder.find(group, Samples.SELF, peers).withQuorum(),
                faults,
                installed == TlsStage.PEERS ? new ReadResult.Known<>(authenticates) : new ReadResult.Absent<>());
    }
}
