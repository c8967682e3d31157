package io.etcdaws.membership.peersfile;

import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.files.SymlinkSafeFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * The members of this node that were rebuilt: one line with {@code MEMBER TIME} for each. The file is beside the peers file, because the
 * data directory is the one that fails.
 */
public final class RebuildHistory {
    private final Path path;

    public RebuildHistory(Path peersFile) {
        this.path = EtcdStartLock.beside(peersFile, ".rebuilds");
    }

    /** Returns how many members of this node were rebuilt recently. An attempt to rebuild the current member does not count. */
    public int countBefore(MemberId present, Instant now) {
        return recentExcept(present, now).size();
    }

    /** Records the rebuild of a member, and forgets the rebuilds that no longer count. */
    public void add(MemberId member, Instant now) throws IOException {
        List<String> lines = new ArrayList<>(recentExcept(member, now));
        lines.add(member + " " + now.truncatedTo(ChronoUnit.SECONDS));
        new SymlinkSafeFile(path).replace(String.join("\n", lines) + "\n");
    }

    private List<String> recentExcept(MemberId member, Instant now) {
        try {
            return new SymlinkSafeFile(path)
                    .readText(64 * SizeLimitedReader.KIB)
                    .lines()
                    .filter(line -> !line.startsWith(member + " ") && isRecent(line, now))
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    private static boolean isRecent(String line, Instant now) {
        String[] words = line.split(" ", 3);
        try {
            return words.length > 1
                    && Duration.between(Instant.parse(words[1]), now)
                                    .abs()
                                    .compareTo(StoppedEtcdExamination.REBUILDS_COUNT_FOR)
                            < 0;
        } catch (DateTimeParseException e) {
            return false;
        }
    }
}
