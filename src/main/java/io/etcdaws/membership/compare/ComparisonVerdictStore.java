package io.etcdaws.membership.compare;

import io.etcdaws.model.OwnDataAgreement;
import java.io.IOException;

/** Stores the verdict about this node's data with that data, for the next process and for a restore. Its calls block. */
public interface ComparisonVerdictStore {
    void keepVerdict(OwnDataAgreement verdict) throws IOException;
}
