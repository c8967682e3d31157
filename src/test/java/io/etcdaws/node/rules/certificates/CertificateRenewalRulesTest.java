package io.etcdaws.node.rules.certificates;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.etcd.HostAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateRenewalRulesTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final Instant END = START.plus(Duration.ofDays(300));
    private static final HostAddress OWN = HostAddress.parse("fd00::2");

    private static Optional<CertificateDetails> issued(boolean isSigned, boolean hasItsKey) {
        return Optional.of(new CertificateDetails(
                isSigned,
                hasItsKey,
                true,
                START,
                END,
                Set.of(HostAddress.parse("fd00:0:0:0:0:0:0:2")),
                Set.of("etcd.internal")));
    }

    @ParameterizedTest
    @CsvSource({"-1, true", "0, false", "199, false", "200, true", "301, true"})
    void aNodeRenewsWhenAThirdOfTheLifetimeIsLeft(int day, boolean due) {
        assertEquals(
                due,
                CertificateRenewalRules.ofNode(
                                issued(true, true), OWN, List.of("ETCD.internal"), START.plus(Duration.ofDays(day)))
                        .isPresent());
    }

    @Test
    void eachFaultIsNamed() {
        assertEquals(
                Optional.of("there is no certificate"),
                CertificateRenewalRules.ofNode(Optional.empty(), OWN, List.of(), START));
        assertEquals(
                Optional.of("the current authority has not signed it"),
                CertificateRenewalRules.ofNode(issued(false, true), OWN, List.of(), START));
        assertEquals(
                Optional.of("its key is missing"),
                CertificateRenewalRules.ofNode(issued(true, false), OWN, List.of(), START));
        assertEquals(
                Optional.of("it is not valid for other"),
                CertificateRenewalRules.ofNode(issued(true, true), OWN, List.of("other"), START));
        assertEquals(
                Optional.of("it is not valid for 10.0.0.1"),
                CertificateRenewalRules.ofNode(issued(true, true), HostAddress.parse("10.0.0.1"), List.of(), START));
    }

    @Test
    void anOfferStaysUntilItEndsOrTheSignersChange() {
        ClientCredentials stored = ClientCredentials.parse("authority:\nold\n");
        InstalledPkiFiles member = new InstalledPkiFiles(Map.of(PkiFile.CA, "old\n"), true);
        assertEquals(Optional.empty(), CertificateRenewalRules.ofOffer(stored, issued(true, true), member, END));
        assertTrue(CertificateRenewalRules.ofOffer(stored, issued(true, true), member, END.plusSeconds(1))
                .isPresent());
        assertTrue(CertificateRenewalRules.ofOffer(
                        stored,
                        issued(true, true),
                        new InstalledPkiFiles(Map.of(PkiFile.CA, "old\nnew\n"), true),
                        START)
                .isPresent());
    }

    @Test
    void lifetimesSpreadOverTwoMonths() {
        assertEquals(
                List.of(365L, 306L, 306L),
                Stream.of(0, 59, -1)
                        .map(it -> CertificateRenewalRules.nodeLifetime(it).toDays())
                        .toList());
    }
}
