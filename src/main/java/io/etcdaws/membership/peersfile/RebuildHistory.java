package io.etcdaws.membership.peersfile;

import static io.etcdaws.model.StoppedEtcdExamination.REBUILDS_COUNT_FOR;

import io.etcdaws.model.etcd.MemberId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The members of this node that were rebuilt: one line with {@code MEMBER TIME} for each. The file is beside the peers file, because the
 * data directory is the one that fails.
 */
public final class RebuildHistory {
    private final NoteFile file;

    public RebuildHistory(Path peersFile) {
        this.file = NoteFile.beside(peersFile, ".rebuilds");
    }

    /** Returns how many members of this node were rebuilt recently. An attempt to rebuild the current member does not count. */
    public int countBefore(MemberId present, Instant now) {
        return recentExcept(present, now).size();
    }

    /** Records the rebuild of a member, and forgets the rebuilds that no longer count. */
    public void add(MemberId member, Instant now) throws IOException {
        List<String> lines = new ArrayList<>(recentExcept(member, now));
        lines.add(member + " " + now.truncatedTo(ChronoUnit.SECONDS));
        file.write(String.join("\n", lines) + "\n");
    }

    private List<String> recentExcept(MemberId member, Instant now) {
        return file.read(String::lines)
                .ifKnown()
                .orElse(Stream.empty())
                .filter(line -> !line.startsWith(member + " ") && isRecent(line, now))
                .toList();
    }

    private static boolean isRecent(String line, Instant now) {
        String[] words = line.split(" ", 3);
        try {
            return words.length > 1 && NoteFile.isWithin(REBUILDS_COUNT_FOR, Instant.parse(words[1]), now);
        } catch (DateTimeParseException _) {
            return false;
        }
    }
}
