package io.etcdaws.model.tag;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import java.util.List;
import java.util.Optional;

/**
 * What the group remembers about the voter on one instance, because the instance's own disks can lose it. The text is
 * {@code INSTANCE CLUSTER [MEMBER ENTRY [periodic]] [confirms=CLUSTER] [SETTINGS]}.
 *
 * @param cluster for a founder, the id under which the group's tag has announced the cluster
 * @param member empty for a founder, whose id is not known before etcd has started
 * @param entry the member has applied this entry of its log. It is 0 if etcd was only let start
 * @param periodic whether periodic mode runs on the instance
 * @param confirms the instance has given up its data for the restore of this cluster, and the cluster's tag had no room to say so
 */
public record MemberMark(
        InstanceId instance,
        ClusterId cluster,
        Optional<MemberId> member,
        long entry,
        boolean periodic,
        Optional<ClusterId> confirms,
        Optional<MemberSettings> settings) {
    private static final String PERIODIC = "periodic";
    private static final String CONFIRMS = "confirms=";

    public MemberMark(InstanceId instance, ClusterId cluster, Optional<MemberId> member, long entry, boolean periodic) {
        this(instance, cluster, member, entry, periodic, Optional.empty(), Optional.empty());
    }

    /** Returns the mark that comes before the first start of etcd. */
    public static MemberMark beforeStart(InstanceId instance, ClusterId cluster, Optional<MemberId> member) {
        return new MemberMark(instance, cluster, member, 0, false);
    }

    /** Returns empty if the text is no mark. Further words are ignored. */
    public static Optional<MemberMark> parse(String text) {
        List<String> words = List.of(text.strip().split("\\s+", -1));
        if (words.size() < 2) {
            return Optional.empty();
        }
        try {
            ClusterId cluster = ClusterId.parseHex(words.get(1));
            Optional<MemberId> member =
                    words.size() < 4 ? Optional.empty() : Optional.of(MemberId.parseHex(words.get(2)));
            long entry = member.isPresent() ? Long.parseLong(words.get(3)) : 0;
            Optional<ClusterId> confirms = words.stream()
                    .filter(word -> word.startsWith(CONFIRMS))
                    .map(word -> ClusterId.parseHex(word.substring(CONFIRMS.length())))
                    .findFirst();
            return InstanceId.fromName(words.getFirst())
                    .map(instance -> new MemberMark(
                            instance,
                            cluster,
                            member,
                            entry,
                            words.contains(PERIODIC),
                            confirms,
                            MemberSettings.in(words)));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    public boolean isOf(MemberId id, ClusterId of) {
        return cluster.equals(of) && member.equals(Optional.of(id));
    }

    public MemberMark at(long later, boolean isPeriodic) {
        return new MemberMark(instance, cluster, member, later, isPeriodic, Optional.empty(), settings);
    }

    public MemberMark with(MemberSettings present) {
        return new MemberMark(instance, cluster, member, entry, periodic, confirms, Optional.of(present));
    }

    public MemberMark confirming(ClusterId restored) {
        return new MemberMark(instance, cluster, member, entry, periodic, Optional.of(restored), Optional.empty());
    }

    @Override
    public String toString() {
        return instance + " " + cluster
                + member.map(id -> " " + id + " " + entry + (periodic ? " " + PERIODIC : ""))
                        .orElse("")
                + confirms.map(id -> " " + CONFIRMS + id).orElse("")
                + settings.map(it -> " " + it).orElse("");
    }
}
