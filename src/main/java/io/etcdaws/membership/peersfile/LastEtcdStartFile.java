package io.etcdaws.membership.peersfile;

import io.etcdaws.model.StoppedMemberData;
import io.etcdaws.model.TrialStartResult;
import io.etcdaws.model.read.ReadResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The data with which etcd was last allowed to start, in a file beside the peers file. docs/maintainers/formats.md has the format.
 *
 * @param logged the last entry of the data's log
 * @param stamp changes whenever one of the data's files does
 * @param trial the test of the data before that start, if there was one
 */
public record LastEtcdStartFile(String member, long logged, long stamp, Optional<TrialStartResult> trial) {
    private static final String ENDING = ".start";

    public static ReadResult<LastEtcdStartFile> read(Path peersFile) {
        return NoteFile.beside(peersFile, ENDING).read(LastEtcdStartFile::parse);
    }

    private static LastEtcdStartFile parse(String text) {
        String[] data = text.lines().toList().getFirst().split(" ", -1);
        Optional<TrialStartResult> trial = text.lines()
                .skip(1)
                .findFirst()
                .map(line -> line.split(" ", 3))
                .map(words -> new TrialStartResult(TrialStartResult.Outcome.valueOf(words[0]), words[1], words[2]));
        return new LastEtcdStartFile(data[0], Long.parseLong(data[1]), Long.parseLong(data[2]), trial);
    }

    public void write(Path peersFile) throws IOException {
        String text = member + " " + logged + " " + stamp + "\n"
                + trial.map(it -> it.outcome() + " " + it.version() + " " + it.detail() + "\n")
                        .orElse("");
        NoteFile.beside(peersFile, ENDING).write(text);
    }

    /** Returns whether etcd has logged nothing since this start. If so, it has not served: each etcd that serves logs an entry about itself. */
    public boolean isStill(StoppedMemberData data) {
        return member.equals(data.of().member().toString()) && logged == data.logged();
    }
}
