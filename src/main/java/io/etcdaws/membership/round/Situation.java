package io.etcdaws.membership.round;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.model.Continuity.TagRefusal;
import io.etcdaws.model.Examination;
import io.etcdaws.model.Group;
import io.etcdaws.model.LastSnapshot;
import io.etcdaws.model.Pause;
import io.etcdaws.model.VoteCheck;
import io.etcdaws.model.aws.Hooks;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.Notice;
import java.time.Instant;
import java.util.Optional;

/** The mutable state of this run. */
final class Situation {
    /** Known from the metadata, or else from the hardware. */
    Optional<InstanceId> instance = Optional.empty();

    /** The last answer about the group, also one that came before the first round. */
    Optional<Group> group = Optional.empty();

    /** The local files at the start of the last round. */
    Optional<LocalFiles.Contents> files = Optional.empty();

    Awaited awaited = Awaited.DISK;

    /** The decision to start with own data, which no round has made. */
    Optional<Decision> ownStart = Optional.empty();

    // The rules see the rest as part of Continuity, which explains it.
    Optional<Notice> notice = Optional.empty();
    Instant noticedAt = Instant.MAX;
    boolean settled;
    Optional<TagRefusal> tagRefusal = Optional.empty();
    Hooks hooks = Hooks.UNKNOWN;
    LastSnapshot lastSnapshot = LastSnapshot.IMPOSSIBLE;
    boolean transferred;
    VoteCheck voteCheck = VoteCheck.NONE;
    Optional<Pause> pause = Optional.empty();

    Examination examination() {
        return files.map(read -> read.dataDirectory().examination()).orElse(Examination.NONE);
    }

    boolean isTerminating() {
        return notice.filter(Notice::isCertain).isPresent();
    }

    /** Whether EC2 interrupts this spot instance. Then it only leaves the cluster, for which it does not need AWS. */
    boolean isInterrupted() {
        return notice.isPresent() && notice.get().kind() == Notice.Kind.INTERRUPTED;
    }
}
