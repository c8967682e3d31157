package io.etcdaws.model;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.tag.AutomaticRecoveryRecord;
import io.etcdaws.model.tag.ReplaceableRevisionLimit;
import io.etcdaws.model.tag.RequestedRestoreSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The tag on the auto scaling group that names its cluster. The text is {@code CLUSTER}, or {@code
 * CLUSTER replaces OLD OLDER} after the operator gave clusters up. It begins with {@code forming} until the new cluster
 * serves. While a snapshot is being restored, it is {@code restoring CLUSTER on INSTANCE fenced INSTANCE INSTANCE
 * replaces OLD}; with {@code replacing}, that may end a cluster that serves.
 *
 * @param cluster the cluster's id, a name that an operator wrote, or the whole text if it is not {@link #isReadable readable}
 * @param replaced the clusters whose data must not be used any more, the latest first
 * @param forming whether the cluster has not served yet
 * @param restore the restore that is under way; the cluster is then forming, too
 * @param recovery present if the cluster comes from an automatic recovery
 */
public record ClusterTag(
        String cluster,
        List<String> replaced,
        boolean forming,
        Optional<PendingRestore> restore,
        Optional<AutomaticRecoveryRecord> recovery) {
    private static final String FORMING = "forming ";
    private static final String RESTORING = "restoring ";
    private static final String REPLACING = "replacing ";
    private static final String ON = " on ";
    private static final String FENCED = " fenced ";
    private static final String REPLACES = " replaces ";

    private static final Pattern ID = Pattern.compile("[0-9a-f]{1,16}");
    private static final Pattern WORD = Pattern.compile("[A-Za-z0-9]+");

    /** Marks a later format, see docs/maintainers/formats.md. */
    private static final Pattern VERSION = Pattern.compile("(^|\\s)v[0-9]+(\\s|$)");

    /** Text with an id, or with one of the words that a tag begins with, is more than an operator's name for a cluster. */
    private static final Pattern MORE_THAN_A_NAME =
            Pattern.compile("[0-9a-f]{12}|^([0-9a-f]+|forming|restoring|replacing)\\s");

    /** The longest value of a tag. */
    private static final int LONGEST = 256;

    /**
     * A restore that is under way.
     *
     * @param on the instance that restores the snapshot
     * @param fenced the instances that have confirmed here that they hold no old data; see {@link GroupRecord#hasConfirmedRestore}
     * @param replace whether the operator wants it although a cluster serves
     * @param limit empty if the operator has given up whatever the nodes have
     * @param wanted empty if no other node can name the data, such as a file, or if an earlier version restores
     */
    public record PendingRestore(
            InstanceId on,
            List<InstanceId> fenced,
            boolean replace,
            Optional<ReplaceableRevisionLimit> limit,
            Optional<RequestedRestoreSource> wanted) {

        public PendingRestore(InstanceId on, List<InstanceId> fenced, boolean replace) {
            this(on, fenced, replace, Optional.empty(), Optional.empty());
        }

        public PendingRestore {
            fenced = fenced.stream().distinct().sorted().toList();
        }

        @Override
        public String toString() {
            return on + (fenced.isEmpty() ? "" : FENCED + joined(fenced));
        }

        private PendingRestore with(Optional<ReplaceableRevisionLimit> other) {
            return new PendingRestore(on, fenced, replace, other, wanted);
        }

        private PendingRestore confirmedBy(List<InstanceId> instances) {
            return new PendingRestore(on, instances, replace, limit, wanted);
        }

        private PendingRestore wanting(Optional<RequestedRestoreSource> other) {
            return new PendingRestore(on, fenced, replace, limit, other);
        }

        private static Optional<PendingRestore> parse(String text, boolean replace) {
            List<Optional<InstanceId>> ids = Stream.of(text.replace(FENCED, " ").split(" "))
                    .map(InstanceId::fromName)
                    .toList();
            return !ids.isEmpty() && ids.stream().allMatch(Optional::isPresent)
                    ? Optional.of(new PendingRestore(
                            ids.getFirst().orElseThrow(),
                            ids.stream().skip(1).flatMap(Optional::stream).toList(),
                            replace))
                    : Optional.empty();
        }
    }

    /**
     * The oldest of the replaced clusters are forgotten if a tag cannot hold them all, then the wanted data of a restore, then the record of
     * its recovery, and then its last confirmations, which those nodes repeat in their marks. The limit always stays, because it protects writes.
     */
    public ClusterTag {
        List<String> kept = new ArrayList<>(
                replaced.stream().distinct().filter(old -> !old.equals(cluster)).toList());
        while (kept.size() > 1
                && text(cluster, kept, forming, restore, recovery).length() > LONGEST) {
            kept.removeLast();
        }
        replaced = List.copyOf(kept);
        if (text(cluster, kept, forming, restore, recovery).length() > LONGEST) {
            restore = restore.map(it -> it.wanting(Optional.empty()));
        }
        if (text(cluster, kept, forming, restore, recovery).length() > LONGEST) {
            recovery = Optional.empty();
        }
        while (restore.filter(it -> !it.fenced().isEmpty()).isPresent()
                && text(cluster, kept, forming, restore, recovery).length() > LONGEST) {
            restore = restore.map(
                    it -> it.confirmedBy(it.fenced().subList(0, it.fenced().size() - 1)));
        }
    }

    /** For a cluster that does not come from an automatic recovery. */
    public ClusterTag(String cluster, List<String> replaced, boolean forming, Optional<PendingRestore> restore) {
        this(cluster, replaced, forming, restore, Optional.empty());
    }

    /** The tag of a first cluster. */
    public static ClusterTag of(ClusterId cluster) {
        return new ClusterTag(cluster.toString(), List.of(), false, Optional.empty());
    }

    /**
     * Returns the tag that announces a first cluster. Its id is computed from the founders, and is not the cluster's if etcd has its own cluster token.
     */
    public static ClusterTag ofFounders(ClusterId founders) {
        return new ClusterTag(founders.toString(), List.of(), true, Optional.empty());
    }

    public boolean namesOnlyFounders() {
        return forming && replaced.isEmpty() && restore.isEmpty();
    }

    /** Reads the tag's value. Of one that is not {@link #isReadable readable}, no part is interpreted. */
    public static ClusterTag parse(String text) {
        ClusterTag tag = split(text.strip());
        return tag.isReadable() ? tag : new ClusterTag(text.strip(), List.of(), false, Optional.empty());
    }

    /** Whether it has a format that this version knows. */
    public boolean isReadable() {
        boolean isName = WORD.matcher(cluster).matches()
                || !MORE_THAN_A_NAME.matcher(cluster).find();
        return (forming ? ID.matcher(cluster).matches() : isName)
                && !VERSION.matcher(toString()).find();
    }

    private static ClusterTag split(String text) {
        int at = text.indexOf(REPLACES);
        String present = at < 0 ? text : text.substring(0, at);
        List<String> words = at < 0
                ? List.of()
                : List.of(text.substring(at + REPLACES.length()).strip().split("\\p{javaWhitespace}+"));
        List<String> replaced = words.stream()
                .filter(it -> ReplaceableRevisionLimit.parse(it).isEmpty()
                        && RequestedRestoreSource.parse(it).isEmpty()
                        && !AutomaticRecoveryRecord.isWord(it))
                .toList();
        int on = present.indexOf(ON);
        boolean replace = present.startsWith(REPLACING);
        if ((replace || present.startsWith(RESTORING)) && on > RESTORING.length()) {
            Optional<PendingRestore> restore = PendingRestore.parse(present.substring(on + ON.length()), replace)
                    .map(it -> it.with(words.stream()
                            .flatMap(word -> ReplaceableRevisionLimit.parse(word).stream())
                            .findFirst()))
                    .map(it -> it.wanting(words.stream()
                            .flatMap(word -> RequestedRestoreSource.parse(word).stream())
                            .findFirst()));
            if (restore.isPresent()) {
                return new ClusterTag(present.substring(RESTORING.length(), on), replaced, true, restore)
                        .withRecoveryIn(words);
            }
        }
        boolean forming = present.startsWith(FORMING);
        return new ClusterTag(
                        forming ? present.substring(FORMING.length()) : present, replaced, forming, Optional.empty())
                .withRecoveryIn(words);
    }

    private ClusterTag withRecoveryIn(List<String> words) {
        return withRecovery(words.stream()
                .flatMap(word -> AutomaticRecoveryRecord.parse(word, cluster).stream())
                .findFirst());
    }

    /** Whether it gives the cluster's id, and not a name that an operator wrote. */
    public boolean hasId() {
        return ID.matcher(cluster).matches();
    }

    public boolean names(ClusterId id) {
        return cluster.equals(id.toString());
    }

    /** Whether the data of that cluster must not be used any more. During a restore, only the restored data may be used. */
    public boolean replaces(ClusterId id) {
        return replaced.contains(id.toString()) || (restore.isPresent() && !names(id));
    }

    /** How many clusters came after this one: 0 for the present one. */
    public int successorsOf(ClusterId id) {
        int at = replaced.indexOf(id.toString());
        return names(id) ? 0 : at < 0 ? Integer.MAX_VALUE : at + 1;
    }

    /** The cluster that this one replaced. */
    public Optional<String> predecessor() {
        return replaced.stream().findFirst();
    }

    /** The tag of the cluster that replaces this one. */
    public ClusterTag replacedBy(ClusterId successor) {
        return new ClusterTag(successor.toString(), replacedAnd(cluster), false, Optional.empty());
    }

    /**
     * The tag of a cluster that forms instead of this one. If this one still says "forming", its data stays valid: without
     * periodic mode, the tag says so even after the cluster has served for months.
     *
     * @param givenUp the cluster whose data is given up. All nodes derive the new cluster's token from it
     */
    public ClusterTag formingInstead(ClusterId successor, String givenUp) {
        return new ClusterTag(successor.toString(), replacedAnd(givenUp), true, Optional.empty());
    }

    private List<String> replacedAnd(String latest) {
        return Stream.concat(Stream.of(latest), replaced.stream()).toList();
    }

    /**
     * With an instance that has confirmed that it holds no old data. Those that have left the group are forgotten, because a tag is
     * short. The result is empty if the tag has no room.
     */
    public Optional<ClusterTag> withFenced(InstanceId instance, ScalingGroup group) {
        Stream<InstanceId> kept =
                restore.stream().flatMap(it -> it.fenced().stream()).filter(group::mayReturn);
        List<InstanceId> all = Stream.concat(kept, Stream.of(instance)).toList();
        return Optional.of(changingRestore(it -> it.confirmedBy(all)))
                .filter(tag -> tag.restore.stream().allMatch(it -> it.fenced().containsAll(all)));
    }

    private ClusterTag changingRestore(UnaryOperator<PendingRestore> change) {
        return new ClusterTag(cluster, replaced, forming, restore.map(change), recovery);
    }

    public ClusterTag withRecovery(Optional<AutomaticRecoveryRecord> other) {
        return new ClusterTag(cluster, replaced, forming, restore, other);
    }

    /** The limit of the restore that is under way. */
    public Optional<ReplaceableRevisionLimit> limit() {
        return restore.flatMap(PendingRestore::limit);
    }

    public ClusterTag withLimit(Optional<ReplaceableRevisionLimit> limit) {
        return changingRestore(it -> it.with(limit));
    }

    public ClusterTag withWanted(Optional<RequestedRestoreSource> wanted) {
        return changingRestore(it -> it.wanting(wanted));
    }

    /** With an instance whose data is newer than the restore may replace. */
    public ClusterTag withNewerDataOn(InstanceId instance) {
        return withLimit(limit().map(it -> it.exceeded(instance)));
    }

    /** The tag after a cluster has started to serve. It may differ from the one that was forming. */
    public ClusterTag served(ClusterId serving) {
        return new ClusterTag(
                serving.toString(), replaced, false, Optional.empty(), names(serving) ? recovery : Optional.empty());
    }

    /** The tag's value. */
    @Override
    public String toString() {
        return text(cluster, replaced, forming, restore, recovery);
    }

    private static String text(
            String cluster,
            List<String> replaced,
            boolean forming,
            Optional<PendingRestore> restore,
            Optional<AutomaticRecoveryRecord> recovery) {
        String state = restore.map(it -> it.replace() ? REPLACING : RESTORING).orElse(forming ? FORMING : "");
        List<String> words = new ArrayList<>(replaced);
        // Earlier versions take the first word for the predecessor, and drop the last words of a long tag.
        restore.flatMap(PendingRestore::wanted)
                .ifPresent(wanted -> words.add(Math.min(1, words.size()), wanted.toString()));
        recovery.ifPresent(it -> words.add(Math.min(1, words.size()), it.wordFor(cluster)));
        restore.flatMap(PendingRestore::limit)
                .ifPresent(limit -> words.add(Math.min(1, words.size()), limit.toString()));
        return state
                + cluster
                + restore.map(it -> ON + it).orElse("")
                + (words.isEmpty() ? "" : REPLACES + String.join(" ", words));
    }

    private static String joined(List<InstanceId> ids) {
        return ids.stream().map(InstanceId::value).collect(Collectors.joining(" "));
    }
}
