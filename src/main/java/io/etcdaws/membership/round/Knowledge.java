package io.etcdaws.membership.round;

import io.etcdaws.membership.round.LocalFiles.Contents;
import io.etcdaws.membership.round.Outcome.Ending;
import io.etcdaws.membership.rules.Recheck;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.Condition;
import io.etcdaws.model.Continuity;
import io.etcdaws.model.Continuity.TagRefusal;
import io.etcdaws.model.Group;
import io.etcdaws.model.Observation;
import io.etcdaws.model.VoteCheck;
import io.etcdaws.model.aws.Node;
import io.etcdaws.model.aws.Notice;
import io.etcdaws.model.etcd.ClusterId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the {@link Reconciler} knows. Each of its states passes this value on to the next one.
 *
 * @param self empty until the metadata has named this instance
 * @param ownData present as long as etcd may still start with this node's own data, without an observation
 * @param last the last round that reached a decision
 * @param unlistedSince since when AWS has answered that the group does not list this instance
 */
record Knowledge(
        Progress round,
        Optional<Node> self,
        Optional<OwnDataEvidence> ownData,
        Memory memory,
        Optional<Decided> last,
        Optional<Instant> unlistedSince,
        News news) {
    /**
     * The progress of the current round, or of the last one during a pause.
     *
     * @param followsConverged whether the last round that has ended needed no change
     * @param urgent whether the next round follows without a pause. A spot instance has only two minutes after its notice
     * @param finishing whether the run ends with this round
     */
    record Progress(long number, Instant startedAt, boolean followsConverged, boolean urgent, boolean finishing) {}

    record Decided(long round, Observation seen, Decision decision, List<Condition> conditions) {}

    /** What the children have reported. {@link Continuity} explains the components. */
    record News(boolean settled, Optional<Notice> notice, Optional<TagRefusal> tagRefusal, VoteCheck voteCheck) {}

    static Knowledge atStart(Optional<ClusterId> seenEarlier) {
        return new Knowledge(
                new Progress(0, Instant.MIN, false, false, false),
                Optional.empty(),
                Optional.empty(),
                Memory.blank().withClusters(seenEarlier.map(Set::of).orElse(Set.of())),
                Optional.empty(),
                Optional.empty(),
                new News(false, Optional.empty(), Optional.empty(), VoteCheck.NONE));
    }

    boolean settled() {
        return news.settled();
    }

    Optional<Notice> notice() {
        return news.notice();
    }

    /** Adds the results of this node's actions to an observation, so that the rules see them. */
    Observation addTo(Observation seen) {
        return seen.with(seen.continuity().withActions(news.settled(), news.tagRefusal(), news.voteCheck()));
    }

    /** Which peers a new round may ask only for their status. */
    Recheck recheck() {
        return last.filter(any -> round.followsConverged() && notice().isEmpty())
                .map(it -> Recheck.after(it.round(), it.seen(), it.decision()))
                .orElse(Recheck.NONE);
    }

    /** A terminating instance does not pause beyond its next heartbeat. In the warm pool it does, because it may run there for weeks. */
    Duration untilHeartbeatAtMost(Duration pause) {
        boolean inPool = last.filter(it -> it.decision().reason().rule() == Rule.ENTER_WARM_POOL)
                .isPresent();
        boolean terminating = notice().filter(Notice::isCertain).isPresent();
        return terminating && !inPool ? Pacing.shorter(pause, HookKeeper.BETWEEN_HEARTBEATS) : pause;
    }

    // The steps of a round.

    Knowledge identified(Node node) {
        return new Knowledge(round, Optional.of(node), ownData, memory, last, unlistedSince, news);
    }

    Knowledge inNextRound(Instant now) {
        return with(new Progress(round.number() + 1, now, round.followsConverged(), false, false));
    }

    Knowledge unlistedAt(Instant now) {
        return new Knowledge(round, self, ownData, memory, last, Optional.of(unlistedSince.orElse(now)), news);
    }

    /** The decision has taken all news into account, so the round is no longer urgent. */
    Knowledge decided(Observation seen, Decision decision, List<Condition> conditions, Memory learned) {
        return new Knowledge(
                new Progress(round.number(), round.startedAt(), round.followsConverged(), false, false),
                self,
                ownData.map(it -> new OwnDataEvidence(it.files(), Optional.of(seen.group()))),
                learned.with(learned.periodic().withDecision(decision, seen.now())),
                Optional.of(new Decided(round.number(), seen, decision, conditions)),
                Optional.empty(),
                news);
    }

    Knowledge after(Ending ending) {
        Knowledge ended = with(new Progress(
                round.number(), round.startedAt(), ending == Ending.CONVERGED, round.urgent(), round.finishing()));
        return ending.settles()
                ? ended.withOwnData(Optional.empty())
                        .with(new News(true, notice(), news.tagRefusal(), news.voteCheck()))
                : ended;
    }

    Knowledge urgent() {
        return with(new Progress(round.number(), round.startedAt(), round.followsConverged(), true, round.finishing()));
    }

    Knowledge finishing() {
        return with(new Progress(round.number(), round.startedAt(), round.followsConverged(), round.urgent(), true));
    }

    private Knowledge with(Progress progress) {
        return new Knowledge(progress, self, ownData, memory, last, unlistedSince, news);
    }

    // The evidence for a start with own data.

    Knowledge with(OwnDataEvidence evidence) {
        return withOwnData(Optional.of(evidence));
    }

    Knowledge withFiles(Contents files) {
        return withOwnData(ownData.map(it -> new OwnDataEvidence(files, it.group())));
    }

    Knowledge withGroup(Group group) {
        return withOwnData(ownData.map(it -> new OwnDataEvidence(it.files(), Optional.of(group))));
    }

    /** An answer that comes late counts only if no other one has come. */
    Knowledge withLateGroup(Group group) {
        return ownData.flatMap(OwnDataEvidence::group).isPresent() ? this : withGroup(group);
    }

    private Knowledge withOwnData(Optional<OwnDataEvidence> evidence) {
        return new Knowledge(round, self, evidence, memory, last, unlistedSince, news);
    }

    // News from the children.

    Knowledge noticed(Optional<Notice> notice) {
        return with(new News(settled(), notice, news.tagRefusal(), news.voteCheck()))
                .urgent();
    }

    Knowledge tagAnswered(Optional<TagRefusal> refusal) {
        return with(new News(settled(), notice(), refusal, news.voteCheck()));
    }

    Knowledge votesChecked(VoteCheck check) {
        return with(new News(settled(), notice(), news.tagRefusal(), check)).urgent();
    }

    private Knowledge with(News latest) {
        return new Knowledge(round, self, ownData, memory, last, unlistedSince, latest);
    }
}
