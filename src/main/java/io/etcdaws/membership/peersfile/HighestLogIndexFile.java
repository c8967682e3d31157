package io.etcdaws.membership.peersfile;

import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.StoppedMemberData;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.read.ReadResult.Absent;
import io.etcdaws.model.read.ReadResult.Known;
import io.etcdaws.model.read.ReadResult.Unreadable;
import io.etcdaws.platform.datadir.DataFiles;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Keeps the highest log entry beside the peers file, as one line: {@code CLUSTER MEMBER ENTRY VOLUME}. The volume may be missing. */
public final class HighestLogIndexFile implements HighestLogIndexStore {
    /** Stands for the member that etcd is about to create. One-shot mode exits before the ids are known. */
    private static final Identity NEXT = new Identity(new MemberId(0), new ClusterId(0));

    private record Line(Identity of, long entry, Optional<String> volume) {}

    private final NoteFile file;
    private final DataFiles data;

    public HighestLogIndexFile(Path peersFile, DataFiles data) {
        this.file = NoteFile.beside(peersFile, ".entry");
        this.data = data;
    }

    @Override
    public OptionalLong stampOfData() {
        try {
            return OptionalLong.of(data.stamp());
        } catch (IOException _) {
            return OptionalLong.empty();
        }
    }

    @Override
    public void note(Identity of, long entry) throws IOException {
        write(new Line(of, entry, volumeToNote()));
    }

    @Override
    public long lastApplied(Identity of) {
        long noted =
                line().filter(it -> it.of.equals(of)).map(Line::entry).ifKnown().orElse(0L);
        try (DatabaseFile database = new DatabaseFile(data.database())) {
            boolean isOwn = database.members().stream().anyMatch(it -> it.id().equals(of.member()));
            return isOwn ? Math.max(noted, database.appliedEntry()) : noted;
        } catch (IOException _) {
            return noted;
        }
    }

    /** Notes the volume before a start. On another volume than before, the log must grow before it counts as complete again. */
    public void noteVolume(StoppedMemberData stopped) throws IOException {
        long entry = stopped.noted().map(StoppedMemberData.Noted::entry).orElse(0L);
        boolean moved = stopped.noted().flatMap(StoppedMemberData.Noted::doubt).isPresent();
        Line line = new Line(stopped.of(), moved ? Math.max(entry, stopped.logged() + 1) : entry, volumeToNote());
        if ((moved || line.volume.isPresent()) && !line().equals(new Known<>(line))) {
            write(line);
        }
    }

    /** Forgets the member before a start without data, because a cluster that forms again can have the same ids. */
    public void noteNextMember() throws IOException {
        if (volumeToNote().isPresent()) {
            note(NEXT, 0);
        } else {
            DurableFiles.delete(file.path());
        }
    }

    /** If the id cannot be read, the noted one stays, because a note ends only on proof. */
    private Optional<String> volumeToNote() {
        try {
            return data.volume();
        } catch (IOException _) {
            return line().ifKnown().flatMap(Line::volume);
        }
    }

    private Optional<String> findDoubt(String volume) {
        try {
            return data.volume().equals(Optional.of(volume))
                    ? Optional.empty()
                    : Optional.of("it is no longer on volume " + volume);
        } catch (IOException _) {
            return Optional.of("it is unknown whether it is still on volume " + volume);
        }
    }

    private void write(Line line) throws IOException {
        String volume = line.volume.map(it -> " " + it).orElse("");
        file.write(line.of.cluster() + " " + line.of.member() + " " + line.entry + volume + "\n");
    }

    /**
     * Returns the note about this member, or empty if the file is missing, or is about another member.
     *
     * @param isNext whether etcd has created the member since the last start that one-shot mode has allowed
     */
    public Optional<StoppedMemberData.Noted> read(Identity of, boolean isNext) {
        return switch (line().filter(it -> it.of.equals(of) || (isNext && it.of.equals(NEXT)))) {
            case Known(Line(var _, var entry, var volume)) ->
                Optional.of(new StoppedMemberData.Noted(entry, volume.flatMap(this::findDoubt)));
            case Absent() -> Optional.empty();
            case Unreadable<?> _ ->
                Optional.of(new StoppedMemberData.Noted(0, Optional.of("the note of its last entry cannot be read")));
        };
    }

    /** Returns the member that the file is about, or empty if the file is missing or cannot be read. */
    public Optional<Identity> member() {
        return line().ifKnown().map(Line::of).filter(of -> !of.equals(NEXT));
    }

    private ReadResult<Line> line() {
        return file.read(text -> {
            String[] words = text.strip().split("\\s+", 5);
            return new Line(
                    new Identity(MemberId.parseHex(words[1]), ClusterId.parseHex(words[0])),
                    Long.parseLong(words[2]),
                    Stream.of(words).skip(3).findFirst().filter(it -> it.startsWith("vol-")));
        });
    }
}
