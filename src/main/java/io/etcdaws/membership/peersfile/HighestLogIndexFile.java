package io.etcdaws.membership.peersfile;

import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.StoppedMemberData;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.datadir.DataFiles;
import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.files.SymlinkSafeFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;

/** Keeps the highest log entry beside the peers file, as one line: {@code CLUSTER MEMBER ENTRY}. */
public final class HighestLogIndexFile implements HighestLogIndexStore {
    private record Line(Identity of, long entry) {}

    private final Path peersFile;
    private final DataFiles data;

    public HighestLogIndexFile(Path peersFile, DataFiles data) {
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
        new SymlinkSafeFile(path()).replace(of.cluster() + " " + of.member() + " " + entry + "\n");
    }

    /** Returns the noted entry of this member, or empty if the file is missing, cannot be read, or is about another member. */
    public Optional<StoppedMemberData.Noted> read(Identity of) {
        return line().filter(it -> it.of.equals(of))
                .map(it -> new StoppedMemberData.Noted(it.entry, path().toString()));
    }

    /** Returns the member that the file is about, or empty if the file is missing or cannot be read. */
    public Optional<Identity> member() {
        return line().map(Line::of);
    }

    private Optional<Line> line() {
        try {
            String[] words = new SymlinkSafeFile(path())
                    .readText(64 * SizeLimitedReader.KIB)
                    .strip()
                    .split("\\s+", 4);
            if (words.length < 3) {
                return Optional.empty();
            }
            Identity of = new Identity(MemberId.parseHex(words[1]), ClusterId.parseHex(words[0]));
            return Optional.of(new Line(of, Long.parseLong(words[2])));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    public void delete() throws IOException {
        DurableFiles.delete(path());
    }

    private Path path() {
        return EtcdStartLock.beside(peersFile, ".entry");
    }
}
