package io.etcdaws.node.rules.certificates;

import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The three passes that replace an authority. After each, nodes that have applied it and nodes that have not still trust each other. */
public enum AuthorityRotationStage {
    TRUST_NEW(
            1,
            "all nodes will trust a new authority beside the old one. Before the next pass, all clients must trust it, too. Proxies do so within three hours"),
    SIGN_WITH_NEW(
            2,
            "all nodes will use certificates from the new authority. Before the next pass, all clients need new certificates, too. Proxies get theirs within three hours"),
    DROP_OLD(3, "all nodes will stop trusting the old authority");

    /**
     * How far a member has applied the last pass.
     *
     * @param endpoint such as {@code 10.0.0.1:2379}
     * @param hasCurrentCertificate whether the current signer has signed the certificate that it presents
     */
    public record Progress(String endpoint, EtcdTrust trust, boolean hasCurrentCertificate) {}

    private final int number;
    private final String effect;

    AuthorityRotationStage(int number, String effect) {
        this.number = number;
        this.effect = effect;
    }

    public static AuthorityRotationStage nextPass(CertificateAuthority authority) {
        int certificates = authority.members().certificates().size();
        int keys = authority.members().keys().size();
        if (certificates == 1 && keys == 1) {
            return TRUST_NEW;
        }
        return certificates == 2 && keys == 2 ? SIGN_WITH_NEW : DROP_OLD;
    }

    /** Why the next pass must wait. Empty if all members use the authority with these signers. */
    public static Optional<Problem> objection(List<Progress> members, Set<String> signers) {
        if (members.isEmpty()) {
            return Optional.of(Problem.of(ProblemText.unchanged("etcd lists no member with a client URL")));
        }
        return members.stream()
                .filter(member -> member.trust().needsRestart(signers) || !member.hasCurrentCertificate())
                .findFirst()
                .map(member -> new Problem(
                        ProblemText.unchanged(member.endpoint() + " is not ready"),
                        Fix.of(
                                        "it gets ready within 90 minutes. To go on sooner, run on that node",
                                        ExternalCommand.REFRESH_CERTIFICATES)
                                .at(Fix.Machine.ONE)));
    }

    /** The authority after this pass. Only the first pass uses the fresh one. */
    public CertificateAuthority applyTo(CertificateAuthority now, CertificateAuthority fresh) {
        PemSection tokens = applyTo(now.tokens(), fresh.tokens());
        if (this == SIGN_WITH_NEW) {
            tokens = new PemSection(
                    tokens.text() + at(0, now.tokens().keys())); // for members that still use the old key
        }
        return new CertificateAuthority(
                now.format(), applyTo(now.members(), fresh.members()), applyTo(now.clients(), fresh.clients()), tokens);
    }

    private PemSection applyTo(PemSection now, PemSection fresh) {
        return new PemSection(
                switch (this) {
                    case TRUST_NEW -> now.text() + fresh.text();
                    case SIGN_WITH_NEW -> at(1, now.certificates()) + at(1, now.keys()) + at(0, now.certificates());
                    case DROP_OLD -> at(0, now.certificates()) + at(0, now.keys());
                });
    }

    private static String at(int index, List<String> blocks) {
        return index < blocks.size() ? blocks.get(index) : "";
    }

    public int number() {
        return number;
    }

    public String describe() {
        return "pass " + number + " of 3: " + effect;
    }
}
