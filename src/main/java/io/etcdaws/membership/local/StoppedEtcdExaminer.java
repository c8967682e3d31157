package io.etcdaws.membership.local;

import io.etcdaws.membership.peersfile.ActivityLock;
import io.etcdaws.membership.peersfile.EtcdStartLock;
import io.etcdaws.membership.peersfile.HighestLogIndexFile;
import io.etcdaws.membership.peersfile.LastEtcdStartFile;
import io.etcdaws.membership.peersfile.RebuildHistory;
import io.etcdaws.membership.peersfile.RestoreConfirmationFile;
import io.etcdaws.membership.rules.data.DataDamageRules;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.StoppedMemberData;
import io.etcdaws.model.TrialStartResult;
import io.etcdaws.model.TrialStartResult.Outcome;
import io.etcdaws.model.etcd.EtcdExitErrorParser;
import io.etcdaws.model.read.ReadResult.Absent;
import io.etcdaws.model.read.ReadResult.Known;
import io.etcdaws.model.read.ReadResult.Unreadable;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.datadir.DamagedSnapshotException;
import io.etcdaws.platform.datadir.DataFiles;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.datadir.EtcdLogTail;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Examines this node's data while etcd is stopped, and looks for the reason why etcd has stopped. */
public final class StoppedEtcdExaminer {
    private static final Logger log = LoggerFactory.getLogger(StoppedEtcdExaminer.class);

    private record Reading(StoppedMemberData data, long stamp) {}

    private final EtcdData data;
    private final DataFiles files;
    private final Path peersFile;
    private final HighestLogIndexFile entries;
    private final Optional<Path> etcdLog;
    private Optional<Reading> reading = Optional.empty();

    /** Whether this process decides about a start of etcd. Such a process never relies on a failed trial of an earlier process. */
    private boolean decidesStart;

    /** This process's trial of the files as they were last read. */
    private Optional<TrialStartResult> trial = Optional.empty();

    public StoppedEtcdExaminer(Settings settings) {
        this(
                settings.local().dataDirectory().data(),
                settings.local().peersFile().path(),
                settings.local().etcdLog());
    }

    public StoppedEtcdExaminer(EtcdData data, Path peersFile, Optional<Path> etcdLog) {
        this.data = data;
        this.files = data.files();
        this.peersFile = peersFile;
        this.entries = new HighestLogIndexFile(peersFile, files);
        this.etcdLog = etcdLog;
    }

    synchronized Optional<StoppedMemberData> stoppedData() {
        return readWithNote();
    }

    /** Reads the data and the note of its highest log entry. */
    private Optional<StoppedMemberData> readWithNote() {
        return read().map(it -> withNote(it.data));
    }

    private StoppedMemberData withNote(StoppedMemberData stopped) {
        try {
            return stopped.with(entries.read(stopped.of(), data.isNewerThanNote()));
        } catch (IOException _) {
            return stopped.with(entries.read(stopped.of(), true));
        }
    }

    /** Adds an examination of the data to the observation of a member. A proxy has no data to examine. */
    public Observation addTo(Observation seen, DecisionPolicy policy) {
        return policy.role() == DecisionPolicy.Role.MEMBER ? seen.with(examine()) : seen;
    }

    public synchronized StoppedEtcdExamination examine() {
        Instant now = Threads.wallClock();
        Optional<StoppedMemberData> stopped = readWithNote();
        Optional<TrialStartResult> latest =
                decidesStart ? trial : stopped.flatMap(this::failedStart).flatMap(LastEtcdStartFile::trial);
        Optional<String> error = justStarted() && !etcdRuns()
                ? EtcdExitErrorParser.in(new EtcdLogTail(etcdLog).recentLines())
                : Optional.empty();
        return new StoppedEtcdExamination(
                stopped.flatMap(it -> DataDamageRules.find(it, latest, error)),
                error,
                files.freeSpace(),
                stopped.filter(StoppedMemberData::hasShortLog).isPresent(),
                stopped.flatMap(StoppedMemberData::rolledBackFrom),
                latest,
                new StoppedEtcdExamination.Notes(
                        identity()
                                .map(own -> new RebuildHistory(peersFile).countBefore(own.member(), now))
                                .orElse(0),
                        new EtcdStartLock(peersFile).startedSinceBoot(now),
                        entries.member(),
                        new RestoreConfirmationFile(peersFile).isRecent(now),
                        // Periodic mode would release its own lock by looking at it.
                        decidesStart && ActivityLock.ofPeriodicMode(peersFile).state() == ActivityLock.State.HELD),
                stopped.stream().mapToLong(StoppedMemberData::logged).findFirst());
    }

