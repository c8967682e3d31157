package io.etcdaws.backup.changes;

import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.ChangeFileTimeBounds;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.etcd.RevisionTimeEvidence;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads what the files of changes near a time say about it. A file that it misses can only cost a proof. Blocks. */
final class RevisionEvidenceSearch {
    /** A clock that was ahead for a while leaves names with later times before the right ones. */
    private static final int MOST_LATER_NAMES = 500;

    private static final int MOST_PLACES = 6;

    private final ChangeFileDirectory files;
    private final Instant time;
    private final List<ChangeFileName> names = new ArrayList<>();
    private final List<RevisionTimeEvidence> found = new ArrayList<>();
    private final List<RevisionTimeEvidence> reads = new ArrayList<>();
    private final List<RevisionTimeEvidence> ofEarlierVersion = new ArrayList<>();
    private final Map<ChangeFileName, String> obstacles = new LinkedHashMap<>();

    /** What concerns all files. */
    private Optional<String> problem = Optional.empty();

    private int laterNames;

    /** Begins with the file of a revision that is known to have been made by the time. */
    RevisionEvidenceSearch(ChangeFileDirectory files, Instant time, long reached) {
        this.files = files;
        this.time = time;
        try {
            files.visitAfter(Math.max(0, reached - 1), this::add);
        } catch (IOException e) {
            problem = Optional.of("etcd-aws cannot list the recorded changes (" + FileErrors.describe(e) + ")");
        }
        IntStream.rangeClosed(0, names.size())
                .filter(this::isTurningPoint)
                .limit(MOST_PLACES)
                .boxed()
                .flatMap(this::around)
                .distinct()
                .forEach(this::read);
        found.addAll(ChangeFileTimeBounds.ofEarlierVersion(ofEarlierVersion));
    }

    List<RevisionTimeEvidence> evidence() {
        return found;
    }

    /** Returns the part of the evidence that reads through a quorum have given. */
    List<RevisionTimeEvidence> reads() {
        return reads;
    }

    /** Whether no file ends after the time, so that the next one may prove it. */
    boolean endsBefore() {
        return laterNames == 0;
    }

    /** The likely reason if nothing is proven after this revision, for people. */
    String whyUnproven(long reached) {
        Optional<String> known = obstacles.entrySet().stream()
                .filter(it -> it.getKey().first() <= reached + 1
                        && reached < it.getKey().last())
                .map(Map.Entry::getValue)
                .findFirst()
                .or(() -> problem);
        if (known.isPresent()) {
            return known.get();
        }
        if (endsBefore()) {
            return "no later change is recorded, and nothing shows that there was none";
        }
        return names.stream().anyMatch(it -> it.continues(reached))
                ? "the changes of that time were recorded late, so their times are not exact"
                : "the changes of that time are not in " + files;
    }

    private boolean add(ChangeFileName file) {
        names.add(file);
        laterNames = file.at().isAfter(time) ? laterNames + 1 : 0;
        return laterNames < MOST_LATER_NAMES;
    }

    /** Whether the names pass the time before this index, or go back after it. */
    private boolean isTurningPoint(int index) {
        boolean wasLater = index > 0 && names.get(index - 1).at().isAfter(time);
        if (index == names.size()) {
            return index > 0 && !wasLater;
        }
        Instant at = names.get(index).at();
        return wasLater ? at.isBefore(names.get(index - 1).at()) : at.isAfter(time);
    }

    /** Two files on each side of the index, and those of other recorders with the same revisions. */
    private Stream<ChangeFileName> around(int index) {
        long from = names.get(Math.max(0, index - 2)).last();
        long to = Math.max(
                names.get(Math.max(0, index - 1)).last() + 1,
                names.get(Math.min(names.size() - 1, index + 1)).last());
        return names.stream().filter(it -> it.last() >= from && it.first() <= to);
    }

    private void read(ChangeFileName file) {
        try {
            if (file.gap()) {
                obstacles.put(
                        file,
                        "revisions " + file.first() + " to " + file.last() + " were not recorded, because "
                                + files.reasonOf(file));
            } else {
                readChanges(file);
            }
        } catch (ChangeFileReader.Unreadable e) {
            obstacles.put(file, files.toString() + file + " " + e.getMessage());
        } catch (IOException e) {
            obstacles.put(file, "etcd-aws cannot read " + files + file + ": " + FileErrors.reason(e));
        }
    }

    private void readChanges(ChangeFileName file) throws IOException {
        Nearest nearest = new Nearest();
        try (InputStream content = files.open(file)) {
            ChangeFileReader.read(content, files.cluster(), file, nearest);
        }
        nearest.last.ifPresent(nearest.kept::add);
        List<RevisionTimeEvidence> seen = List.copyOf(nearest.kept);
        nearest.times.ifPresent(it -> reads.addAll(it.evidence(List.of())));
        nearest.times.ifPresentOrElse(it -> found.addAll(it.evidence(seen)), () -> ofEarlierVersion.addAll(seen));
        nearest.times
                .map(ChangeFileTimeBounds::storeAhead)
                .filter(ahead -> !ahead.isZero())
                .ifPresent(
                        ahead -> problem = Optional.of("the clocks of the recording node and of the store differed by "
                                + ObservationText.duration(ahead.abs())));
    }

    /** Keeps the first revisions of a file, and those on both sides of the time. A file can have millions. */
    private final class Nearest implements ChangeFileListener {
        private final Set<RevisionTimeEvidence> kept = new LinkedHashSet<>();
        private Optional<RevisionTimeEvidence> last = Optional.empty();
        private Optional<ChangeFileTimeBounds> times = Optional.empty();
        private long keptUpTo;

        @Override
        public void revisionBegins(long revision, Instant at) {
            if (last.isEmpty() || last.get().at().isAfter(time) != at.isAfter(time)) {
                last.ifPresent(kept::add);
                keptUpTo = revision + 1;
            }
            last = Optional.of(RevisionTimeEvidence.reached(revision, at));
            if (revision <= keptUpTo) {
                kept.add(last.get());
            }
        }

        @Override
        public void timed(ChangeFileTimeBounds proof) {
            times = Optional.of(proof);
        }
    }
}
