package io.etcdaws.platform.datadir;

import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.files.Links;
import io.etcdaws.platform.files.SharedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;

/** Says that a member's data differs from that of a majority. It is in the member's directory, so it stays with data that is set aside. */
public record DifferenceNote(Path member) {
    public static DifferenceNote ofDatabase(Path database) {
        return new DifferenceNote(database.resolve("../..").normalize());
    }

    /** Its content is only for people, so no damage clears the data. */
    public boolean exists() {
        return Files.exists(path(), LinkOption.NOFOLLOW_LINKS);
    }

    void write(List<String> evidence) throws IOException {
        new SharedFile(path())
                .replace("This data differs from that of the majority.\n" + String.join("\n", evidence) + "\n");
    }

    void delete() throws IOException {
        DurableFiles.delete(Links.resolve(member).resolve(path().getFileName()));
    }

    private Path path() {
        return member.resolve("etcd-aws-differs");
    }
}
