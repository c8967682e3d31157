package io.etcdaws.membership.peersfile;

import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.LastComparedVoters;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.files.SymlinkSafeFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps the {@link LastComparedVoters} of this node's member beside the peers file, as one line: {@code CLUSTER MEMBER VOTER,VOTER}. */
public final class ComparedVotersFile implements ComparedVotersStore {
    private final Path path;

    public ComparedVotersFile(Path peersFile) {
        this.path = EtcdStartLock.beside(peersFile, ".witnesses");
    }

    @Override
    public Optional<LastComparedVoters> read() {
        try {
            String[] words = new SymlinkSafeFile(path)
                    .readText(64 * SizeLimitedReader.KIB)
                    .strip()
                    .split("\\s+", 4);
            if (words.length < 3) {
                return Optional.empty();
            }
            return Optional.of(new LastComparedVoters(
                    new Identity(MemberId.parseHex(words[1]), ClusterId.parseHex(words[0])),
                    Stream.of(words[2].split(",", -1)).map(MemberId::parseHex).collect(Collectors.toSet())));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    @Override
    public void write(LastComparedVoters lastComparedVoters) throws IOException {
        String voters = lastComparedVoters.voters().stream()
                .sorted()
                .map(MemberId::toString)
                .collect(Collectors.joining(","));
        String line = lastComparedVoters.of().cluster() + " "
                + lastComparedVoters.of().member() + " " + voters + "\n";
        new SymlinkSafeFile(path).replace(line);
    }
}
