package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.rules.DataName;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.snapshot.SnapshotFile;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.os.ProcessUser;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Knows how other tools leave a backup on a disk: which files in a directory are snapshots, so that the operator can name one. */
final class OtherToolsBackup {
    /** Enough for a directory of several clusters, each with its copies of a data directory. */
    private static final int DEEPEST = 7;

    /** The operator may have named any directory, so the search ends after this many files. */
    private static final int MOST_FILES = 20_000;

    private static final int MOST_ADVISED = 3;

    private record Found(Path file, FileTime changed) {}

    private record Choice(String text, Path path) {}

    private final Path directory;
    private final List<Found> files = new ArrayList<>();
    private boolean isComplete = true;

    private OtherToolsBackup(Path directory) {
        this.directory = directory;
    }

    /** Says what to name in place of a directory. */
    static Problem whatToNameIn(Path directory, RestoreRequest request) throws IOException {
        OtherToolsBackup backup = new OtherToolsBackup(directory);
        backup.list();
        return backup.advise(request)
                .orElseGet(() -> Problem.of(directory + " is a directory, and no file in it can be restored as it is"
                        + backup.unread() + ". Name the file with the snapshot, also if it is packed or encrypted"));
    }

    /** The same for a directory that was read as a location of etcd-aws. Returns empty if it is one, or if it has nothing better to name. */
    static Optional<Problem> whatToNameAt(URI location, RestoreRequest request) throws IOException {
        if (!"file".equals(location.getScheme())) {
            return Optional.empty();
        }
        Path directory = Path.of(location.getPath());
        OtherToolsBackup backup = new OtherToolsBackup(directory);
        backup.list();
        boolean isLocation = backup.groups().anyMatch(it -> it.equals(directory) || directory.equals(it.getParent()));
        return isLocation ? Optional.empty() : backup.advise(request);
    }

    private void list() throws IOException {
        Files.walkFileTree(directory, Set.of(FileVisitOption.FOLLOW_LINKS), DEEPEST, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile() && attributes.size() > 0) {
                    files.add(new Found(file, attributes.lastModifiedTime()));
                }
                isComplete &= files.size() < MOST_FILES && !attributes.isDirectory();
                return files.size() < MOST_FILES ? FileVisitResult.CONTINUE : FileVisitResult.TERMINATE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) {
                isComplete = false;
                return FileVisitResult.CONTINUE;
            }
        });
    }

    /** The operator chooses, because only the names of the files can tell their clusters. */
    private Optional<Problem> advise(RestoreRequest request) {
        // A single snapshot of a group would lack the recorded changes.
        List<Choice> choices = (groups().findAny().isPresent()
                        ? groups().map(it -> new Choice("the backup of this group", it))
                        : files.stream()
                                .sorted(Comparator.comparing(Found::changed)
                                        .thenComparing(Found::file)
                                        .reversed())
                                .filter(it -> isSnapshot(it.file()))
                                .map(it -> new Choice(
                                        "the file that was last changed at "
                                                + it.changed().toInstant().truncatedTo(ChronoUnit.SECONDS),
                                        it.file())))
                .limit(MOST_ADVISED + 1)
                .toList();
        Fix fix = Fix.NONE;
        for (Choice choice : choices.subList(0, Math.min(choices.size(), MOST_ADVISED))) {
            fix = fix.then(
                    (fix.isEmpty() ? "name " : "or name ") + choice.text(),
                    commandFor(choice.path().toString(), request));
        }
        String more = choices.size() > MOST_ADVISED ? " with more than " + MOST_ADVISED + " backups" : "";
        return choices.isEmpty()
                ? Optional.empty()
                : Optional.of(new Problem(directory + " is a directory" + more + unread(), fix));
    }

    private String unread() {
        return isComplete ? "" : ". User " + ProcessUser.name() + " could not search all of it";
    }

    private Stream<Path> groups() {
        return files.stream()
                .flatMap(it -> groupOf(it.file()).stream())
                .distinct()
                .sorted();
    }

    private static ShellCommand commandFor(String source, RestoreRequest request) {
        return request.withData(DataName.parse(source), PointInTime.LATEST).commandLine();
    }

    /** Returns the directory of the group if the file is a snapshot in a backup of etcd-aws. */
    private static Optional<Path> groupOf(Path file) {
        int names = file.getNameCount();
        boolean isStored = names > 2
                && file.toString().endsWith(RestoreSourceResolver.DATA)
                && SnapshotId.parse(file.subpath(names - 2, names).toString().replace(RestoreSourceResolver.DATA, ""))
                        .isPresent();
        return isStored ? Optional.of(file.resolve("../..").normalize()) : Optional.empty();
    }

    /** etcdctl writes a snapshot to a {@code .part} file first, and a member receives one as a {@code .snap.db} file. */
    private boolean isSnapshot(Path file) {
        try {
            return !String.valueOf(file.getFileName()).matches(".*\\.part|\\p{XDigit}{16}\\.snap\\.db|db\\.tmp.*")
                    && SnapshotFile.isSnapshot(file);
        } catch (IOException _) {
            isComplete = false;
            return false;
        }
    }
}
