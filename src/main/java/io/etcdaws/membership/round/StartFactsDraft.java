package io.etcdaws.membership.round;

import io.etcdaws.membership.observe.PeerProber;
import io.etcdaws.membership.round.ports.LocalFiles.Contents;
import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.membership.rules.start.StartFacts.Stage;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeersFileState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.InitialCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Holds the answers that the {@link StartObserver}, and then a failed round, have got about the next start of etcd. It does no input or output, and has no rules. */
record StartFactsDraft(
        Stage asked,
        Contents files,
        Optional<LocalNode> self,
        Optional<ScalingGroup> group,
        Map<HostAddress, PeerState> listed) {

    static StartFactsDraft of(Contents files) {
        return new StartFactsDraft(Stage.DISK, files, Optional.empty(), Optional.empty(), Map.of());
    }

    StartFactsDraft after(Stage stage) {
        return new StartFactsDraft(stage, files, self, group, listed);
    }

    StartFactsDraft with(LocalNode node) {
        return new StartFactsDraft(asked, files, Optional.of(node), group, listed);
    }

    StartFactsDraft with(Contents latest) {
        return new StartFactsDraft(asked, latest, self, group, listed);
    }

    StartFactsDraft with(ScalingGroup latest) {
        return new StartFactsDraft(asked, files, self, Optional.of(latest), listed);
    }

    StartFactsDraft with(PeerProber.Result probed) {
        Map<HostAddress, PeerState> more = new HashMap<>(listed);
        more.put(probed.peer().address(), probed.state());
        return new StartFactsDraft(asked, files, self, group, more);
    }

    List<HostAddress> listedHosts() {
        return files.earlier().peersFile().map(InitialCluster::hosts).orElse(List.of());
    }

    StartFacts facts() {
        Optional<InstanceId> instance = self.map(LocalNode::id).or(files::machine);
        PeersFileState peersFile = self.map(files::peersFileOf)
                .or(() -> instance.map(files::peersFileOf))
                .orElse(PeersFileState.MISSING);
        return new StartFacts(asked, instance, self, files.observed(peersFile), group, listed, Optional.empty());
    }
}
