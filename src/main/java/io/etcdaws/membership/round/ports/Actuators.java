package io.etcdaws.membership.round.ports;

import io.etcdaws.membership.change.MembershipChanger;
import io.etcdaws.membership.peersfile.OnChangeCommandRunner;
import io.etcdaws.membership.peersfile.PeersFileWriter;
import io.etcdaws.membership.rules.comparison.MemberDataComparison;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.platform.aws.GroupActions;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;

/**
 * The means by which a run changes the peers file, the members and the group.
 *
 * @param writerDispatcher where the writer of the peers file runs, because it blocks
 * @param changeCommand runs the operator's command after the peers file has changed, if there is one
 * @param changer makes the actor that changes the membership for this node
 * @param appendToLog adds an entry that changes nothing to etcd's log, through a voter
 * @param comparer compares the members before a new vote, and blocks; empty if only the v2 API may be used
 * @param snapshots empty if snapshots have no location
 */
public record Actuators(
        Behavior<PeersFileWriter.Command> writer,
        Props writerDispatcher,
        Optional<Behavior<OnChangeCommandRunner.Command>> changeCommand,
        Function<LocalNode, Behavior<MembershipChanger.Command>> changer,
        Function<EtcdEndpoint, CompletionStage<Void>> appendToLog,
        Optional<BiFunction<Observation, ClusterView, MemberDataComparison>> comparer,
        GroupActions group,
        DataVolumes volumes,
        Optional<SnapshotSaver> snapshots) {

    /** Saves a last snapshot of this node's member, and describes it for people. */
    @FunctionalInterface
    public interface SnapshotSaver {
        /** Saves a snapshot from the files of a stopped etcd if they are given, and otherwise from the running etcd. */
        CompletionStage<String> save(Observation seen, Optional<LocalFiles> stopped);
    }
}
