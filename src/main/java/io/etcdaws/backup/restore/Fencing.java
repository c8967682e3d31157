package io.etcdaws.backup.restore;

import io.etcdaws.backup.ports.RestorePorts;
import io.etcdaws.backup.rules.restore.RestoreCall;
import io.etcdaws.backup.rules.restore.Terms;
import io.etcdaws.membership.rules.Restoring;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.Recovery;
import io.etcdaws.model.RevisionLimit;
import io.etcdaws.model.WantedData;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ToolCommand;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.Node;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.datadir.EtcdTool;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Tags the group for a restore, and waits until all nodes have given up their data, or cancels the restore. {@link Restoring} decides. */
final class Fencing {

    /** After this time the group's tag was not late, but was overwritten by another node. */
    private static final Duration TIME_TO_SEE_TAG = Duration.ofSeconds(5);

    private final GroupWatch group;
    private final RestorePorts ports;
    private final Restore.Request request;
    private final RestoredData data;
    private final EtcdTool tool;
    private Optional<RevisionLimit> limit = Optional.empty();
    private Optional<WantedData> wanted = Optional.empty();
    private Optional<Recovery> recovery = Optional.empty();

    Fencing(GroupWatch group, RestoredData data, EtcdTool tool) {
        this.group = group;
        this.ports = group.ports();
        this.request = group.request();
        this.data = data;
        this.tool = tool;
    }

    void begin(ClusterId restored, RestorePlan.Begin plan, Optional<Recovery> automatic, Observation seen)
            throws CommandFailed, IOException {
        recovery = automatic;
        limit = plan.choice().limit(plan.data());
        wanted = plan.choice().wanted(plan.data());
        claim(restored, seen);
    }

    /** Continues with the tag of an interrupted run. */
    void resume(Observation seen) {
        limit = seen.tag().flatMap(ClusterTag::limit);
        wanted = seen.tag().flatMap(ClusterTag::restore).flatMap(ClusterTag.PendingRestore::wanted);
        recovery = seen.tag().flatMap(ClusterTag::recovery);
    }

    /** Empty if an operator has begun the restore. */
    Optional<Recovery> recovery() {
        return recovery;
    }

    /** Tags the group with the restored cluster, which serves. */
    void complete(ClusterId restored, Observation seen) throws CommandFailed {
        Optional<Recovery> tagged = seen.tag().filter(it -> it.names(restored)).flatMap(ClusterTag::recovery);
        ports.aws()
                .writeTag(
                        Restoring.tag(restored, seen, false).served(restored).withRecovery(recovery.or(() -> tagged)),
                        seen);
    }

    /** Returns when the restored cluster may start. The old data of this node must be set aside. */
    void await(ClusterId restored, Node self) throws CommandFailed, IOException {

        for (RevisionLimit shown : Stream.concat(limit.stream(), data.ownLimit().stream())
                .distinct()
                .toList()) {
            if (data.keptExceeds(shown, tool)) {
                cancelOrGiveUp(self.id(), restored);
            }
        }
        awaitOthers(restored);
    }

    private void claim(ClusterId restored, Observation seen) throws CommandFailed, IOException {
        try {
            ports.aws()
                    .writeTag(
                            Restoring.tag(restored, seen, request.replace())
                                    .withLimit(limit)
                                    .withWanted(wanted)
                                    .withRecovery(recovery),
                            seen);
        } catch (CommandFailed e) {
            Terms terms = new Terms(
                    request.call(), false, data.wentBack(request.call().data()));
            throw new CommandFailed(
                    e.exitCode(),
                    e.problem()
                            .and("If AWS has applied the tag nevertheless, the group waits for this restore")
                            .then(Fix.of("finish the restore", terms.again())));
        }
    }

