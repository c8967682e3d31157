package io.etcdaws.node.rules.certificates;

import io.etcdaws.model.advice.ProblemText;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Decides whether a node may use the authority that it has read. */
public final class AuthorityAcceptanceRules {
    /**
     * What the certificates say.
     *
     * @param hasItsKey whether the first key of the members' section belongs to its first certificate
     * @param sharesSigner whether one of the members' signers has a public key that this node trusts already
     */
    public record Signers(boolean hasItsKey, boolean sharesSigner) {}

    private static final String REMEDY =
            ". Put the right one there, or delete " + PkiFile.DIRECTORY + " to use this one";

    private AuthorityAcceptanceRules() {}

    /** Empty if the node may use it. */
    public static Optional<ProblemText> objection(
            TlsSourceContent found, Signers signers, InstalledPkiFiles installed) {
        CertificateAuthority authority = CertificateAuthority.parse(found.content());
        return objectToContent(found, authority, signers)
                .or(() -> objectToSwitch(found.source(), authority, signers, installed));
    }

    private static Optional<ProblemText> objectToContent(
            TlsSourceContent found, CertificateAuthority authority, Signers signers) {
        TlsSource source = found.source();
        if (Stream.of(authority.members(), authority.clients(), authority.tokens())
                .anyMatch(PemSection::hasEncryptedKey)) {
            return Optional.of(
                    ProblemText.unchanged(source + " contains an encrypted key, and nodes have no password for it")
                            .plus(". Decrypt it: openssl pkey -in KEY -out PLAIN"));
        }
        if (authority.format() == CertificateAuthority.Format.SINGLE) {
            return signers.hasItsKey()
                    ? Optional.empty()
                    : Optional.of(ProblemText.unchanged(
                                    source
                                            + " contains neither the output of 'etcd-aws certificates authority' nor a certificate with its key")
                            .plus(". In a chain, the certificate of the key must be the first"));
        }
        boolean incomplete = Stream.of(authority.members(), authority.clients(), authority.tokens())
                .anyMatch(PemSection::isEmpty);
        return PemSection.objectToUnknown(source, found.content(), Set.of("members", "clients", "tokens"))
                .or(() -> incomplete
                        ? Optional.of(ProblemText.unchanged(
                                source + " does not contain the output of 'etcd-aws certificates authority'"))
                        : Optional.empty());
    }

    private static Optional<ProblemText> objectToSwitch(
            TlsSource source, CertificateAuthority authority, Signers signers, InstalledPkiFiles installed) {
        // This node would turn on etcd's authentication, or lose its token, while the others do not.
        CertificateAuthority.Format own = installed.format().orElse(authority.format());
        if (own != authority.format()) {
            return Optional.of(ProblemText.unchanged(source + " contains an authority of format "
                            + authority.format().number() + ", but this node uses format " + own.number())
                    .plus(REMEDY));
        }
        // Each pass of a rotation keeps one trusted signer. An authority without one would split the cluster. A node
        // without data is exempt,
        // because it may have been off during a rotation.
        if (installed.has(PkiFile.CA) && installed.hasData() && !signers.sharesSigner()) {
            return Optional.of(ProblemText.unchanged(source + " contains the authority of another cluster")
                    .plus(REMEDY));
        }
        return Optional.empty();
    }
}
