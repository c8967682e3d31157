package io.etcdaws.backup.changes;

import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.backup.rules.RevisionAtTimeRules;
import io.etcdaws.backup.rules.TimeProof;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.RevisionTimeEvidence;
import io.etcdaws.platform.etcd.client.ChangeSource.Confirmed;
import io.etcdaws.platform.os.Retry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the revision of a time for all commands: it collects the evidence, and {@link RevisionAtTimeRules} decides. Blocks.
 *
 * @param snapshots those of the clusters that may be meant
 * @param serving what a read through a quorum gave after {@code now}, if a cluster serves
 * @param choosesCluster whether the command can take the data of any cluster, so that an advised revision must name its own
 */
public record RevisionAtTimeFinder(
        SnapshotRepository store,
        List<Snapshot> snapshots,
        Instant now,
        Optional<Confirmed> serving,
        boolean choosesCluster) {
    /** Another node takes over the recording within 15 s. */
    public static final Duration FOR_THE_RECORDER = Duration.ofSeconds(25);

    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final String WAITING = "waiting until the latest changes are recorded";

    /** The message says why, and names the nearest proven moments. */
    public static final class Unproven extends Exception {
        private final long before;
        private final transient List<Nearest> nearest;

        private Unproven(String message, long before, List<Nearest> nearest) {
            super(message);
            this.nearest = nearest;
            this.before = before;
        }

        /** The last revision that is known to have been made by the time; 0 if there is none. */
        public long before() {
            return before;
        }

        public List<Nearest> nearest() {
            return nearest;
        }
    }

    /** Of one cluster, the last proven moment "before" a time that is not proven, or else the first one "after" it. */
    public record Nearest(String side, PointInTime point) {}

    private record OfCluster(
            ClusterId id, RevisionAtTimeRules proof, RevisionEvidenceSearch search, List<RevisionTimeEvidence> reads) {}

    /** Waits that long for evidence that may still be saved. */
    public PointInTime prove(Instant time, Duration patience, Consumer<String> progress) throws Unproven {
        Retry retry = Retry.within(patience, PAUSE);
        for (boolean first = true; ; first = false) {
            List<OfCluster> all = Stream.concat(
                            serving.stream().map(Confirmed::cluster),
                            snapshots.stream().map(it -> it.id().cluster()))
                    .distinct()
                    .map(cluster -> examine(cluster, time))
                    .toList();
            List<OfCluster> proven =
                    all.stream().filter(it -> it.proof().revision().isPresent()).toList();
            if (proven.size() == 1) {
                OfCluster found = proven.getFirst();
                return PointInTime.proven(TimeProof.of(found.proof(), found.reads()), found.id(), savedAfter(time));
            }
            if (proven.size() > 1) {
                throw unproven(time, "several clusters served then", proven, 0);
            }
            if (!mayStillBeProven(time, all) || !retry.pause()) {
                throw refusal(time, all);
            }
            if (first) {
                progress.accept(WAITING);
            }
        }
    }

    /** Waits for a revision that the cluster has made, if its changes are being recorded. */
    public static void awaitRecorded(ChangeFileDirectory files, long revision, Consumer<String> progress)
            throws IOException {
        if (files.firstAfter(revision - 1).isEmpty() && files.exist()) {
            progress.accept(WAITING);
            Retry retry = Retry.within(FOR_THE_RECORDER, PAUSE);
            while (retry.pause()) {
                if (files.firstAfter(revision - 1).isPresent()) {
                    return;
                }
            }
        }
    }

    private OfCluster examine(ClusterId cluster, Instant time) {
        List<RevisionTimeEvidence> evidence = new ArrayList<>();
        trusted(cluster).forEach(it -> evidence.addAll(it.evidence()));
        long reached = new RevisionAtTimeRules(time, evidence)
                .before()
                .map(RevisionTimeEvidence::revision)
                .orElse(0L);
        RevisionEvidenceSearch search = new RevisionEvidenceSearch(store.changesOf(cluster), time, reached);
        present(cluster).ifPresent(revision -> evidence.add(RevisionTimeEvidence.notPassed(revision, now)));
        List<RevisionTimeEvidence> reads =
                Stream.concat(evidence.stream(), search.reads().stream()).toList();
        evidence.addAll(search.evidence());
        return new OfCluster(
                cluster,
                RevisionAtTimeRules.of(time, evidence, now),
                search,
                RevisionAtTimeRules.of(time, reads, now).evidence());
    }

    private Optional<Long> present(ClusterId cluster) {
        return serving.filter(it -> it.cluster().equals(cluster)).map(Confirmed::revision);
    }

    private Stream<Snapshot> trusted(ClusterId cluster) {
        return snapshots.stream().filter(it -> it.id().cluster().equals(cluster) && !it.isSuspect());
    }

    private Set<DataStateVersion> savedAfter(Instant time) {
        return snapshots.stream()
                .filter(it -> it.readBy().isAfter(time))
                .map(Snapshot::version)
                .collect(Collectors.toSet());
    }

    private boolean mayStillBeProven(Instant time, List<OfCluster> all) {
        return !time.isAfter(now)
                && all.stream()
                        .filter(it -> it.proof().before().isPresent())
                        .anyMatch(it -> time.plus(FOR_THE_RECORDER).isAfter(now)
                                || (present(it.id()).isPresent() && it.search().endsBefore()));
    }

    /** The reason is that of the cluster that was seen last before the time. */
    private Unproven refusal(Instant time, List<OfCluster> all) {
        Optional<OfCluster> last = all.stream()
                .filter(it -> it.proof().before().isPresent())
                .max(Comparator.comparing(
                        it -> it.proof().before().orElseThrow().at()));
        Optional<OfCluster> next = all.stream()
                .filter(it -> it.proof().after().isPresent())
                .min(Comparator.comparing(it -> it.proof().after().orElseThrow().at()));
        List<OfCluster> nearest =
                Stream.concat(last.stream(), next.stream()).distinct().toList();
        long before = last.flatMap(it -> it.proof().before())
                .map(RevisionTimeEvidence::revision)
                .orElse(0L);
        String why;
        if (time.isAfter(now)) {
            why = "that is in the future. Check the date and the time zone";
        } else if (nearest.stream().anyMatch(it -> it.proof().isDisputed())) {
            why = "the times in the backup contradict each other, so a clock was wrong, or the cluster has lost writes";
        } else {
            why = last.map(it -> it.search().whyUnproven(before))
                    .orElse("no snapshot in " + store + " is known to be that old");
        }
        return unproven(time, why, nearest, before);
    }

    private Unproven unproven(Instant time, String why, List<OfCluster> nearest, long before) {
        StringBuilder text = new StringBuilder("cannot prove which revision etcd had at " + time + ": " + why);
        List<Nearest> moments = new ArrayList<>();
        for (OfCluster cluster : nearest) {
            BiConsumer<String, RevisionTimeEvidence> add = (side, it) -> {
                text.append(describe(side, cluster.id(), it));
                PointInTime point = PointInTime.atRevision(it.revision(), cluster.id());
                if (moments.stream().noneMatch(known -> known.point().cluster().equals(point.cluster()))) {
                    moments.add(new Nearest(side, point));
                }
            };
            cluster.proof().before().ifPresent(it -> add.accept("before", it));
            cluster.proof().after().ifPresent(it -> add.accept("after", it));
        }
        return new Unproven(text.toString(), before, moments);
    }

    private String describe(String side, ClusterId cluster, RevisionTimeEvidence moment) {
        long revision = moment.revision();
        PointInTime advised =
                choosesCluster ? PointInTime.atRevision(revision, cluster) : PointInTime.atRevision(revision);
        return ". The nearest proven moment " + side + " it is " + moment.at().truncatedTo(ChronoUnit.MILLIS) + ":"
                + advised.asOption()
                + trusted(cluster)
                        .filter(it -> it.revision() == revision && !it.readBy().isAfter(moment.at()))
                        .findFirst()
                        .map(it -> " (snapshot " + it.id() + ")")
                        .orElse(choosesCluster ? "" : " (cluster " + cluster + ")");
    }
}