    /** Tests whether the data is the cause if etcd has just failed to start with it. The test may take minutes. */
    public synchronized void tryData(Optional<EtcdTrialStarter> etcd) {
        decidesStart = true;
        Optional<Reading> now = read();
        Optional<LastEtcdStartFile> failed = now.flatMap(it -> failedStart(it.data));
        if (failed.isEmpty() || trial.isPresent() || !justStarted()) {
            return;
        }
        // With a wrong setting, etcd fails every few seconds, and does not touch its files.
        trial = failed.filter(last -> last.stamp() == now.get().stamp)
                .flatMap(LastEtcdStartFile::trial)
                .filter(earlier -> earlier.outcome() == Outcome.STARTS)
                .or(() -> Optional.of(runTrial(etcd, now.get().data)));
    }

    private TrialStartResult runTrial(Optional<EtcdTrialStarter> etcd, StoppedMemberData stopped) {
        log.info("etcd has not served since its last start; checking whether its data is the cause");
        try {
            return etcd.isPresent() ? etcd.get().run(files, stopped) : readAllKeys(stopped);
        } catch (IOException e) {
            return TrialStartResult.unknown(FileErrors.describe(e));
        }
    }

    /** Checks the data if no etcd is installed, as in a container. Only a broken database then counts as damage. */
    private TrialStartResult readAllKeys(StoppedMemberData stopped) throws IOException {
        if (files.database().toFile().length() > 0) {
            try (DatabaseFile database = new DatabaseFile(files.database())) {
                database.visit("key", (_, _) -> true);
            } catch (DamagedSnapshotException _) {
                return DataDamageRules.judge(stopped, "", "a page of the database is not valid", Optional.empty());
            }
        }
        return TrialStartResult.unknown("etcd is neither on the PATH nor in /usr/local/bin");
    }

    /** Notes the last entry of etcd's log, so that the next start can tell whether this start has failed. */
    public synchronized void recordStart() {
        Optional<Reading> now = read();
        try {
            if (now.isPresent()) {
                StoppedMemberData stopped = now.get().data;
                new LastEtcdStartFile(stopped.of().member().toString(), stopped.logged(), now.get().stamp, trial)
                        .write(peersFile);
                entries.noteVolume(stopped.with(entries.read(stopped.of(), true)));
            } else if (data.inspect().directory().isEmpty()) {
                entries.noteNextMember();
            }
        } catch (IOException _) {
            // etcd must start anyway. A rebuild would need to write here, too.
        }
    }

    private Optional<LastEtcdStartFile> failedStart(StoppedMemberData stopped) {
        return switch (LastEtcdStartFile.read(peersFile).filter(last -> last.isStill(stopped))) {
            case Known(var last) -> Optional.of(last);
            // A failed start can lead to a rebuild, so it needs proof. The next start writes the note again.
            case Absent(), Unreadable<?> _ -> Optional.empty();
        };
    }

    /** Reads etcd's files, or returns empty if etcd runs or they cannot be read. Forgets the last trial if the files have changed. */
    private Optional<Reading> read() {
        Optional<Reading> now = identity().flatMap(this::readUnlessKnown);
        if (!now.equals(reading)) {
            reading = now;
            trial = Optional.empty();
        }
        return now;
    }

    private Optional<Reading> readUnlessKnown(Identity own) {
        try {
            if (data.isInUse()) {
                return Optional.empty();
            }
            long stamp = files.stamp();
            if (reading.isPresent() && reading.get().stamp == stamp) {
                return reading;
            }
            return Optional.of(new Reading(readFiles(own), stamp));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** Reads the database before the log. If etcd starts in between, the log only gets longer, and so does not look too short. */
    private StoppedMemberData readFiles(Identity own) throws IOException {
        long applied = 0;
        String version = "";
        try (DatabaseFile database = new DatabaseFile(files.database())) {
            applied = database.appliedEntry();
            version = database.clusterVersion();
        } catch (DamagedSnapshotException | NoSuchFileException _) {
            // etcd judges that.
        }
        return new StoppedMemberData(
                own, files.lastEntry(), applied, version, applied == 0 && files.mayLackMount(), Optional.empty());
    }

    private Optional<Identity> identity() {
        return data.inspect().directory().identity();
    }

    private boolean justStarted() {
        return new EtcdStartLock(peersFile).startedShortlyBefore(Threads.wallClock());
    }

    boolean etcdRuns() {
        try {
            return data.isInUse();
        } catch (IOException _) {
            return false;
        }
    }
}
