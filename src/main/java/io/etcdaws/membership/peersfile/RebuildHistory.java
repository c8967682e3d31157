package io.etcdaws.membership.peersfile;

import static io.etcdaws.model.StoppedEtcdExamination.REBUILDS_COUNT_FOR;

import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.read.ReadResult.Absent;
import io.etcdaws.model.read.ReadResult.Known;
import io.etcdaws.model.read.ReadResult.Unreadable;
import java.io.IOException;
import java.nio.file.Path;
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
        return switch (file.read(String::lines)) {
            case Known(var lines) ->
                lines.filter(line -> !line.startsWith(member + " ") && isRecent(line, now))
                        .toList();
            // The count only ends a series of rebuilds. Each one keeps the data, and must write this note first.
            case Absent(), Unreadable<?> _ -> List.of();
        };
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
