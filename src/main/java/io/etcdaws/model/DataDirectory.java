package io.etcdaws.model;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.model.etcd.StoppedRevision;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.read.ReadResult.Absent;
import io.etcdaws.model.read.ReadResult.Known;
import io.etcdaws.model.read.ReadResult.Unreadable;
import io.etcdaws.model.tag.ReplaceableRevisionLimit;
import java.util.List;
import java.util.Optional;

/**
 * etcd's data on this node's disk.
 *
 * @param content whether there is any
 * @param identity the member that the data belongs to; empty if it cannot be read
 * @param ownerNote the instance on which etcd last used this data, by the {@link DataOwnerNote}
 * @param revision the highest one here of the cluster that a restore replaces; empty without a {@link ReplaceableRevisionLimit}, or while etcd runs
 * @param differs whether a note in the data says that it differed from that of a majority at the last verdict
 * @param peerUrls of its member, by the peers file or else by the database; empty if they cannot be read
 */
public record DataDirectory(
        Content content,
        Optional<Identity> identity,
        ReadResult<InstanceId> ownerNote,
        StoppedEtcdExamination examination,
        Optional<StoppedRevision> revision,
        boolean differs,
        List<PeerUrl> peerUrls,
        RestoreProcess restoreProcess) {

    /** Whether a process restores into this directory. Only {@code status} and {@code doctor} look. */
    public enum RestoreProcess {
        UNKNOWN,
        RUNNING,
        ENDED
    }

    public enum Content {
        /** A member's data. */
        HOLDS_DATA,
        /** A member's data without its write-ahead log. etcd would start and have forgotten its votes. */
        WITHOUT_LOG,
        /** The directory is configured and contains no data. */
        EMPTY,
        /** No data is visible, but it may be elsewhere. So this never counts as empty. */
        UNKNOWN
    }

    /** The ids at the start of every write-ahead log. They stay the same until the member is removed. */
    public record Identity(MemberId member, ClusterId cluster) {}

    public static final DataDirectory EMPTY = new DataDirectory(Content.EMPTY, Optional.empty());

    public static final DataDirectory UNKNOWN = new DataDirectory(Content.UNKNOWN, Optional.empty());

    /** Data with unreadable ids. */
    public static final DataDirectory UNIDENTIFIED = new DataDirectory(Content.HOLDS_DATA, Optional.empty());

    public DataDirectory(Content content, Optional<Identity> identity) {
        this(
                content,
                identity,
                new Absent<>(),
                StoppedEtcdExamination.NONE,
                Optional.empty(),
                false,
                List.of(),
                RestoreProcess.UNKNOWN);
    }

    public static DataDirectory of(MemberId member, ClusterId cluster) {
        return new DataDirectory(Content.HOLDS_DATA, Optional.of(new Identity(member, cluster)));
    }

    public DataDirectory writtenOn(InstanceId instance) {
        return with(new Known<>(instance));
    }

    public DataDirectory withUnreadableNote(String problem) {
        return with(new Unreadable<>(problem));
    }

    private DataDirectory with(ReadResult<InstanceId> note) {
        return new DataDirectory(content, identity, note, examination, revision, differs, peerUrls, restoreProcess);
    }

    public DataDirectory with(StoppedEtcdExamination found) {
        return new DataDirectory(content, identity, ownerNote, found, revision, differs, peerUrls, restoreProcess);
    }

    public DataDirectory with(RestoreProcess found) {
        return new DataDirectory(content, identity, ownerNote, examination, revision, differs, peerUrls, found);
    }

    public DataDirectory atRevision(Optional<StoppedRevision> read) {
        return new DataDirectory(content, identity, ownerNote, examination, read, differs, peerUrls, restoreProcess);
    }

    public DataDirectory differing(boolean noted) {
        return new DataDirectory(content, identity, ownerNote, examination, revision, noted, peerUrls, restoreProcess);
    }

    public DataDirectory withPeerUrls(List<PeerUrl> urls) {
        return new DataDirectory(content, identity, ownerNote, examination, revision, differs, urls, restoreProcess);
    }

    /** The proof that this data is bad. A proof about other data, which was here before, does not count. */
    public Optional<StoppedEtcdExamination.Flaw> flaw() {
        return examination.flaw().filter(flaw -> identity.equals(Optional.of(flaw.of())));
    }

    /** Whether it is proven to be empty or bad. */
    public boolean lacksGoodData() {
        return isEmpty() || flaw().isPresent();
    }

    public boolean holdsData() {
        return content == Content.HOLDS_DATA;
    }

    public boolean isEmpty() {
        return content == Content.EMPTY;
    }

    public boolean isUnknown() {
        return content == Content.UNKNOWN;
    }

    /** The instance that the note names; empty if no readable note is about this data. */
    public Optional<InstanceId> writtenOn() {
        return ownerNote.ifKnown();
    }

    /** The instance from which this data was copied, if it is not this one's. */
    public Optional<InstanceId> copiedFrom(InstanceId self) {
        return holdsData() ? writtenOn().filter(instance -> !instance.equals(self)) : Optional.empty();
    }

    public Optional<ClusterId> cluster() {
        return identity.map(Identity::cluster);
    }

    public boolean isOf(Member member) {
        return identity.map(Identity::member).equals(Optional.of(member.id()));
    }
}
