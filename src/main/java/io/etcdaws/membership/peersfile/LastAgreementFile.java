package io.etcdaws.membership.peersfile;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.tag.LastAgreement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps the {@link LastAgreement} beside the peers file, with the text of its tag. */
public final class LastAgreementFile implements LastAgreementStore {
    private static final String SIDE = "side=";

    private final NoteFile file;
    private final NoteFile witnesses;

    public LastAgreementFile(Path peersFile) {
        this.file = NoteFile.beside(peersFile, ".agreement");
        this.witnesses = NoteFile.beside(peersFile, ".witnesses");
    }

    /** Until the file exists, the witnesses that formats 3 to 12 have stored count. */
    @Override
    public ReadResult<LastAgreement> read() {
        ReadResult<LastAgreement> stored =
                file.read(text -> LastAgreement.parse(text).orElseThrow());
        return stored instanceof ReadResult.Absent ? witnesses.read(LastAgreementFile::parseWitnesses) : stored;
    }

    /** The line is {@code CLUSTER MEMBER VOTER,VOTER [side=VOTER,VOTER]}. Only more voters than that side can end its dispute. */
    private static LastAgreement parseWitnesses(String text) {
        String[] words = text.strip().split("\\s+", 5);
        Set<MemberId> voters = ids(words[2]);
        LastAgreement agreed = LastAgreement.assumed(ClusterId.parseHex(words[0]), voters);
        return words.length > 3 && words[3].startsWith(SIDE)
                ? agreed.disputed(Math.max(
                        ClusterView.quorumOf(voters.size()),
                        ids(words[3].substring(SIDE.length())).size() + 1))
                : agreed;
    }

    private static Set<MemberId> ids(String members) {
        return Stream.of(members.split(",", -1)).map(MemberId::parseHex).collect(Collectors.toSet());
    }

    @Override
    public void write(LastAgreement known) throws IOException {
        file.write(known + "\n");
    }
}
