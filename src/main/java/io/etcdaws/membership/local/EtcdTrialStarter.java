package io.etcdaws.membership.local;

import io.etcdaws.membership.rules.data.DataDamageRules;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.StoppedMemberData;
import io.etcdaws.model.TrialStartResult;
import io.etcdaws.model.TrialStartResult.Outcome;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.platform.datadir.DataFiles;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.datadir.ScratchEtcdProcess;
import io.etcdaws.platform.files.ScratchPlaceCheck;
import io.etcdaws.platform.os.ChildProcess;
import io.etcdaws.platform.os.ProgramLocator;
import io.etcdaws.platform.os.Retry;
import io.etcdaws.platform.os.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Tries whether the installed etcd starts with a copy of this node's data. */
public record EtcdTrialStarter(Path program) {
    private static final Duration TIME_TO_START = Duration.ofMinutes(2);

    /** How long the scratch etcd must keep running, because etcd applies the rest of its log after it has opened its sockets. */
    private static final Duration TIME_TO_APPLY = Duration.ofSeconds(1);

    /** The disk space that a trial needs besides the copy. Each of the two scratch etcds reserves two files for its log. */
    private static final long SPARE_BYTES = 300_000_000;

    public static Optional<EtcdTrialStarter> withInstalledEtcd() {
        return ProgramLocator.find("etcd").map(EtcdTrialStarter::new);
    }

    /** Starts a scratch etcd with a copy of the data, and judges the result. Throws if the trial cannot be made, or does not end. */
    public TrialStartResult run(DataFiles files, StoppedMemberData data) throws IOException {
        String version = version();
        try (ScratchDirectory scratch = ScratchDirectory.in(placeFor(files))) {
            Path copy = scratch.path().resolve("copy");
            files.copyAsOtherCluster(data.of().cluster(), copy);
            Optional<String> error = errorWith(copy, TIME_TO_APPLY);
            return error.isEmpty()
                    ? new TrialStartResult(Outcome.STARTS, version, "")
                    : DataDamageRules.judge(
                            data, version, error.get(), errorWith(scratch.path().resolve("empty"), Duration.ZERO));
        }
    }

    /** Returns the version of the installed etcd, with its patch level. */
    public String version() throws IOException {
        String said = ChildProcess.run(
                        EtcdSnapshotTool.process(List.of(program.toString(), "--version")),
                        Duration.ofSeconds(30),
                        "Check the installation of etcd")
                .output();
        return EtcdVersion.printedIn(said).orElseThrow(() -> new IOException(program + " does not tell its version"));
    }

    private static Path placeFor(DataFiles files) throws IOException {
        long needed = files.bytes() + SPARE_BYTES;
        Optional<Problem> obstacle = ScratchPlaceCheck.findObstacle(ScratchDirectory.ON_DISK);
        Stream<Path> places = obstacle.isEmpty()
                ? Stream.of(ScratchDirectory.ON_DISK, files.directory())
                : Stream.of(files.directory());
        return places.filter(place -> Files.isWritable(place) && place.toFile().getUsableSpace() >= needed)
                .findFirst()
                .orElseThrow(() -> new IOException(obstacle.map(Problem::toString)
                        .orElse("neither " + ScratchDirectory.ON_DISK + " nor etcd's data directory has "
                                + ObservationText.size(needed) + " free for a copy")));
    }

    /** Starts a scratch etcd and returns the error with which it exits, or empty if it still runs {@code afterStart} after opening its sockets. */
    Optional<String> errorWith(Path data, Duration afterStart) throws IOException {
        try (ScratchEtcdProcess etcd = ScratchEtcdProcess.startToReplay(program, data)) {
            awaitSocketsOrEnd(etcd);
            return etcd.errorWithin(afterStart).map(it -> it.replace(data + "/", ""));
        }
    }

    private static void awaitSocketsOrEnd(ScratchEtcdProcess etcd) throws IOException {
        Retry retry = Retry.within(TIME_TO_START, Duration.ofMillis(50));
        while (etcd.runs() && !etcd.listens()) {
            if (!retry.pause()) {
                throw new IOException("a scratch etcd did not start within " + ObservationText.duration(TIME_TO_START));
            }
        }
    }
}
