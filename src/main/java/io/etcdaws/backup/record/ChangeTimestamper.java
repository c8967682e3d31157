package io.etcdaws.backup.record;

import io.etcdaws.backup.rules.ChangeFileTimeBounds;
import io.etcdaws.backup.rules.StoreClockReading;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.etcd.RevisionTimeEvidence;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.os.MonotonicClock;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dates the changes, and collects the {@link ChangeFileTimeBounds} that prove their times. Its clock runs with the monotonic clock, and is set only
 * after a comparison with the store's clock. It is thread-safe.
 */
final class ChangeTimestamper {
    private static final Logger log = LoggerFactory.getLogger(ChangeTimestamper.class);

    private static final int MOST_READS = 2000;
    private static final Duration SMALLEST_STEP = Duration.ofMillis(250);
    private static final Duration WHILE_CLOCKS_AGREE = Duration.ofMinutes(10);
    private static final Duration WHILE_CLOCKS_DIFFER = Duration.ofMinutes(1);

    /** Holds the reads through a quorum that gave one revision. The watch has kept up from the revision {@code watchedAfter} to this one. */
    private record Read(long revision, MonotonicTime firstAnswered, MonotonicTime lastAsked, long watchedAfter) {
        Read unwatched() {
            return new Read(revision, firstAnswered, lastAsked, revision);
        }
    }

    private final SnapshotRepository store;
    private final RevisionFirstSeenTimes revisionFirstSeenTimes;
    private final MonotonicClock clock;
    private final TreeMap<Long, Read> reads = new TreeMap<>();

    /** This is empty if the last read has failed. */
    private Optional<Read> previous = Optional.empty();

    private Duration offset;
    private Optional<Duration> storeAhead = Optional.empty();
    private MonotonicTime nextComparison = MonotonicTime.LONG_AGO;
    private long dated;
    private long datedFrom;

    ChangeTimestamper(SnapshotRepository store, RevisionFirstSeenTimes revisionFirstSeenTimes, MonotonicClock clock) {
        this.store = store;
        this.revisionFirstSeenTimes = revisionFirstSeenTimes;
        this.clock = clock;
        this.offset = wallOffset();
    }

    synchronized Instant timeOf(MonotonicTime time) {
        return time.toDate(offset);
    }

    /** Returns the time of a revision that the watch sends now. */
    synchronized Instant date(long revision) {
        Map.Entry<Long, Read> read = reads.ceilingEntry(revision);
        if (read != null && ChangeFileTimeBounds.isLate(read.getValue().firstAnswered(), clock.now())) {
            reads.put(read.getKey(), read.getValue().unwatched());
        }
        dated = revision;
        return timeOf(revisionFirstSeenTimes.timeOf(revision));
    }

    /** Notes that a read through a quorum has just given this revision. */
    synchronized void confirmed(long revision, MonotonicTime asked) {
        revisionFirstSeenTimes.saw(revision);
        MonotonicTime now = clock.now();
        long watchedAfter = previous.filter(
                        it -> ChangeFileTimeBounds.keptUp(it.lastAsked().until(now)))
                .map(Read::revision)
                .orElse(revision);
        Read first = reads.getOrDefault(revision, new Read(revision, now, asked, watchedAfter));
        previous = Optional.of(new Read(revision, first.firstAnswered(), asked, first.watchedAfter()));
        reads.put(revision, previous.get());
        if (reads.size() > MOST_READS) {
            reads.pollFirstEntry();
        }
    }

    synchronized void unconfirmed() {
        previous = Optional.empty();
    }

    /** Returns whether one more read would prove the times up to this revision. */
    synchronized boolean awaitsRead(long revision) {
        return previous.filter(it -> it.revision() < revision).isPresent();
    }

    /** Marks all earlier reads as unwatched, because a new watch gets those changes late, from etcd's history. */
    synchronized void watchBegins() {
        reads.replaceAll((_, read) -> read.unwatched());
        previous = Optional.empty();
    }

    /** Forgets the earlier reads. The read of the saved revision stays, because the next file says until when that revision was the latest. */
    synchronized void saved(long revision) {
        reads.headMap(revision).clear();
        revisionFirstSeenTimes.forgetUpTo(revision);
    }

    /** Asks the store for its time if a comparison is due. This call blocks. */
    void compareClocks() {
        MonotonicTime asked = clock.now();
        if (beginComparison(asked)) {
            try {
                Optional.of(new StoreClockReading(asked, store.now(), clock.now()))
                        .filter(StoreClockReading::isUsable)
                        .ifPresent(this::setClock);
            } catch (IOException e) {
                // The recording continues, because the changes matter more than their times.
                log.debug("cannot read the store's clock", e);
            }
        }
    }

    private synchronized boolean beginComparison(MonotonicTime now) {
        if (isStep(wallOffset())) {
            storeAhead = Optional.empty();
        }
        return storeAhead.isEmpty() || !now.isBefore(nextComparison);
    }

    private synchronized void setClock(StoreClockReading told) {
        Duration chosen = told.choose(wallOffset(), offset);
        if (isStep(chosen)) {
            // After a step of the clock, the earlier reads prove nothing, because the monotonic clock may have stood
            // still, too.
            reads.clear();
            previous = Optional.empty();
            datedFrom = dated + 1;
        }
        offset = chosen;
        Duration ahead = told.aheadOf(offset);
        if (!ahead.isZero() && storeAhead.orElse(Duration.ZERO).isZero()) {
            log.warn(
                    "the clocks of this node and of {} differ by {}, so --at refuses most times from now on. Correct the wrong one",
                    store,
                    ObservationText.duration(ahead.abs()));
        }
        storeAhead = Optional.of(ahead);
        nextComparison = told.answered().plus(ahead.isZero() ? WHILE_CLOCKS_AGREE : WHILE_CLOCKS_DIFFER);
    }

    private Duration wallOffset() {
        MonotonicTime now = clock.now();
        return now.offsetOf(clock.toWallClock(now));
    }

    private boolean isStep(Duration other) {
        return other.minus(offset).abs().compareTo(SMALLEST_STEP) > 0;
    }

    /** Returns the time bounds for the file that ends with this revision. */
    synchronized ChangeFileTimeBounds upTo(long last) {
        List<ChangeFileTimeBounds.Watched> watched = new ArrayList<>();
        List<RevisionTimeEvidence> shown = new ArrayList<>();
        for (Read read : reads.values()) {
            if (read.watchedAfter() < Math.min(last, read.revision())) {
                watched.add(new ChangeFileTimeBounds.Watched(read.watchedAfter() + 1, read.revision()));
            }
            if (read.revision() <= last) {
                shown.add(RevisionTimeEvidence.reached(read.revision(), timeOf(read.firstAnswered())));
                shown.add(RevisionTimeEvidence.notPassed(read.revision(), timeOf(read.lastAsked())));
            }
        }
        return storeAhead
                .map(ahead -> new ChangeFileTimeBounds(datedFrom, ahead, watched, shown))
                .orElse(ChangeFileTimeBounds.UNPROVEN);
    }
}
