package io.etcdaws.platform.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.rules.ConditionDetector;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.Finding.Kind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OpenConditionsTest {
    private static final Finding NO_QUORUM = new Finding(Kind.NO_QUORUM, "no quorum", "restore");
    private static final Finding RECOVERY = new Finding(Kind.RECOVERY_BEGINS, "a recovery begins", "wait");

    private final List<String> logged = new ArrayList<>();
    private final OpenConditions conditions = new OpenConditions(it -> {
        logged.add(it.toString());
        return Optional.empty();
    });

    @Test
    void aConsequenceRefersToItsCauseUntilThatEnds() {
        conditions.set("recovery", List.of(RECOVERY));
        conditions.set("rounds", List.of(NO_QUORUM));
        conditions.set("recovery", List.of());

        assertEquals(
                List.of(
                        "a recovery begins. To fix: wait",
                        "no quorum. To fix: follow the fix for the condition recovery_begins",
                        "no quorum. To fix: restore"),
                logged);
        assertEquals(List.of(NO_QUORUM), conditions.all());
    }

    @Test
    void aCauseThatIsFoundLaterComesFirstAndNothingIsRepeated() {
        conditions.set("rounds", List.of(NO_QUORUM));
        conditions.set("recovery", List.of(RECOVERY));

        assertEquals(List.of(NO_QUORUM.toString(), RECOVERY.toString()), logged);
        assertEquals(
                List.of(Kind.RECOVERY_BEGINS, Kind.NO_QUORUM),
                conditions.all().stream().map(Finding::kind).toList());
    }

    @ParameterizedTest
    @CsvSource({"1, follow the fix for the condition certificate_expires", "-1, restore"})
    void onlyACertificateThatHasExpiredExplainsAnOutage(long secondsSince, String fix) {
        Finding certificate = ConditionDetector.ofCertificates(
                        "ca.pem", Instant.EPOCH, Instant.EPOCH.plusSeconds(secondsSince))
                .orElseThrow();
        conditions.set("rounds", List.of(NO_QUORUM, certificate));

        String outage = "no quorum. To fix: " + fix;
        assertEquals(
                secondsSince > 0 ? List.of(certificate.toString(), outage) : List.of(outage, certificate.toString()),
                logged);
    }

    @Test
    void eachConditionKeepsItsAlertEvenIfAllAreOpen() {
        Set<Kind> watched = Stream.of(Kind.values())
                .filter(it -> it.source() != Finding.Source.DIAGNOSIS)
                .collect(Collectors.toSet());
        conditions.set(
                "rounds",
                watched.stream()
                        .map(it -> new Finding(it, it.label(), "mend it"))
                        .toList());

        assertEquals(watched, conditions.all().stream().map(Finding::kind).collect(Collectors.toSet()));
        assertEquals(watched.size(), logged.size());
    }
}
