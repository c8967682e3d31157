package io.etcdaws.membership.rules.data;

import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.membership.rules.start.StartVerdict;
import io.etcdaws.membership.rules.start.StartVerdict.Need;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DataOwnerNote;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.etcd.Member;
import java.util.Optional;

/**
 * Refuses to act on a tag or a note that a later version wrote, or that is damaged (rule {@code refuse-unknown-format}).
 * docs/maintainers/formats.md has the formats.
 */
public final class UnknownTagFormatRules {
    private static final Fix FIX_FOR_TAG = Fix.of(
            "if a later version of etcd-aws wrote it, install that version. Otherwise set the"
                    + " group's tag (group.cluster-tag) to the id of the cluster that has your data. The plan shows the ids",
            EtcdAwsCommand.PLAN);

    private static final Rule RULE = Rule.REFUSE_UNKNOWN_FORMAT;

    private UnknownTagFormatRules() {}

    public static StartVerdict guard(StartFacts facts) {
        return StartVerdict.of(ofNote(facts.data())).then(() -> guardTag(facts));
    }

    private static StartVerdict guardTag(StartFacts facts) {
        Optional<Refuse> refusal = ofTag(facts.tag().ifKnown());
        return refusal.isEmpty()
                ? StartVerdict.allows()
                : facts.require(Need.PEERS, "the group's tag cannot be read")
                        .then(() -> facts.checkRound(seen -> refusal.filter(_ -> !restartsAsMember(seen))));
    }

    /** Returns why a command may neither change the tag nor replace this node's data, or empty if both the tag and the note can be read. */
    public static Optional<Refuse> in(Observation observation) {
        return ofNote(observation.dataDirectory()).or(() -> ofTag(observation.tag()));
    }

    /** Returns whether this node restarts as a member of its serving cluster. It then needs nothing in the tag, and the quorum may need it soon. */
    private static boolean restartsAsMember(Observation observation) {
        return !observation.isSettled()
                && !observation.dataDirectory().isEmpty()
                && observation
                        .clusters()
                        .withQuorum()
                        .flatMap(view -> OwnMemberFinder.in(view, observation))
                        .filter(Member::started)
                        .isPresent();
    }

    private static Optional<Refuse> ofNote(DataDirectory data) {
        String fix = "if a later version of etcd-aws wrote it, install that version. Otherwise delete the file "
                + DataOwnerNote.FILE + ". If the disk is a copy, also move etcd's member directory away";
        return data.ownerNote()
                .whyUnreadable()
                .map(problem -> "the file " + DataOwnerNote.FILE + " in etcd's data directory " + problem
                        + ", so this version of etcd-aws cannot tell whether the data is a copy")
                .map(why -> new Refuse(fix, RULE.because(why, ObservationText.ownData(data))));
    }

    public static Optional<Refuse> ofTag(Optional<ClusterTag> tag) {
        return tag.filter(it -> !it.isReadable())
                .map(it -> "the group's tag is " + ObservationText.quoted(it.toString())
                        + ", which this version of etcd-aws cannot read")
                .map(why -> new Refuse(FIX_FOR_TAG, RULE.because(why)));
    }
}
