package io.etcdaws.backup.restore.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.backup.restore.Advised;
import io.etcdaws.model.advice.Problem;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestoreConsentTest {
    @ParameterizedTest
    @CsvSource({
        "latest, false, true, true",
        "latest, true, false, false",
        "/backup/old.db, false, false, true",
        "/backup/old.db, true, false, false"
    })
    void goingBackGivesUpUnreadWritesButNoUnreadUsers(
            String source, boolean acceptsLoss, boolean refusesWrites, boolean refusesUsers) {
        RestoreConsent consent =
                RestoreConsent.unattended(RestoreRequest.of(source).with(RestoreOption.ACCEPT_LOSS, acceptsLoss));

        assertEquals(refusesWrites, consent.refuseUnreadWrites("cannot read").isPresent());
        assertEquals(refusesUsers, consent.refuseUnreadUsers("cannot read").isPresent());
    }

    @ParameterizedTest
    @CsvSource({"latest", "/backup/old.db"})
    void theAdvisedRestoreIsNotRefusedAgain(String source) {
        Problem refusal = RestoreConsent.unattended(RestoreRequest.of(source).with(RestoreOption.REPLACE))
                .refuseUnreadUsers("cannot read")
                .orElseThrow();
        RestoreRequest advised = Advised.allIn(refusal).getFirst().request();

        assertEquals(Optional.empty(), RestoreConsent.unattended(advised).refuseUnreadUsers("cannot read"));
    }
}
