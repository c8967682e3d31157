package io.etcdaws.simulation.checker;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.simulation.Clients.Write;
import io.etcdaws.simulation.etcd.Keys;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** What the clients' own record says about the keys of each moment. It looks at neither etcd nor the store. */
public final class ClientHistory {
    public static final String PREFIX = "/app/";

    /** A write that was acknowledged. */
    record Done(ClusterId cluster, long revision, Map<String, String> values, Instant sentAt, Instant at) {
        @Override
        public String toString() {
            return "revision " + revision + " of cluster " + cluster + ", written at " + at;
        }
    }

    private final List<Write> writes;

    /** Each restored cluster begins as if all its keys were written at once. */
    private final Map<ClusterId, Done> beginnings = new HashMap<>();

    ClientHistory(List<Write> writes) {
        this.writes = writes;
    }

    void restored(ClusterId cluster, Keys keys, Instant at) {
        beginnings.put(cluster, new Done(cluster, keys.revision(), keys.values(), at, at));
    }

    Stream<Done> acknowledged() {
        return writes.stream()
                .filter(it -> it.values().keySet().stream().allMatch(key -> key.startsWith(PREFIX)))
                .flatMap(it -> it.receipt().stream()
                        .map(receipt ->
                                new Done(it.cluster(), receipt.revision(), it.values(), it.sentAt(), receipt.at())));
    }

    Stream<Done> of(ClusterId cluster) {
        return Stream.concat(
                        Stream.ofNullable(beginnings.get(cluster)),
                        acknowledged().filter(it -> it.cluster.equals(cluster)))
                .sorted(Comparator.comparingLong(Done::revision));
    }

    /** The keys that cannot have had these values at the revision. A write without an answer may have any revision that no surviving write has. */
    List<String> wrongKeys(ClusterId cluster, long revision, Map<String, String> values) {
        List<Done> done = of(cluster).filter(it -> it.revision <= revision).toList();
        Set<String> keys = new TreeSet<>(values.keySet());
        done.forEach(it -> keys.addAll(it.values.keySet()));
        return keys.stream()
                .filter(key -> key.startsWith(PREFIX))
                .filter(key -> {
                    String value = values.getOrDefault(key, "");
                    Optional<Done> last = done.stream()
                            .filter(it -> it.values.containsKey(key))
                            .reduce((_, later) -> later);
                    long since = last.or(() -> Optional.ofNullable(beginnings.get(cluster)))
                            .map(Done::revision)
                            .orElse(1L);
                    BooleanSupplier hasRoom = () -> done.stream()
                                    .filter(it -> done.stream().noneMatch(later -> reuses(later, it)))
                                    .mapToLong(Done::revision)
                                    .filter(it -> it > since)
                                    .distinct()
                                    .count()
                            < revision - since;
                    return !value.equals(last.map(it -> it.values.get(key)).orElse(""))
                            && !(hasRoom.getAsBoolean()
                                    && writes.stream()
                                            .anyMatch(it -> it.receipt().isEmpty()
                                                    && it.cluster().equals(cluster)
                                                    && value.equals(it.values().get(key))));
                })
                .toList();
    }

    /** The first write that was acknowledged before the time, and that the revision lacks. It may be of a cluster that followed. */
    Optional<Done> missing(ClusterId cluster, long revision, Instant time) {
        Instant lastOwn =
                of(cluster).map(Done::at).max(Comparator.naturalOrder()).orElse(Instant.MAX);
        return acknowledged()
                .filter(it -> it.at.isBefore(time))
                .filter(it -> !it.cluster.equals(cluster) && it.at.isAfter(lastOwn))
                .reduce((_, later) -> later)
                .or(() -> of(cluster)
                        .filter(it -> it.at.isBefore(time) && it.revision > revision)
                        .findFirst());
    }

    /** The last write that the revision has, if it was sent after the time. */
    Optional<Done> surplus(ClusterId cluster, long revision, Instant time) {
        return of(cluster)
                .filter(it -> it.revision <= revision && it.sentAt.isAfter(time))
                .reduce((_, later) -> later);
    }

    /** The writes that a cluster has lost, and the later ones that got their revisions. */
    Stream<Done> withReusedRevision(ClusterId cluster) {
        List<Done> all = of(cluster).toList();
        return all.stream().filter(one -> all.stream().anyMatch(other -> reuses(one, other) || reuses(other, one)));
    }

    private static boolean reuses(Done later, Done lost) {
        return later.sentAt.isAfter(lost.at) && later.revision <= lost.revision;
    }
}
