package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.restore.rules.LostBackupFiles;
import io.etcdaws.backup.rules.BackupOwnershipRules;
import io.etcdaws.backup.store.S3Versions;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.check.SafetyCheckResult;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.Retry;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Searches a backup for lost files with a {@link LostFileFinder}. It has no result in a set-up that can never search: a store without versions, or
 * a role that may not list them.
 */
public final class LostFileSearch {
    private static final Logger log = LoggerFactory.getLogger(LostFileSearch.class);

    /** For each request, so that a large backup does not end the search. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final Duration PAUSE = Duration.ofSeconds(2);

    private interface Scope {
        Optional<LostBackupFiles> find(S3Versions.Sender sender) throws IOException;
    }

    private final SnapshotStore store;
    private final Scope scope;

    private LostFileSearch(SnapshotStore store, Scope scope) {
        this.store = store;
        this.scope = scope;
    }

    /** Searches the backup that a command has opened, however it was named. */
    public static LostFileSearch in(GroupBackupLocation group) {
        return new LostFileSearch(
                group.store(), sender -> filesOf(group, sender).find());
    }

    /** For a URL at which no backup could be opened. The key is the {@code group.cluster-tag}. */
    public static LostFileSearch atEmptied(BackupUrl url, String key) {
        return new LostFileSearch(url.stores().apply(url.url()), sender -> findAt(url, key, sender));
    }

    /** For advice, which must not delay a command. It gives up at the first request that fails or hangs. */
    public Optional<SafetyCheckResult<LostBackupFiles>> run() {
        return search(LostFileSearch::inTime, log::debug);
    }

    /** For a command that depends on the result. It waits out a short fault, and warns if it can never search. */
    public Optional<SafetyCheckResult<LostBackupFiles>> runPatiently(Consumer<String> operator) {
        AtomicBoolean told = new AtomicBoolean();
        Predicate<Exception> waitsFor = failure -> {
            boolean mayPass = AwsCallException.mayPass(failure) && !(failure instanceof S3Versions.Unavailable);
            if (mayPass && !told.getAndSet(true)) {
                operator.accept(
                        "Waiting up to " + PATIENCE.toSeconds() + " s for the store: " + FileErrors.describe(failure));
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
        if (store.versions().isEmpty()) {
            return Optional.empty();
        }
        try {
            Optional<LostBackupFiles> loss = scope.find(sender);
            return Optional.of(
                    loss.isPresent() ? new SafetyCheckResult.Failed<>(loss.get()) : new SafetyCheckResult.Passed<>());
        } catch (S3Versions.Unavailable e) {
            // An operator's own role can lack the permission to list versions, and a restore must still work.
            operator.accept(LostBackupFiles.CANNOT_CHECK + e.getMessage());
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(new SafetyCheckResult.CouldNotRun<>(FileErrors.problem(e)));
        }
    }

    /** An emptied location no longer shows whether its URL names a group, but its versions do. */
    private static Optional<LostBackupFiles> findAt(BackupUrl url, String key, S3Versions.Sender sender)
            throws IOException {
        Optional<GroupBackupLocation> asGroup = url.asGroup();
        if (asGroup.isPresent()) {
            LostFileFinder files = emptiedFilesOf(asGroup.get(), key, sender);
            if (files.hasSnapshots()) {
                return files.find();
            }
        }
        SnapshotStore location = url.stores().apply(url.url());
        for (GroupBackupLocation below :
                GroupBackupLocation.in(versionsOf(location, sender).asOf(Instant.MAX))) {
            Optional<LostBackupFiles> loss = emptiedFilesOf(
                            new GroupBackupLocation(location, below.name()), key, sender)
                    .find();
            if (loss.isPresent()) {
                return loss;
            }
        }
        return Optional.empty();
    }

    private static LostFileFinder emptiedFilesOf(GroupBackupLocation group, String key, S3Versions.Sender sender)
            throws IOException {
        LostFileFinder all = filesOf(group, sender);
        return all.sharesWithClusterOf(key) ? filesOf(group.ownedBy(BackupOwnershipRules.withKey(key)), sender) : all;
    }

    private static LostFileFinder filesOf(GroupBackupLocation group, S3Versions.Sender sender) throws IOException {
        return new LostFileFinder(group, versionsOf(group.store(), sender));
    }

    private static S3Versions versionsOf(SnapshotStore store, S3Versions.Sender sender) {
        return store.versions().orElseThrow().through(sender);
    }
}
