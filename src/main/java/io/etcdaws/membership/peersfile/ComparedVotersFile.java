package io.etcdaws.membership.peersfile;

import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.LastComparedVoters;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.read.ReadResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps the {@link LastComparedVoters} of this node's member beside the peers file, as one line: {@code CLUSTER MEMBER VOTER,VOTER [side=VOTER,VOTER]}. */
public final class ComparedVotersFile implements ComparedVotersStore {
    private static final String SIDE = "side=";

    private final NoteFile file;

    public ComparedVotersFile(Path peersFile) {
        this.file = NoteFile.beside(peersFile, ".witnesses");
    }

    @Override
    public ReadResult<LastComparedVoters> read() {
        return file.read(ComparedVotersFile::parseLine);
    }

    private static LastComparedVoters parseLine(String text) {
        String[] words = text.strip().split("\\s+", 5);
        boolean hasSide = words.length > 3 && words[3].startsWith(SIDE);
        return new LastComparedVoters(
                new Identity(MemberId.parseHex(words[1]), ClusterId.parseHex(words[0])),
                parse(words[2]),
                hasSide ? parse(words[3].substring(SIDE.length())) : Set.of());
    }

    @Override
    public void write(LastComparedVoters known) throws IOException {
        String side = known.side().isEmpty() ? "" : " " + SIDE + format(known.side());
        file.write(known.of().cluster() + " " + known.of().member() + " " + format(known.voters()) + side + "\n");
    }

    private static Set<MemberId> parse(String members) {
        return Stream.of(members.split(",", -1)).map(MemberId::parseHex).collect(Collectors.toSet());
    }

    private static String format(Set<MemberId> members) {
        return members.stream().sorted().map(MemberId::toString).collect(Collectors.joining(","));
    }
}
