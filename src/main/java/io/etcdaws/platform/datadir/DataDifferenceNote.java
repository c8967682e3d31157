package io.etcdaws.platform.datadir;

import io.etcdaws.model.check.SafetyCheckResult;
import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.SymlinkGuard;
import io.etcdaws.platform.files.SymlinkSafeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;

/** Says that a member's data differs from that of a majority. It is in the member's directory, so it stays with data that is set aside. */
public record DataDifferenceNote(Path member) {
    public static DataDifferenceNote ofDatabase(Path database) {
        return new DataDifferenceNote(database.resolve("../..").normalize());
    }

    /** Its content is only for people, so no damage clears the data. Code that would trust the data must {@link #check} instead. */
    boolean isKnownToExist() {
        return switch (check()) {
            case SafetyCheckResult.Failed<Path> _ -> true;
            case SafetyCheckResult.Passed<Path> _, SafetyCheckResult.CouldNotRun<Path> _ -> false;
        };
    }

    /** Fails with the path of the note if there is one. */
    public SafetyCheckResult<Path> check() {
        try {
            Files.readAttributes(path(), BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return new SafetyCheckResult.Failed<>(path());
        } catch (NoSuchFileException _) {
            return new SafetyCheckResult.Passed<>();
        } catch (IOException e) {
            return new SafetyCheckResult.CouldNotRun<>(FileErrors.problem(e));
        }
    }

    void write(List<String> evidence) throws IOException {
        new SymlinkSafeFile(path())
                .replace("This data differs from that of the majority.\n" + String.join("\n", evidence) + "\n");
    }

    void delete() throws IOException {
        DurableFiles.delete(SymlinkGuard.resolve(member).resolve(path().getFileName()));
    }

    private Path path() {
        return member.resolve("etcd-aws-differs");
    }
}
