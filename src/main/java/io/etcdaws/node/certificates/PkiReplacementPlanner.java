package io.etcdaws.node.certificates;

import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.node.rules.certificates.CertificateAuthority;
import io.etcdaws.node.rules.certificates.CertificateDetails;
import io.etcdaws.node.rules.certificates.CertificateRenewalRules;
import io.etcdaws.node.rules.certificates.ClientCredentials;
import io.etcdaws.node.rules.certificates.InstalledPkiFiles;
import io.etcdaws.node.rules.certificates.PemSection;
import io.etcdaws.node.rules.certificates.PkiFile;
import io.etcdaws.platform.ProblemIOException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Works out the files that a node must replace, in the order in which they must be written. */
final class PkiReplacementPlanner {
    private static final String FOLLOWS = "it differs from the source";

    private final InstalledPkiFiles installed;
    private final Map<PkiFile, PkiFileReplacement> replacements = new LinkedHashMap<>();

    private PkiReplacementPlanner(InstalledPkiFiles installed) {
        this.installed = installed;
    }

    /** For a node that can read the authority. */
    static List<PkiFileReplacement> fromAuthority(
            AuthorityIssuer issuer,
            String address,
            List<String> names,
            InstalledPkiFiles installed,
            boolean oldKeyInUse)
            throws IOException {
        PkiReplacementPlanner all = new PkiReplacementPlanner(installed);
        all.renewNode(issuer, address, names, oldKeyInUse);
        if (issuer.authority().format() == CertificateAuthority.Format.SINGLE) {
            all.put(PkiFile.CA, FOLLOWS, issuer.authority().members().trusted());
            all.put(
                    PkiFile.CLIENT,
                    "it is a copy of the node's certificate and key",
                    all.content(PkiFile.NODE) + all.content(PkiFile.NODE_KEY));
        } else {
            // In this order, because ca.pem without client-ca.pem means format 1.
            all.put(PkiFile.CLIENT_CA, FOLLOWS, issuer.authority().trustedForClients());
            all.put(PkiFile.CA, FOLLOWS, issuer.authority().members().trusted());
            all.renewAdministrator(issuer);
        }
        return List.copyOf(all.replacements.values());
    }

    /** For a proxy. */
    static List<PkiFileReplacement> fromCredentials(ClientCredentials offered, InstalledPkiFiles installed)
            throws IOException {
        PkiReplacementPlanner all = new PkiReplacementPlanner(installed);
        all.put(PkiFile.CLIENT, FOLLOWS, offered.identity().text());
        all.put(PkiFile.CA, FOLLOWS, offered.authority().text());
        all.put(
                PkiFile.JSON,
                FOLLOWS,
                offered.json().text() + String.join("", offered.identity().keys()));
        all.put(PkiFile.TOKEN, FOLLOWS, offered.token().text());
        return List.copyOf(all.replacements.values());
    }

    private void renewNode(AuthorityIssuer issuer, String address, List<String> names, boolean oldKeyInUse)
            throws IOException {
        CertificateAuthority authority = issuer.authority();
        Optional<CertificateDetails> found =
                X509Codec.inspect(content(PkiFile.NODE), content(PkiFile.NODE_KEY), authority.members());
        Optional<String> reason =
                CertificateRenewalRules.ofNode(found, HostAddress.parse(address), names, issuer.now());
        if (reason.isEmpty()) {
            return;
        }
        if (X509Codec.publicKey(content(PkiFile.NODE_KEY)).isEmpty()) {
            put(PkiFile.NODE_KEY, "there is no usable key", X509Codec.newKey());
        } else if (!CertificateRenewalRules.keepsKey(found)) {
            if (CertificateRenewalRules.awaitsRestart(
                    oldKeyInUse, inspectUnderEachSigner(issuer), HostAddress.parse(address), names, issuer.now())) {
                return;
            }
            put(PkiFile.NODE_KEY, "the current authority has not certified it", X509Codec.newKey());
        }
        // etcd would treat a common name as a user name. Certificates of format 1 keep theirs, which operators may
        // check.
        Optional<String> commonName =
                authority.format() == CertificateAuthority.Format.SINGLE ? Optional.of(address) : Optional.empty();
        CertificateSigner signer = new CertificateSigner(authority.members(), issuer.now());
        put(PkiFile.NODE, reason.get(), signer.signNode(content(PkiFile.NODE_KEY), commonName, address, names));
    }

    private List<CertificateDetails> inspectUnderEachSigner(AuthorityIssuer issuer) {
        return issuer.authority().members().certificates().stream()
                .filter(signer -> X509Codec.expiredOn(signer, issuer.now()).isEmpty())
                .flatMap(signer ->
                        X509Codec.inspect(content(PkiFile.NODE), content(PkiFile.NODE_KEY), new PemSection(signer))
                                .stream())
                .toList();
    }

    private void renewAdministrator(AuthorityIssuer issuer) throws IOException {
        CertificateAuthority authority = issuer.authority();
        String own = content(PkiFile.CLIENT);
        Optional<String> reason =
                CertificateRenewalRules.ofClient(X509Codec.inspect(own, own, authority.clients()), issuer.now());
        if (reason.isPresent()) {
            put(
                    PkiFile.CLIENT,
                    reason.get(),
                    issuer.credentials("root").identity().text());
        }
        reason = CertificateRenewalRules.ofTokens(authority, installed);
        if (reason.isPresent()) {
            put(PkiFile.TOKEN, reason.get(), issuer.tokens("root"));
            put(
                    PkiFile.TOKEN_KEY,
                    FOLLOWS,
                    authority.tokens().text()); // etcd also signs tokens, such as when leases expire.
        }
    }

    private void put(PkiFile file, String reason, String content) throws IOException {
        if (content.isEmpty()) {
            throw new ProblemIOException(ProblemText.unchanged("the new content for " + file.path() + " is empty"));
        }
        if (!content.equals(installed.content(file))) {
            replacements.put(
                    file, new PkiFileReplacement(file, installed.has(file) ? reason : "it is missing", content));
        }
    }

    private String content(PkiFile file) {
        PkiFileReplacement planned = replacements.get(file);
        return planned == null ? installed.content(file) : planned.content();
    }
}
