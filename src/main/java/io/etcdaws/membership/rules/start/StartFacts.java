package io.etcdaws.membership.rules.start;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.start.StartVerdict.Need;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.EarlierStart;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedFiles;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.read.ReadResult.Unreadable;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * What is known about a start of etcd so far. The observer collects it in stages. A fact is unknown if its stage has not been asked yet, or has
 * not answered.
 *
 * @param asked the last stage that has answered or failed
 * @param instance from the metadata, or else from the hardware
 * @param group may lack the addresses of its instances
 * @param peers what the probes so far have seen
 * @param seen the observation of a whole round, with all peers
 */
public record StartFacts(
        Stage asked,
        Optional<InstanceId> instance,
        Optional<LocalNode> node,
        ObservedFiles files,

        Optional<ScalingGroup> group,
        Map<HostAddress, PeerState> peers,
        Optional<Observation> seen) {

    /** The sources of facts, in the order in which they are asked. */
    public enum Stage {
        DISK,
        /** The members in the peers file, which can be found without AWS. */
        LISTED_MEMBERS,
        /** The metadata, and the group with its tag. */
        TAG,
        /** The etcd on each instance of the group. */
        PEERS
    }

    public StartFacts {
        files = group.map(ScalingGroup::record).map(files::judgedBy).orElse(files);
    }

    public static StartFacts of(Observation seen) {
        return new StartFacts(
                Stage.PEERS,
                Optional.of(seen.self().id()),
                Optional.of(seen.self()),
                seen.files(),
                Optional.of(seen.group()),
                seen.peers(),
                Optional.of(seen));
    }

    public boolean hasAsked(Stage stage) {
        return asked.compareTo(stage) >= 0;
    }

    public DataDirectory data() {
        return files.dataDirectory();
    }

    public EarlierStart earlier() {
        return files.earlier();
    }

    public NextEtcdStart nextStart() {
        return files.nextStart();
    }

    /** Returns the group's tag. It is absent only if AWS has described the group without one. */
    public ReadResult<ClusterTag> tag() {
        return group.map(it -> ReadResult.of(it.clusterTag()))
                .orElse(new Unreadable<>("AWS has not described the group"));
    }

    /** Asks the observer for more facts, or allows the start if that need is no longer open. */
    public StartVerdict require(Need need, String why) {
        return need.isOpen(this) ? new StartVerdict.Needs(need, why) : StartVerdict.allows();
    }

    /** Lets a rule object with the evidence of a whole round. Without a round, it has none: a guard that depends on the rule must {@link #require} one. */
    public StartVerdict checkRound(Function<Observation, Optional<? extends Decision>> rule) {
        return StartVerdict.of(seen.flatMap(rule));
    }

    /** Returns the addresses at which the probes have asked this node's own etcd. */
    public Set<HostAddress> ownHosts() {
        return seen.map(it -> Set.of(it.self().address()))
                .orElseGet(() -> earlier().peersFile().stream()
                        .flatMap(file -> file.ownPeerUrls().stream())
                        .map(PeerUrl::host)
                        .collect(Collectors.toSet()));
    }
}
