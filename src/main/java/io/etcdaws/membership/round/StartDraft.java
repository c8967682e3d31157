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

/** Holds the answers that the {@link RoundObserver} has got about the next start of etcd. It does no input or output, and has no rules. */
record StartDraft(
        Stage asked,
        Contents files,
        Optional<LocalNode> self,
        Optional<ScalingGroup> group,
        Map<HostAddress, PeerState> listed) {

    static StartDraft of(Contents files) {
        return new StartDraft(Stage.DISK, files, Optional.empty(), Optional.empty(), Map.of());
    }

    StartDraft after(Stage stage) {
        return new StartDraft(stage, files, self, group, listed);
    }

    StartDraft with(LocalNode node) {
        return new StartDraft(asked, files, Optional.of(node), group, listed);
    }

    StartDraft with(Contents latest) {
        return new StartDraft(asked, latest, self, group, listed);
    }

    StartDraft with(ScalingGroup latest) {
        return new StartDraft(asked, files, self, Optional.of(latest), listed);
    }

    StartDraft with(PeerProber.Result probed) {
        Map<HostAddress, PeerState> more = new HashMap<>(listed);
        more.put(probed.peer().address(), probed.state());
        return new StartDraft(asked, files, self, group, more);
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
