package io.etcdaws.model;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.tag.BackupLocationsTag;
import io.etcdaws.model.tag.FoundersTag;
import io.etcdaws.model.tag.LastAgreement;
import io.etcdaws.model.tag.MemberMark;
import io.etcdaws.model.tag.MemberSettings;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.model.tag.TlsStage;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the group remembers in its tags. It outlives each node and each disk. {@link #in} reads it, and a {@link RecordChange} writes a part.
 *
 * @param cluster as the group has it; most rules use {@link ScalingGroup#clusterTag}
 * @param pause it may be over; see {@link Observation#pause}
 * @param marks by their places, in ascending order from 1
 * @param agreement it may be about an earlier cluster
 * @param beganClosed whether {@code setup} has kept other users from the role of the first members without being told to
 * @param tls absent if no command has changed the cluster's TLS
 * @param room how many more tags the group can get for marks and the agreement, if each other part of the record keeps its room
 */
public record GroupRecord(
        Optional<ClusterTag> cluster,
        Optional<OperatorPause> pause,
        BackupLocationsTag backups,
        FoundersTag founders,
        Map<Integer, MemberMark> marks,
        Optional<LastAgreement> agreement,
        boolean beganClosed,
        ReadResult<TlsStage> tls,
        int room,
        TagKeys keys) {
    /** AWS's limit for a group. */
    public static final int MOST_TAGS = 50;

    private static final String DEFAULT_KEY = "etcd-aws:cluster-id";

    /** The parts of the record, with the keys of their tags. */
    public enum Part {
        CLUSTER,
        FOUNDERS,
        /** The key ends with the place. It is below that of the founders, because each role may write those keys. */
        MARK,
        AGREEMENT,
        CLOSED,
        TLS,
        BACKUP,
        /** A pause holds for all clusters of a group. */
        PAUSE,
        PAUSE_SEEN;

        public String keyBeside(String clusterKey) {
            String prefix = clusterKey.equals(DEFAULT_KEY) ? "etcd-aws" : clusterKey;
            return switch (this) {
                case CLUSTER -> clusterKey;
                case FOUNDERS -> prefix + ":founders";
                case MARK -> prefix + ":founders:";
                case AGREEMENT -> prefix + ":founders:data";
                case CLOSED -> prefix + ":founders:closed";
                case TLS -> prefix + ":founders:tls";
                case BACKUP -> prefix + ":backup";
                case PAUSE -> OperatorPause.TAG;
                case PAUSE_SEEN -> OperatorPause.CONFIRMATION_TAG;
            };
        }
    }

    /**
     * Tells apart the clusters that share a group. Each has a tag with its own key.
     *
     * @param own this node's {@code group.cluster-tag}
     * @param others the group's other tags that name a cluster by its id, by their keys
     */
    public record TagKeys(String own, Map<String, ClusterTag> others) {
        public TagKeys {
            others = Map.copyOf(others);
        }

        private static TagKeys in(Map<String, String> tags, String own) {
            Map<String, ClusterTag> others = new HashMap<>();
            tags.forEach((key, value) -> {
                ClusterTag tag = ClusterTag.parse(value);
                if (!key.equals(own) && tag.hasId()) {
                    others.put(key, tag);
                }
            });
            return new TagKeys(own, others);
        }
    }

    public GroupRecord {
        marks = Collections.unmodifiableMap(new TreeMap<>(marks));
    }

    /** Reads the record of a group that has the default {@code group.cluster-tag}. */
    public static GroupRecord in(Map<String, String> tags) {
        return in(tags, DEFAULT_KEY);
    }

    /** Reads the record among all tags of a group. A tag without a value counts as missing. */
    public static GroupRecord in(Map<String, String> tags, String clusterKey) {
        long missing = Stream.of(Part.CLUSTER, Part.BACKUP, Part.PAUSE, Part.PAUSE_SEEN)
                .filter(part -> !tags.containsKey(part.keyBeside(clusterKey)))
                .count();
        return new GroupRecord(
                Optional.of(valueOf(Part.CLUSTER, tags, clusterKey))
                        .filter(value -> !value.isBlank())
                        .map(ClusterTag::parse),
                OperatorPause.parse(valueOf(Part.PAUSE, tags, clusterKey), valueOf(Part.PAUSE_SEEN, tags, clusterKey)),
                BackupLocationsTag.parse(valueOf(Part.BACKUP, tags, clusterKey)),
                FoundersTag.parse(valueOf(Part.FOUNDERS, tags, clusterKey)),
                marksIn(tags, Part.MARK.keyBeside(clusterKey)),
                LastAgreement.parse(valueOf(Part.AGREEMENT, tags, clusterKey)),
                valueOf(Part.CLOSED, tags, clusterKey).contains(RecordChange.CLOSED.value()),
                stageIn(valueOf(Part.TLS, tags, clusterKey).strip()),
                MOST_TAGS - tags.size() - (int) missing,
                TagKeys.in(tags, clusterKey));
    }

    private static String valueOf(Part part, Map<String, String> tags, String clusterKey) {
        return tags.getOrDefault(part.keyBeside(clusterKey), "");
    }

    private static ReadResult<TlsStage> stageIn(String value) {
        return value.isEmpty() || TlsStage.parse(value).isPresent()
                ? ReadResult.of(TlsStage.parse(value))
                : new ReadResult.Unreadable<>("the group's tags name the TLS stage '" + value
                        + "', which this version of etcd-aws does not know");
    }

    private static Map<Integer, MemberMark> marksIn(Map<String, String> tags, String prefix) {
        Map<Integer, MemberMark> marks = new TreeMap<>();
        for (int place = 1; place <= MOST_TAGS; place++) {
            Optional<MemberMark> mark =
                    Optional.ofNullable(tags.get(prefix + place)).flatMap(MemberMark::parse);
            if (mark.isPresent()) {
                marks.put(place, mark.get());
            }
        }
        return marks;
    }

    public GroupRecord with(Optional<ClusterTag> other) {
        return new GroupRecord(other, pause, backups, founders, marks, agreement, beganClosed, tls, room, keys);
    }

    GroupRecord with(LastAgreement known) {
        return new GroupRecord(
                cluster, pause, backups, founders, marks, Optional.of(known), beganClosed, tls, room, keys);
    }

    public Optional<LastAgreement> agreementOf(ClusterId id) {
        return agreement.filter(it -> it.cluster().equals(id));
    }

    /** Returns whether an instance has confirmed the restore that is under way, in the cluster's tag or in its mark. */
    public boolean hasConfirmedRestore(InstanceId instance) {
        return cluster.stream()
                .anyMatch(tag -> tag.restore().stream()
                        .anyMatch(restore -> restore.fenced().contains(instance)
                                || markOf(instance)
                                        .flatMap(MemberMark::confirms)
                                        .filter(tag::names)
                                        .isPresent()));
    }

    /** Returns the place of an instance's mark. If the instance has several, it keeps the first one up to date. */
    public Optional<Integer> placeOf(InstanceId instance) {
        return marks.entrySet().stream()
                .filter(it -> it.getValue().instance().equals(instance))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    public Optional<MemberMark> markOf(InstanceId instance) {
        return placeOf(instance).map(marks::get);
    }

    /** Returns whether each voter that has marked its settings has this trait. Empty if none has marked them. */
    public Optional<Boolean> allHave(MemberSettings.Trait trait, Predicate<InstanceId> isMember) {
        return marks.values().stream()
                .filter(it -> isMember.test(it.instance()))
                .flatMap(it -> it.settings().stream())
                .map(it -> it.traits().contains(trait))
                .reduce(Boolean::logicalAnd);
    }
}
