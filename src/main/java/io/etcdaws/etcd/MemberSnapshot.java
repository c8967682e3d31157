package io.etcdaws.etcd;

import io.etcdaws.model.ClusterId;
import io.etcdaws.model.Member;
import io.etcdaws.model.MemberId;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * A snapshot that a member has begun to stream.
 *
 * @param cluster whose data it is
 * @param from the member that streams it
 * @param members the cluster's members, as this member knows them
 * @param version the member's version, such as {@code 3.5.16}
 * @param revision the snapshot holds every change up to this revision, and perhaps later ones
 * @param data etcd's database, followed by its SHA-256. Reading blocks
 */
public record MemberSnapshot(
        ClusterId cluster, MemberId from, List<Member> members, String version, long revision, InputStream data)
        implements AutoCloseable {
    public MemberSnapshot {
        members = List.copyOf(members);
    }

    @Override
    public void close() throws IOException {
        data.close();
    }
}
