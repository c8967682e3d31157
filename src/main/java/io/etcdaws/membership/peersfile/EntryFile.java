package io.etcdaws.membership.peersfile;

import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.StoppedData;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.datadir.DataFiles;
import io.etcdaws.platform.files.LimitedFile;
import io.etcdaws.platform.files.SharedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;

/** Keeps the highest log entry beside the peers file, as one line: {@code CLUSTER MEMBER ENTRY}. */
public final class EntryFile implements EntryStore {
    private final Path peersFile;
    private final DataFiles data;

    public EntryFile(Path peersFile, DataFiles data) {
        this.peersFile = peersFile;
        this.data = data;
    }

    @Override
    public OptionalLong stampOfData() {
        try {
            return OptionalLong.of(data.stamp());
        } catch (IOException e) {
            return OptionalLong.empty();
        }
    }

    @Override
    public void note(Identity of, long entry) throws IOException {
        new SharedFile(path()).replace(of.cluster() + " " + of.member() + " " + entry + "\n");
    }

    /** Empty if the file is missing, cannot be read, or is about another member. */
    public Optional<StoppedData.Noted> read(Identity of) {
        try {
            String[] words = new SharedFile(path())
                    .readText(64 * LimitedFile.KIB)
                    .strip()
                    .split("\\s+", 4);
            return words.length >= 3
                            && of.equals(new Identity(MemberId.parseHex(words[1]), ClusterId.parseHex(words[0])))
                    ? Optional.of(new StoppedData.Noted(Long.parseLong(words[2]), path().toString()))
                    : Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    public void delete() throws IOException {
        Files.deleteIfExists(path());
    }

    private Path path() {
        return StartLock.beside(peersFile, ".entry");
    }
}
