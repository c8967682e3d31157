package io.etcdaws.model.tag;

import io.etcdaws.model.aws.InstanceId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds the tag in which the group notes where its backup is. The tag outlives the nodes, so a new node with another {@code snapshot.location} does
 * not mistake an older backup for the latest one. It usually has one entry.
 */
public record BackupLocationsTag(List<Entry> entries) {
    public static final BackupLocationsTag NONE = new BackupLocationsTag(List.of());

    /** Two entries show a disagreement, and fit into the 256 characters of a tag. */
    private static final int MOST_ENTRIES = 2;

    private static final int LONGEST_LOCATION = 104;
    private static final String SHORTENED = "...";

    /** Names a location, and an instance that has used it. */
    public record Entry(InstanceId by, String location) {
        /** Returns false if the tag has only the beginning of the location. */
        public boolean isWhole() {
            return !location.contains(SHORTENED);
        }

        @Override
        public String toString() {
            return by + "=" + location;
        }
    }

    /** Words of another form are ignored. */
    public static BackupLocationsTag parse(String text) {
        return new BackupLocationsTag(Stream.of(text.split(" ", -1))
                .map(word -> word.split("=", 2))
                .filter(parts -> parts.length == 2 && parts[1].matches("(s3|file):\\P{Cntrl}*"))
                .flatMap(parts -> InstanceId.fromName(parts[0]).map(id -> new Entry(id, parts[1])).stream())
                .toList());
    }

    /** Returns the entries with another location than this one. */
    public List<Entry> otherThan(Optional<String> location) {
        return entries.stream()
                .filter(it -> !location.map(BackupLocationsTag::spell).equals(Optional.of(it.location())))
                .toList();
    }

    /**
     * Returns the tag as a member with this location wants it.
     *
     * @param isObsolete says whether an entry with another location may be removed
     */
    public BackupLocationsTag with(InstanceId self, String location, Predicate<Entry> isObsolete) {
        String own = spell(location);
        List<Entry> next = new ArrayList<>(entries);
        next.removeIf(it -> !it.location().equals(own) && isObsolete.test(it));
        if (next.size() < MOST_ENTRIES
                && next.stream().noneMatch(it -> it.location().equals(own))) {
            next.add(new Entry(self, own));
        }
        return new BackupLocationsTag(List.copyOf(next));
    }

    private static String spell(String location) {
        String text = location.replaceFirst("^file:/+", "file:///").replaceFirst("(?<!/)/+$", "");
        String hash = SHORTENED + Integer.toHexString(text.hashCode());
        return text.length() <= LONGEST_LOCATION ? text : text.substring(0, LONGEST_LOCATION - hash.length()) + hash;
    }

    @Override
    public String toString() {
        return entries.stream().map(Entry::toString).collect(Collectors.joining(" "));
    }
}
