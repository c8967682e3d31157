package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.rules.restore.LostBackupFiles;
import io.etcdaws.backup.store.S3Versions;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.check.SafetyCheckResult;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.Retry;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Searches for lost files with a {@link LostFileFinder} in the backup that a URL names, or else in that of this node's group. It has no result
 * in a set-up that can never search: a store without versions, or a role that may not read them.
 */
public record LostFileSearch(Function<URI, SnapshotStore> stores, Optional<URI> url, Optional<SnapshotRepository> own) {
    private static final Logger log = LoggerFactory.getLogger(LostFileSearch.class);

    /** For each request, so that a large backup does not end the search. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final Duration PAUSE = Duration.ofSeconds(2);

    /** For advice, which must not delay a command. It gives up at the first request that fails or hangs. */
    public Optional<SafetyCheckResult<LostBackupFiles>> run() {
        return search(LostFileSearch::inTime, log::debug);
    }

    /** For a command that depends on the result. It waits out a short fault, and warns if it can never search. */
    public Optional<SafetyCheckResult<LostBackupFiles>> runPatiently(Consumer<String> operator) {
        AtomicBoolean told = new AtomicBoolean();
        Predicate<Exception> waitsFor = failure -> {
            boolean mayPass = AwsCallException.mayPass(failure) && !S3Versions.areUnavailable(failure);
            if (mayPass && !told.getAndSet(true)) {
                operator.accept("Waiting up to " + PATIENCE.toSeconds() + " s for the store: " + failure.getMessage());
            }
            return mayPass;
        };
        return search(
                new S3Versions.Sender() {
                    @Override
                    public <T> T send(Retry.Attempt<T, IOException> request) throws IOException {
                        return Retry.within(PATIENCE, PAUSE).call(request, waitsFor);
                    }
                },
                operator);
    }

    private static <T> T inTime(Retry.Attempt<T, IOException> request) throws IOException {
        String late = "the store has not answered a request for old versions within " + PATIENCE.toSeconds() + " s";
        return Threads.within("lost-files", PATIENCE, late, request::run);
    }

    private Optional<SafetyCheckResult<LostBackupFiles>> search(S3Versions.Sender sender, Consumer<String> operator) {
        if (url.map(stores)
                .or(() -> own.map(it -> it.group().store()))
                .flatMap(SnapshotStore::versions)
                .isEmpty()) {
            return Optional.empty();
        }
        try {
            Optional<LostBackupFiles> loss = url.isPresent()
                    ? findAt(url.get(), sender)
                    : filesOf(own.orElseThrow().group(), sender).find();
            return Optional.of(
                    loss.isPresent() ? new SafetyCheckResult.Failed<>(loss.get()) : new SafetyCheckResult.Passed<>());
        } catch (IOException e) {
            if (S3Versions.areUnavailable(e)) {
                // Roles of earlier releases may not list versions, and a restore must work with them, too.
                operator.accept(LostBackupFiles.CANNOT_CHECK + e.getMessage());
                return Optional.empty();
            }
            return Optional.of(new SafetyCheckResult.CouldNotRun<>(FileErrors.problem(e)));
        }
    }

    /** An emptied location no longer shows whether its URL names a group, but its versions do. */
    private Optional<LostBackupFiles> findAt(URI named, S3Versions.Sender sender) throws IOException {
        Optional<GroupBackupLocation> asGroup = new BackupUrl(named, stores).asGroup();
        if (asGroup.isPresent()) {
            LostFileFinder files = filesOf(asGroup.get(), sender);
            if (files.hasSnapshots()) {
                return files.find();
            }
        }
        SnapshotStore location = stores.apply(named);
        for (GroupBackupLocation below :
                GroupBackupLocation.in(versionsOf(location, sender).asOf(Instant.MAX))) {
            Optional<LostBackupFiles> loss = filesOf(new GroupBackupLocation(location, below.name()), sender)
                    .find();
            if (loss.isPresent()) {
                return loss;
            }
        }
        return Optional.empty();
    }

    private static LostFileFinder filesOf(GroupBackupLocation group, S3Versions.Sender sender) throws IOException {
        return new LostFileFinder(group, versionsOf(group.store(), sender));
    }

    private static S3Versions versionsOf(SnapshotStore store, S3Versions.Sender sender) {
        return store.versions().orElseThrow().through(sender);
    }
}
