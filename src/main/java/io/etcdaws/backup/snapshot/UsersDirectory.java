package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.rules.UsersFileName;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.platform.datadir.AuthBuckets;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/** The files with the users and roles of one history. They lie below its changes, so that each copy of the changes has them. */
public record UsersDirectory(SnapshotStore store, String directory) {
    /** Returns the files with this version or a later one, the oldest first. */
    public List<UsersFileName> from(long version) throws IOException {
        List<UsersFileName> files = new ArrayList<>();
        String after = UsersFileName.from(version);
        List<String> page;
        do {
            page = store.listAfter(directory, after, store.pageSize());
            page.forEach(name -> UsersFileName.parse(name).ifPresent(files::add));
            after = page.isEmpty() ? after : page.getLast();
        } while (page.size() == store.pageSize());
        return files;
    }

    /** Returns false, and writes nothing, if the store has this version. Two nodes may both write it, which does no harm. */
    public boolean writeOnce(UsersFileName file, AuthBuckets users) throws IOException {
        if (from(file.version()).stream().anyMatch(it -> it.version() == file.version())) {
            return false;
        }
        try (SnapshotStore.Upload upload = store.create(directory + file)) {
            users.writeTo(upload);
            return upload.commit();
        }
    }

    public AuthBuckets read(UsersFileName file) throws IOException {
        try (InputStream content = store.open(directory + file)) {
            AuthBuckets users = AuthBuckets.read(content);
            if (users.version() != file.version()) {
                throw new IOException("it has the version " + users.version());
            }
            return users;
        } catch (IOException e) {
            throw new IOException(
                    "cannot read " + directory + file + " in " + store + ": " + FileErrors.reason(e), e.getCause());
        }
    }

    /** Deletes the files before a version. */
    void deleteBefore(long version) throws IOException {
        for (UsersFileName file : from(0)) {
            if (file.version() < version) {
                store.delete(directory + file);
            }
        }
    }
}
