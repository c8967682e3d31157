package io.etcdaws.membership.peersfile;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.ForcedStartNote;
import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.files.SymlinkSafeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;

/** Keeps the {@link ForcedStartNote} beside the peers file, as the id of the cluster. */
public final class ForcedStartFile {
    private final SymlinkSafeFile file;

    public ForcedStartFile(Path peersFile) {
        this.file = new SymlinkSafeFile(EtcdStartLock.beside(peersFile, ".forced"));
    }

    /** Returns the note, unless its file is known to be missing. A file or directory that cannot be read counts, because the note protects writes. */
    public Optional<ForcedStartNote> read() {
        return Files.notExists(file.path(), LinkOption.NOFOLLOW_LINKS)
                ? Optional.empty()
                : Optional.of(new ForcedStartNote(
                        readCluster(), file.path().toAbsolutePath().toString()));
    }

    private Optional<ClusterId> readCluster() {
        try {
            // Without the end of its line, the id may be cut off, and would seem to be that of another cluster.
            return file.read()
                    .filter(text -> text.endsWith("\n"))
                    .map(text -> ClusterId.parseHex(text.split("\\s", 2)[0]));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    public void write(ClusterId cluster) throws IOException {
        file.replace(cluster + "\n");
    }

    public void delete() throws IOException {
        DurableFiles.delete(file.path());
    }
}