    /** Waits until no other node can start the old cluster any more. */
    private void awaitOthers(ClusterId restored) throws CommandFailed, IOException {
        Supplier<Duration> waited = ports.machine().stopwatch();
        Supplier<Duration> sinceTag = ports.machine().stopwatch();
        String told = "";
        Observation seen = group.observe();
        Restoring.Start start = Restoring.mayStart(restored, seen);
        int answers = 1;
        while (!start.isAllowedAfter(answers)) {
            String instances = String.join(", ", start.instances());
            Duration soFar = waited.get();
            String open = switch (start.kind()) {
                case ALLOWED, ALLOWED_IF_CONFIRMED -> "AWS to confirm that the group has no other instances";
                case MUST_WAIT -> "these nodes to set their data aside: " + instances;
                case OVERTAKEN -> {
                    if (Restoring.goesFirst(recovery, seen)) {
                        claim(restored, seen);
                        yield "the automatic recovery on " + instances + " to give way";
                    }
                    if (start.givesWayAfter(answers, soFar, request.timeout())) {
                        throw new CommandFailed(
                                ExitCode.REFUSED,
                                "another restore has begun on " + instances
                                        + ", so this one ends. If that one was interrupted, run its command again there");
                    }
                    yield "the group to choose between this restore and the one on " + instances;
                }
                case CANCELLED -> {
                    if (!request.replace()) {
                        ports.aws().writeTag(start.before().orElseThrow(), seen);
                    }
                    cancelOrClaimAgain(restored); // An earlier run may have lacked --replace.
                    yield told;
                }
                case NEWER_DATA -> {
                    cancelOrGiveUp(new InstanceId(instances), restored);
                    yield told;
                }
                case UNTAGGED -> {
                    if (sinceTag.get().compareTo(TIME_TO_SEE_TAG) > 0) {
                        cancelOrClaimAgain(restored); // Another node has cancelled it.
                        sinceTag = ports.machine().stopwatch();
                    }
                    yield told;
                }
            };
            if (!open.equals(told)) {
                ports.operator().say("Waiting for " + open);
                told = open;
            }
            group.pause(
                    soFar,
                    new Problem(
                            "a node can still start the old cluster. Gave up waiting for " + open,
                            Fix.of("on each node, restart etcd, or terminate the instance", ToolCommand.RESTART_ETCD)
                                    .then("then run this command again")));
            seen = group.observe();
            Restoring.Start next = Restoring.mayStart(restored, seen);
            answers = next.equals(start) ? answers + 1 : 1;
            start = next;
        }
    }

    private void cancelOrClaimAgain(ClusterId restored) throws CommandFailed, IOException {
        if (request.replace()) {
            claim(restored, group.requireMayBegin());
            return;
        }
        data.putBack();
        data.cleanUp();
        throw new CommandFailed(
                ExitCode.REFUSED,
                "this restore was cancelled, because the group's cluster serves with quorum. To go back in time and lose all"
                        + " later writes, add --replace");
    }

    /** An instance has newer data than the plan showed. Only a repeated command can have given that up. */
    private void cancelOrGiveUp(InstanceId newer, ClusterId restored) throws CommandFailed, IOException {
        if (Terms.unattended(request.call()).giveUpUnseenWrites()) {
            limit = Optional.empty();
            claim(restored, group.requireMayBegin());
            return;
        }
        cancel(newer, restored);
    }

    private void cancel(InstanceId newer, ClusterId restored) throws CommandFailed, IOException {

        Optional<RevisionLimit> ownLimit = data.ownLimit();
        // A node that confirms at this moment writes the restore into the tag again.
        Supplier<Duration> sinceTag = ports.machine().stopwatch();
        Supplier<Duration> waited = ports.machine().stopwatch();
        do {
            Observation seen = group.observe();
            Optional<ClusterTag> before = seen.tag()
                    .flatMap(ClusterTag::limit)
                    .or(() -> limit)
                    .or(() -> ownLimit)
                    .flatMap(it -> Restoring.withdrawn(restored, it.cluster(), seen));
            if (before.isPresent()) {
                ports.aws().writeTag(before.get(), seen);
                sinceTag = ports.machine().stopwatch();
            }
            ports.machine().sleep(GroupWatch.PAUSE);
        } while (sinceTag.get().compareTo(TIME_TO_SEE_TAG) < 0 && waited.get().compareTo(request.timeout()) < 0);
        data.putBack();
        data.cleanUp();
        throw new CommandFailed(
                ExitCode.REFUSED,
                "this restore was cancelled, because " + newer
                        + " has newer data than the plan showed. Its cluster may have accepted writes since then. Only --replace with "
                        + RestoreCall.ACCEPT_LOSS + " gives up such data",
                Fix.on(
                        newer,
                        "restore that data, unless its cluster serves again",
                        RestoreCall.of(RestoreCall.LATEST)));
    }
}
