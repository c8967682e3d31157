package io.etcdaws.platform.etcd;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.RevisionTimeEvidence;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * A snapshot that a member has begun to stream.
 *
 * @param cluster whose data it is
 * @param from the member that streams it
 * @param members the cluster's members, as this member knows them
 * @param version the member's version, such as {@code 3.5.16}
 * @param revision the snapshot holds every change up to this revision, and perhaps later ones
 * @param data etcd's database, followed by its SHA-256. Reading blocks
 * @param times when the cluster had that revision, by this node's clock
 * @param quota of the member's database in bytes, if it has reported one
 * @param usersVersion of the users and roles just before the stream began, if the member has reported it
 */
public record MemberSnapshot(
        ClusterId cluster,
        MemberId from,
        List<Member> members,
        String version,
        long revision,
        InputStream data,
        List<RevisionTimeEvidence> times,
        OptionalLong quota,
        OptionalLong usersVersion)
        implements AutoCloseable {
    public MemberSnapshot {
        members = List.copyOf(members);
    }

    public MemberSnapshot(
            ClusterId cluster, MemberId from, List<Member> members, String version, long revision, InputStream data) {
        this(cluster, from, members, version, revision, data, List.of(), OptionalLong.empty(), OptionalLong.empty());
    }

    /**
     * The same with its times.
     *
     * @param confirmed when a read through a quorum was sent that the member answered before this snapshot
     * @param begun when the stream had begun
     */
    public MemberSnapshot timed(Optional<Instant> confirmed, Instant begun) {
        List<RevisionTimeEvidence> known = Stream.concat(
                        Stream.of(RevisionTimeEvidence.reached(revision, begun)),
                        confirmed.stream().map(at -> RevisionTimeEvidence.notPassed(revision, at)))
                .toList();
        return new MemberSnapshot(cluster, from, members, version, revision, data, known, quota, usersVersion);
    }

    /** The same, read through another stream. */
    public MemberSnapshot withData(InputStream other) {
        return new MemberSnapshot(cluster, from, members, version, revision, other, times, quota, usersVersion);
    }

    public MemberSnapshot withQuota(OptionalLong bytes) {
        return new MemberSnapshot(cluster, from, members, version, revision, data, times, bytes, usersVersion);
    }

    public MemberSnapshot withUsersVersion(OptionalLong users) {
        return new MemberSnapshot(cluster, from, members, version, revision, data, times, quota, users);
    }

    @Override
    public void close() throws IOException {
        data.close();
    }
}
