package io.etcdaws.membership.peersfile;

import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.tag.LastAgreement;
import java.io.IOException;

/** Keeps this node's copy of the {@link LastAgreement}, for the time in which AWS refuses the tag, or somebody has deleted it. Its calls block. */
public interface LastAgreementStore {
    ReadResult<LastAgreement> read();

    void write(LastAgreement known) throws IOException;
}
