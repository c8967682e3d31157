package io.etcdaws.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.restore.rules.RestoreOption;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.rules.SnapshotProvenance;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.platform.CommandFailedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The last member has revision 35, and was found to differ. The backup ends at revision 30. */
class DifferingDataTest {
    private static final RestoreRequest LATEST = RestoreRequest.LATEST;
    private static final DataDirectory.Identity OWN = new DataDirectory.Identity(Samples.A.id(), Samples.CLUSTER);

    @TempDir
    Path directory = Path.of("unset");

    private NodeWithKeys nodeWith(BackupCase backup) throws IOException {
        NodeWithKeys node = new NodeWithKeys(directory, false, backup.create(directory.resolve("store")));
        node.createData();
        node.data.keepVerdict(verdict(OwnDataAgreement.Verdict.PROVEN_TO_DIFFER));
        return node;
    }

    private static OwnDataAgreement verdict(OwnDataAgreement.Verdict verdict) {
        return new OwnDataAgreement(verdict, Optional.of(OWN), Optional.empty(), List.of());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void latestRefusesItAndOffersTheBackup(boolean isSetAside) throws Exception {
        NodeWithKeys node = nodeWith(BackupCase.INTACT);
        if (isSetAside) {
            node.data.setAside(Samples.T0);
        }

        node.restore(Advised.by(assertThrows(CommandFailedException.class, () -> node.restore(LATEST, ""))), "");

        node.assertServes(30);
    }

    @Test
    void anAcceptedLossTakesTheBackup() throws Exception {
        NodeWithKeys node = nodeWith(BackupCase.INTACT);

        node.restore(LATEST.with(RestoreOption.ACCEPT_LOSS), "");

        node.assertServes(30);
    }

    @Test
    void theOnlyCopyIsRestoredByNameWithAWarning() throws Exception {
        NodeWithKeys node = nodeWith(BackupCase.EMPTY);

        node.restore(
                Advised.by(assertThrows(
                        CommandFailedException.class, () -> node.restore(LATEST.with(RestoreOption.ACCEPT_LOSS), ""))),
                "");

        node.assertServes(35);
        assertTrue(node.said.contains("This data is suspect"), node.said);
        assertFalse(node.data.inspect().directory().differs());
    }

    @Test
    void aNewProcessKeepsItOutOfTheBackupUntilItAgreesAgain() throws Exception {
        NodeWithKeys node = nodeWith(BackupCase.INTACT);
        node.data.keepVerdict(verdict(OwnDataAgreement.Verdict.UNKNOWN));
        assertEquals(
                OwnDataAgreement.Verdict.DIFFERS,
                OwnDataAgreement.UNKNOWN.orNotedIn(node.observe()).about(OWN));
        assertTrue(
                SnapshotProvenance.of(node.observe(), OwnDataAgreement.UNKNOWN).suspect());

        node.data.keepVerdict(verdict(OwnDataAgreement.Verdict.AGREES));
        node.restore(LATEST, "");

        node.assertServes(35);
    }

    @Test
    void itIsNotOfferedWhileTheStoreMayHaveGoodData() throws Exception {
        NodeWithKeys node = nodeWith(BackupCase.STORE_IS_DOWN);

        CommandFailedException refusal = assertThrows(CommandFailedException.class, () -> node.restore(LATEST, ""));

        assertEquals(LATEST, Advised.by(refusal));
        assertTrue(refusal.problem().text().contains("the store does not answer"), refusal::toString);
    }
}
