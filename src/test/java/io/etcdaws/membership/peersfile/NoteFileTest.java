package io.etcdaws.membership.peersfile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.read.ReadResult.Absent;
import io.etcdaws.model.read.ReadResult.Known;
import io.etcdaws.model.read.ReadResult.Unreadable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NoteFileTest {
    @TempDir
    Path directory;

    private NoteFile note() {
        return NoteFile.beside(directory.resolve("etcd-peers"), ".note");
    }

    private ReadResult<Integer> read() {
        return note().read(Integer::parseInt);
    }

    @Test
    void aNoteThatWasWrittenIsKnown() throws IOException {
        note().write("7");
        assertEquals(new Known<>(7), read());
    }

    @Test
    void aMissingNoteIsAbsent() {
        assertEquals(new Absent<>(), read());
        assertEquals(new Absent<>(), new NoteFile(directory.resolve("missing/note")).read(Integer::parseInt));
    }

    @Test
    void aNoteThatCannotBeParsedIsUnreadable() throws IOException {
        note().write("");
        assertEquals(new Unreadable<>(note().path() + " has an unknown format"), read());
    }

    @Test
    void aDirectoryOrABrokenLinkInItsPlaceIsUnreadable() throws IOException {
        Files.createDirectory(note().path());
        assertInstanceOf(Unreadable.class, read());

        Files.delete(note().path());
        Files.createSymbolicLink(note().path(), directory.resolve("missing"));
        assertInstanceOf(Unreadable.class, read());
    }
}
