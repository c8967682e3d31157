package io.etcdaws.backup.store;

import io.etcdaws.platform.files.SizeLimitedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A note with the names that were last written into a large directory. A file system cannot list a part of a directory, as S3 can.
 *
 * <p>It is only a hint: earlier versions do not write it, and two writers may overwrite each other. So no failure is reported.
 */
record RecentFileIndex(Path note, Path directory) {
    private static final Logger log = LoggerFactory.getLogger(RecentFileIndex.class);
    private static final int MOST = 400;

    /** The noted files that exist and sort after a text, sorted; empty if there is no note. */
    Optional<List<String>> after(String text) {
        return Optional.of(read())
                .filter(names -> !names.isEmpty())
                .map(names -> names.stream()
                        .filter(name -> name.compareTo(text) > 0
                                && name.matches("[\\w.-]+")
                                && Files.exists(directory.resolve(name)))
                        .sorted()
                        .distinct()
                        .toList());
    }

    /** The noted files that are gone. */
    List<String> missing() {
        return read().stream()
                .filter(name -> name.matches("[\\w.-]+") && Files.notExists(directory.resolve(name)))
                .toList();
    }

    void add(String name) {
        List<String> names = new ArrayList<>(read());
        names.add(name);
        String text = String.join("\n", names.subList(Math.max(0, names.size() - MOST), names.size())) + "\n";
        try {
            DirectoryStore.createDirectories(note.resolveSibling(""));
            Files.writeString(
                    note,
                    text,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    LinkOption.NOFOLLOW_LINKS);
        } catch (IOException e) {
            log.debug("cannot write {}: {}", note, e.toString());
        }
    }

    private List<String> read() {
        try {
            return SizeLimitedReader.readText(note, SizeLimitedReader.MIB)
                    .lines()
                    .toList();
        } catch (IOException _) {
            return List.of();
        }
    }
}
