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
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Keeps the highest log entry beside the peers file, as one line: {@code CLUSTER MEMBER ENTRY VOLUME}. The volume may be missing. */
public final class HighestLogIndexFile implements HighestLogIndexStore {
    /** Stands for the member that etcd is about to create. One-shot mode exits before the ids are known. */
    private static final Identity NEXT = new Identity(new MemberId(0), new ClusterId(0));

    private record Line(Identity of, long entry, Optional<String> volume) {}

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
        write(new Line(of, entry, data.volume()));
    }

    /** Notes the volume before a start. On another volume than before, the log must grow before it counts as complete again. */
    public void noteVolume(StoppedMemberData stopped) throws IOException {
        long entry = stopped.noted().map(StoppedMemberData.Noted::entry).orElse(0L);
        boolean moved = stopped.noted().flatMap(StoppedMemberData.Noted::doubt).isPresent();
        Line line = new Line(stopped.of(), moved ? Math.max(entry, stopped.logged() + 1) : entry, data.volume());
        if ((moved || line.volume.isPresent()) && !line().equals(Optional.of(line))) {
            write(line);
        }
    }

    /** Forgets the member before a start without data, because a cluster that forms again can have the same ids. */
    public void noteNextMember() throws IOException {
        if (data.volume().isPresent()) {
            note(NEXT, 0);
        } else {
            DurableFiles.delete(path());
        }
    }

    private void write(Line line) throws IOException {
        String volume = line.volume.map(it -> " " + it).orElse("");
        new SymlinkSafeFile(path())
                .replace(line.of.cluster() + " " + line.of.member() + " " + line.entry + volume + "\n");
    }

    /**
     * Returns the note about this member, or empty if the file is missing, or is about another member.
     *
     * @param isNext whether etcd has created the member since the last start that one-shot mode has allowed
     */
    public Optional<StoppedMemberData.Noted> read(Identity of, boolean isNext) {
        Optional<Line> line = line();
        if (line.isEmpty() && Files.exists(path(), LinkOption.NOFOLLOW_LINKS)) {
            return Optional.of(new StoppedMemberData.Noted(
                    0, Optional.of("the note of its last entry cannot be read"), path().toString()));
        }
        return line.filter(it -> it.of.equals(of) || (isNext && it.of.equals(NEXT)))
                .map(it -> new StoppedMemberData.Noted(
                        it.entry,
                        it.volume
                                .filter(any -> !it.volume.equals(data.volume()))
                                .map(volume -> "it is no longer on volume " + volume),
                        path().toString()));
    }

    /** Returns the member that the file is about, or empty if the file is missing or cannot be read. */
    public Optional<Identity> member() {
        return line().map(Line::of).filter(of -> !of.equals(NEXT));
    }

    private Optional<Line> line() {
        try {
            String[] words = new SymlinkSafeFile(path())
                    .readText(64 * SizeLimitedReader.KIB)
                    .strip()
                    .split("\\s+", 5);
            if (words.length < 3) {
                return Optional.empty();
            }
            Identity of = new Identity(MemberId.parseHex(words[1]), ClusterId.parseHex(words[0]));
            return Optional.of(new Line(
                    of,
                    Long.parseLong(words[2]),
                    Stream.of(words).skip(3).findFirst().filter(it -> it.startsWith("vol-"))));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private Path path() {
        return EtcdStartLock.beside(peersFile, ".entry");
    }
}
