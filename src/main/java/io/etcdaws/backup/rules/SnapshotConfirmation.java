package io.etcdaws.backup.rules;

import io.etcdaws.membership.rules.comparison.MemberDataComparison;
import io.etcdaws.membership.rules.comparison.Witnesses;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import java.util.List;
import java.util.Optional;

/** What the hashes of the other members say about a snapshot. Its checksum cannot show a value that was already wrong on the disk. */
public sealed interface SnapshotConfirmation {
    SnapshotConfirmation ALONE = new Unconfirmed("no other member served");

    /** This other member had the same keys. */
    record Confirmed(MemberId by) implements SnapshotConfirmation {}

    /** The snapshot still counts as a backup, because there may be no better one. The reason follows "because". */
    record Unconfirmed(String why) implements SnapshotConfirmation {}

    /** A majority had other keys, so the snapshot is suspect. */
    record Refuted() implements SnapshotConfirmation {}

    /** Judges a snapshot by a comparison that began after the member had sent all of it. */
    static SnapshotConfirmation of(MemberId saver, long revision, MemberDataComparison comparison) {
        Optional<MemberDataComparison.Reading> own = comparison.readings().stream()
                .filter(it -> it.member().id().equals(saver))
                .findFirst();
        if (own.isEmpty()) {
            return new Unconfirmed("the member that saved it gave no hash");
        }
        Member member = own.get().member();
        Witnesses witnesses = comparison.witnesses();
        if (comparison.differing().contains(member)) {
            return new Refuted();
        }
        if (comparison.disputing().contains(member)) {
            return new Unconfirmed("another member had different data, and no majority decided which is right");
        }
        if (comparison.agreement().isDisputed()) {
            return new Unconfirmed("the members' data has differed, and no majority has decided which is right");
        }
        if (own.get().compacted() > revision) {
            return new Unconfirmed("etcd compacted its history while the snapshot was saved");
        }
        return comparison.readings().stream()
                .filter(it -> it.member().voter() && !it.member().equals(member) && it.agreesWith(own.get()))
                // If one of the two is a copy, it may be a copy of the other.
                .filter(it -> comparison.majority().contains(it.member())
                        || (witnesses.has(member) && witnesses.has(it.member())))
                .findFirst()
                .<SnapshotConfirmation>map(it -> new Confirmed(it.member().id()))
                .orElseGet(() -> new Unconfirmed("no other member gave a hash that could be compared"));
    }

    /**
     * A stopped etcd gives no hash, but its files are no better than the snapshot that it sent last.
     *
     * @param earlier of the group's snapshots, the newest first
     */
    static SnapshotConfirmation ofStopped(MemberId saver, List<SnapshotProvenance> earlier) {
        return earlier.stream()
                        .filter(it -> it.member().equals(Optional.of(saver)))
                        .limit(1)
                        .anyMatch(SnapshotProvenance::suspect)
                ? new Refuted()
                : new Unconfirmed("its etcd was stopped for a shutdown");
    }
}
