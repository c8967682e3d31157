package io.etcdaws.node.rules.certificates;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AuthorityRotationStageTest {
    private static final Set<String> OLD = Set.of("CN=members 2026-01-01T00:00:00Z,O=etcd");
    private static final Set<String> BOTH =
            Set.of("CN=members 2026-01-01T00:00:00Z,O=etcd", "CN=members 2027-01-01T00:00:00Z,O=etcd");

    private static String block(String label, String body) {
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }

    private static CertificateAuthority authority(String age) {
        PemSection signer = new PemSection(block("CERTIFICATE", age + "-ca") + block("EC PRIVATE KEY", age + "-key"));
        return new CertificateAuthority(
                CertificateAuthority.Format.SECTIONS,
                signer,
                signer,
                new PemSection(block("EC PRIVATE KEY", age + "-key")));
    }

    @Test
    void threePassesReplaceAllSignersAndKeys() {
        CertificateAuthority now = authority("old");
        List<String> passes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            AuthorityRotationStage pass = AuthorityRotationStage.nextPass(now);
            now = CertificateAuthority.parse(
                    pass.applyTo(now, authority(i == 0 ? "new" : "unused")).content());
            passes.add(pass.number() + " "
                    + now.content()
                            .replaceAll("-----.*\n", "")
                            .replace('\n', ' ')
                            .strip());
        }
        assertEquals(
                List.of(
                        "1 members: old-ca old-key new-ca new-key clients: old-ca old-key new-ca new-key tokens: old-key new-key",
                        "2 members: new-ca new-key old-ca clients: new-ca new-key old-ca tokens: new-key old-key",
                        "3 members: new-ca new-key clients: new-ca new-key tokens: new-key"),
                passes);
        assertEquals(authority("new"), now);
    }

    @Test
    void etcdRestartsForOtherSignersOrAnotherKeyButNotForAnOperatorsSigner() {
        assertTrue(new EtcdTrust(OLD, true).needsRestart(BOTH));
        assertTrue(new EtcdTrust(BOTH, true).needsRestart(OLD));
        assertTrue(new EtcdTrust(BOTH, false).needsRestart(BOTH));
        assertFalse(new EtcdTrust(Set.of("CN=company", OLD.iterator().next()), true).needsRestart(OLD));
    }

    @Test
    void theNextPassWaitsForEveryMember() {
        AuthorityRotationStage.Progress ready =
                new AuthorityRotationStage.Progress("a:2379", new EtcdTrust(BOTH, true), true);
        assertEquals(Optional.empty(), AuthorityRotationStage.objection(List.of(ready, ready), BOTH));
        for (AuthorityRotationStage.Progress behind : List.of(
                new AuthorityRotationStage.Progress("b:2379", new EtcdTrust(OLD, true), true),
                new AuthorityRotationStage.Progress("b:2379", new EtcdTrust(BOTH, false), true),
                new AuthorityRotationStage.Progress("b:2379", new EtcdTrust(BOTH, true), false))) {
            assertTrue(AuthorityRotationStage.objection(List.of(ready, behind), BOTH)
                    .orElseThrow()
                    .text()
                    .startsWith("b:2379 is not ready"));
        }
        assertTrue(AuthorityRotationStage.objection(List.of(), BOTH).isPresent());
    }

    @Test
    void etcdRestartsForANewKeyOrForOtherSigners() {
        assertTrue(TrustRestartRules.isNeeded(true, Optional.empty(), BOTH));
        assertTrue(TrustRestartRules.isNeeded(true, Optional.of(new EtcdTrust(BOTH, true)), BOTH));
        assertTrue(TrustRestartRules.isNeeded(false, Optional.of(new EtcdTrust(OLD, true)), BOTH));
        assertFalse(TrustRestartRules.isNeeded(false, Optional.of(new EtcdTrust(BOTH, true)), BOTH));
        assertFalse(TrustRestartRules.isNeeded(false, Optional.empty(), BOTH));
    }
}
