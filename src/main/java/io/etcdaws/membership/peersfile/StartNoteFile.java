package io.etcdaws.membership.peersfile;

import io.etcdaws.model.ObservationText;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.StartNote;
import io.etcdaws.model.read.ReadResult.Absent;
import io.etcdaws.model.read.ReadResult.Known;
import io.etcdaws.model.read.ReadResult.Unreadable;
import io.etcdaws.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Keeps a {@link StartNote} beside the peers file, as one line: {@code CLUSTER DETAIL}. */
public final class StartNoteFile {
    private final NoteFile file;

    public StartNoteFile(Path peersFile, StartNote.Kind kind) {
        this.file = NoteFile.beside(peersFile, "." + ObservationText.name(kind));
    }

    /** Returns the note, unless its file is known to be missing. A file or directory that cannot be read counts, because the note protects writes. */
    public Optional<StartNote> read() {
        String name = file.path().toAbsolutePath().toString();
        return switch (file.read(text -> parse(text, name))) {
            case Known(var note) -> Optional.of(note);
            case Absent() -> Optional.empty();
            case Unreadable<?> _ -> Optional.of(new StartNote(Optional.empty(), "", name));
        };
    }

    private static StartNote parse(String text, String name) {
        // Without the end of its line, the id may be cut off, and would seem to be that of another cluster.
        String[] words = (text.endsWith("\n") ? text : "").split("\\s", 2);
        return new StartNote(Optional.of(ClusterId.parseHex(words[0])), words[1].strip(), name);
    }

    public void write(ClusterId cluster, String detail) throws IOException {
        file.write((cluster + " " + detail).strip() + "\n");
    }

    public void delete() throws IOException {
        DurableFiles.delete(file.path());
    }
}
