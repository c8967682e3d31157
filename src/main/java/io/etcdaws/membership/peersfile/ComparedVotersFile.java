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
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps the {@link LastComparedVoters} of this node's member beside the peers file, as one line: {@code CLUSTER MEMBER VOTER,VOTER [side=VOTER,VOTER]}. */
public final class ComparedVotersFile implements ComparedVotersStore {
    private static final String SIDE = "side=";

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
                    .split("\\s+", 5);
            if (words.length < 3) {
                return Optional.empty();
            }
            return Optional.of(new LastComparedVoters(
                    new Identity(MemberId.parseHex(words[1]), ClusterId.parseHex(words[0])),
                    parse(words[2]),
                    words.length > 3 && words[3].startsWith(SIDE)
                            ? parse(words[3].substring(SIDE.length()))
                            : Set.of()));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    @Override
    public void write(LastComparedVoters known) throws IOException {
        String side = known.side().isEmpty() ? "" : " " + SIDE + format(known.side());
        new SymlinkSafeFile(path)
                .replace(known.of().cluster() + " " + known.of().member() + " " + format(known.voters()) + side + "\n");
    }

    private static Set<MemberId> parse(String members) {
        return Stream.of(members.split(",", -1)).map(MemberId::parseHex).collect(Collectors.toSet());
    }

    private static String format(Set<MemberId> members) {
        return members.stream().sorted().map(MemberId::toString).collect(Collectors.joining(","));
    }
}
