package io.etcdaws.backup.snapshot;

import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A file in the store that tells a restore on another node that a member's data differs. It is the verdict of the member's own node. */
public record DataDifferenceMarkerFile(GroupBackupLocation group, DataDirectory.Identity of) {
    private static final String VERDICTS = "@differs/";

    /** Earlier releases note there what any node has found before that verdict. */
    private static final String DOUBTS = "@doubts/";

    /** Returns those of these members that have a file of either kind. */
    public static Set<MemberId> marked(GroupBackupLocation group, ClusterId cluster, List<MemberId> members)
            throws IOException {
        Set<MemberId> marked = new HashSet<>();
        for (String top : List.of(VERDICTS, DOUBTS)) {
            String directory = directory(group, top, cluster);
            List<String> names = group.store().list(directory);
            members.stream()
                    .filter(it -> names.contains(directory + it + ".txt"))
                    .forEach(marked::add);
        }
        return marked;
    }

    public boolean exists() throws IOException {
        return group.store().has(name());
    }

    public void write() throws IOException {
        group.store().writeText(name(), "the data of member " + of.member() + " differs from that of other members\n");
    }

    public void delete() throws IOException {
        group.store().delete(name());
    }

    private String name() {
        return directory(group, VERDICTS, of.cluster()) + of.member() + ".txt";
    }

    private static String directory(GroupBackupLocation group, String top, ClusterId cluster) {
        return top + group.directory() + cluster + "/";
    }
}
