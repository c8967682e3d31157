package io.etcdaws.membership.rules.marks;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.EarlierStart;
import io.etcdaws.model.GroupRecord;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.tag.MemberMark;
import io.etcdaws.model.tag.MemberSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Says what follows from the {@link MemberMark marks} of the voters, and which mark this node writes. A missing mark proves nothing: AWS may have
 * refused it, or somebody may have deleted it. The nodes then go on with what their disks say.
 */
public record MarkRules(Observation observation) {
    public static final String NO_ROOM =
            "the group has no room for another tag, because AWS allows " + GroupRecord.MOST_TAGS;

    public Optional<MemberMark> own() {
        return observation.group().record().markOf(observation.self().id());
    }

    /** Returns whether etcd may have run here as a member that the list shows as never started. That list may be older than the start. */
    public boolean mayHaveRun(Member member, ClusterView view) {
        Optional<MemberMark> mark = own().filter(it ->
                it.member().isPresent() ? it.isOf(member.id(), view.id()) : mayBeFounder(member, it.cluster()));
        boolean isNoted = observation
                .examination()
                .notes()
                .lastMember()
                .equals(Optional.of(new Identity(member.id(), view.id())));
        if (isNoted || mark.filter(it -> it.entry() > 0).isPresent()) {
            return true;
        }
        Optional<EarlierStart.Founding> firstStart =
                observation.files().earlier().founding();
        boolean wasLetStart = mark.isPresent()
                || firstStart
                        .flatMap(it -> it.note().cluster())
                        .filter(it -> mayBeFounder(member, it))
                        .isPresent();
        return wasLetStart
                && firstStart.filter(EarlierStart.Founding::untouched).isEmpty();
    }

    /** Only a founder has a name before it starts. It may have known its cluster by another id, so each cluster counts that is not replaced. */
    private boolean mayBeFounder(Member member, ClusterId of) {
        return !member.name().isEmpty()
                && observation.tag().filter(tag -> tag.replaces(of)).isEmpty();
    }

    /** Returns the mark that comes before the first start of a listed voter. A founder's is the same, whichever rule lets it start. */
    public MemberMark beforeStartAs(Member voter, ClusterView view) {
        InstanceId self = observation.self().id();
        return observation
                .group()
                .record()
                .cluster()
                .filter(tag -> tag.forming()
                        && tag.restore().isEmpty()
                        && !voter.name().isEmpty())
                .map(tag -> MemberMark.beforeStart(self, ClusterId.parseHex(tag.cluster()), Optional.empty()))
                .orElseGet(() -> MemberMark.beforeStart(self, view.id(), Optional.of(voter.id())));
    }

    /** Returns the healthy voters that stay in the group, and on whose nodes periodic mode runs. */
    public List<Member> periodicVoters(ClusterView view) {
        return view.voters().stream()
                .filter(voter -> view.healthy(voter) && observation.expects(voter))
                .filter(voter -> observation
                        .instanceOf(voter)
                        .flatMap(instance -> observation.group().record().markOf(instance.id()))
                        .filter(mark -> mark.periodic() && mark.isOf(voter.id(), view.id()))
                        .isPresent())
                .toList();
    }

    /**
     * Returns the mark that periodic mode must write for a voter that serves, or empty if the present one is good enough. AWS throttles tags, so a
     * later entry alone is only written if {@code isOld}.
     */
    public Optional<MemberMark> whileServing(
            boolean isOld, Map<String, String> compared, Set<MemberSettings.Trait> traits) {
        if (!(observation.ownEtcd() instanceof PeerState.Serving own)
                || !own.healthy()
                || own.learner()
                || !isRecorded(own.cluster())) {
            return Optional.empty();
        }
        MemberMark now = new MemberMark(
                        observation.self().id(),
                        own.cluster(),
                        Optional.of(own.self()),
                        own.position().index(),
                        true)
                .with(MemberSettings.of(compared, observation.files().nextStart(), traits, own.cluster()));
        boolean isGood = own().filter(it -> it.isOf(own.self(), own.cluster())
                        && it.periodic()
                        && it.settings().equals(now.settings()))
                .filter(it -> it.entry() == now.entry() || (it.entry() < now.entry() && !isOld))
                .isPresent();
        return Optional.of(now).filter(_ -> !isGood);
    }

    /** Returns the mark that must be brought up to date when etcd or periodic mode stops, or empty if this node's member has none. */
    public Optional<MemberMark> toAdvance() {
        return observation
                .identity()
                .filter(own -> isRecorded(own.cluster()))
                .flatMap(own -> own().filter(it -> it.isOf(own.member(), own.cluster())));
    }

    /** Returns a mark with the entry that was read at a stop. The files of a stopped etcd may have been rolled back, so they never lower a mark. */
    public static MemberMark advanced(MemberMark mark, long entry, boolean periodicGoesOn) {
        return mark.at(Math.max(mark.entry(), entry), periodicGoesOn);
    }

    /** The founders' marks must stay while the tag only announces their cluster. The place of an instance that leaves may be taken already. */
    private boolean isRecorded(ClusterId cluster) {
        return observation.isExpected()
                && observation
                        .tag()
                        .filter(tag -> tag.names(cluster) && !tag.forming())
                        .isPresent();
    }

    /**
     * Returns the change that writes this node's mark, or empty if the group has no room for it. A new mark takes the place of an instance that is
     * gone. The nodes without a mark take the free places in the order of their ids. If two take the same one, the loser finds its mark missing.
     */
    public Optional<RecordChange> toWrite(MemberMark mark) {
        return observation
                .group()
                .record()
                .placeOf(mark.instance())
                .or(this::freePlace)
                .map(place -> RecordChange.of(place, mark));
    }

    /** Returns the change that confirms a restore in this node's mark. The rest of the mark stays, because the restore may be cancelled. */
    public Optional<RecordChange> toConfirm(ClusterId restored) {
        return toWrite(
                own().orElseGet(() -> MemberMark.beforeStart(observation.self().id(), restored, Optional.empty()))
                        .confirming(restored));
    }

    private Optional<Integer> freePlace() {
        ScalingGroup group = observation.group();
        GroupRecord record = group.record();
        long earlier = group.expected().stream()
                .map(Instance::id)
                .filter(id -> id.compareTo(observation.self().id()) < 0
                        && record.placeOf(id).isEmpty())
                .count();
        IntStream left = record.marks().entrySet().stream()
                .filter(it -> !group.mayReturn(it.getValue().instance()))
                .mapToInt(it -> it.getKey());
        IntStream unused = IntStream.rangeClosed(1, GroupRecord.MOST_TAGS)
                .filter(place -> !record.marks().containsKey(place))
                .limit(Math.max(0, record.room()));
        return IntStream.concat(left, unused).boxed().skip(earlier).findFirst();
    }
}
