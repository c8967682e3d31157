package io.etcdaws.node.certificates;

import io.etcdaws.node.rules.certificates.CertificateRenewalRules;
import java.io.IOException;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a new certificate as etcd will. The JDK alone is not enough: it ignores the dates and the limits of an authority that it trusts.
 */
record CertificateVerifier(X509Certificate issued, Instant now) {
    private static final int CERTIFICATE_SIGNING = 5;
    private static final String ANY_PURPOSE = "2.5.29.37.0";

    /** The extensions that Go reads. It refuses any other that is critical. */
    private static final Pattern KNOWN = Pattern.compile("2\\.5\\.29\\.(14|15|17|19|30|31|32|33|35|36|37|54)");

    /** Why nodes would refuse it. They trust its signer, and look no further. */
    Optional<String> faultOfSigner(X509Certificate signer) throws IOException {
        return faultOf(signer, 0).or(() -> faultOfSignature(signer));
    }

    /** Why this authority cannot vouch for it, with so many other authorities between them. */
    Optional<String> faultOf(X509Certificate authority, int between) throws IOException {
        try {
            Optional<String> purpose = faultOfPurpose(authority, between);
            Optional<String> names = faultOfNames(authority);
            return faultOfDates(authority)
                    .or(() -> purpose)
                    .or(() -> names)
                    .map(fault -> nameOf(authority) + " " + fault);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            return Optional.of(nameOf(authority) + " has an unreadable extension: " + e.getMessage());
        }
    }

    private Optional<String> faultOfSignature(X509Certificate signer) {
        try {
            PKIXParameters trust = new PKIXParameters(Set.of(new TrustAnchor(signer, null)));
            trust.setRevocationEnabled(false);
            trust.setDate(Date.from(now));
            CertPathValidator.getInstance("PKIX")
                    .validate(CertificateFactory.getInstance("X.509").generateCertPath(List.of(issued)), trust);
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            return Optional.of(nameOf(signer) + " signs certificates that Java refuses: " + e.getMessage());
        }
    }

    private Optional<String> faultOfDates(X509Certificate authority) {
        Instant start = authority.getNotBefore().toInstant();
        Instant end = authority.getNotAfter().toInstant();
        if (!end.isAfter(now)) {
            return Optional.of("expired on " + end);
        }
        // Another machine may have created it just now.
        return start.isAfter(now.plus(CertificateRenewalRules.CLOCK_SKEW))
                ? Optional.of("is not valid before " + start + ", and this machine's clock says "
                        + now.truncatedTo(ChronoUnit.SECONDS))
                : Optional.empty();
    }

    private Optional<String> faultOfPurpose(X509Certificate authority, int between) throws GeneralSecurityException {
        if (authority.getVersion() == 3 && authority.getBasicConstraints() < between) {
            return Optional.of(
                    authority.getBasicConstraints() < 0
                            ? "must not sign certificates: its basic constraints lack CA:TRUE"
                            : "has a path length of " + authority.getBasicConstraints() + ", but needs " + between);
        }
        boolean[] usage = authority.getKeyUsage();
        if (usage != null && !usage[CERTIFICATE_SIGNING]) {
            return Optional.of("must not sign certificates: its key usage lacks keyCertSign");
        }
        List<String> purposes = authority.getExtendedKeyUsage();
        if (purposes != null
                && !purposes.contains(ANY_PURPOSE)
                && !purposes.containsAll(issued.getExtendedKeyUsage())) {
            return Optional.of("needs both serverAuth and clientAuth in its extended key usage");
        }
        return critical(authority)
                .filter(KNOWN.asMatchPredicate().negate())
                .findFirst()
                .map(id -> "has the critical extension " + id + ", which etcd does not support");
    }

    private Optional<String> faultOfNames(X509Certificate authority) throws IOException {
        NameConstraints limits = X509Codec.extension(authority, Extension.nameConstraints)
                .map(NameConstraints::getInstance)
                .orElse(null);
        if (limits == null) {
            return Optional.empty();
        }
        List<GeneralName> permitted = bases(limits.getPermittedSubtrees());
        List<GeneralName> excluded = bases(limits.getExcludedSubtrees());
        Set<Integer> supported = Set.of(
                GeneralName.dNSName,
                GeneralName.iPAddress,
                GeneralName.rfc822Name,
                GeneralName.uniformResourceIdentifier);
        if (critical(authority).anyMatch(Extension.nameConstraints.getId()::equals)
                && Stream.concat(permitted.stream(), excluded.stream())
                        .anyMatch(it -> !supported.contains(it.getTagNo()))) {
            return Optional.of("has critical name constraints of a kind that etcd does not support, such as dirName");
        }
        List<String> refused = new ArrayList<>();
        for (GeneralName name : X509Codec.extension(issued, Extension.subjectAlternativeName)
                .map(it -> List.of(GeneralNames.getInstance(it).getNames()))
                .orElse(List.of())) {
            boolean isLimited = permitted.stream().anyMatch(it -> it.getTagNo() == name.getTagNo());
            if ((isLimited && !covers(permitted, name)) || covers(excluded, name)) {
                refused.add(
                        name.getTagNo() == GeneralName.iPAddress
                                ? InetAddress.getByAddress(octets(name)).getHostAddress()
                                : text(name));
            }
        }
        return refused.isEmpty()
                ? Optional.empty()
                : Optional.of("has name constraints that exclude " + String.join(", ", refused)
                        + ", which this node's certificate must name");
    }

    /** Bouncy Castle's validator would not do: for etcd, an empty domain covers all names, and for it none. */
    private static boolean covers(List<GeneralName> ranges, GeneralName name) {
        return ranges.stream()
                .filter(range -> range.getTagNo() == name.getTagNo())
                .anyMatch(range -> name.getTagNo() == GeneralName.iPAddress
                        ? isInNetwork(octets(name), octets(range))
                        : isInDomain(text(name), text(range)));
    }

    /** The network is an address, followed by its mask. */
    private static boolean isInNetwork(byte[] address, byte[] network) {
        return network.length == 2 * address.length
                && IntStream.range(0, address.length)
                        .allMatch(i -> ((address[i] ^ network[i]) & network[address.length + i]) == 0);
    }

    /** A leading dot means only subdomains. */
    private static boolean isInDomain(String name, String domain) {
        return domain.isEmpty() || name.equals(domain) || name.endsWith(domain.startsWith(".") ? domain : "." + domain);
    }

    private static List<GeneralName> bases(GeneralSubtree @Nullable [] subtrees) {
        return subtrees == null
                ? List.of()
                : Stream.of(subtrees).map(GeneralSubtree::getBase).toList();
    }

    private static byte[] octets(GeneralName address) {
        return ASN1OctetString.getInstance(address.getName()).getOctets();
    }

    private static String text(GeneralName host) {
        return host.getName().toString().toLowerCase(Locale.ROOT);
    }

    private static Stream<String> critical(X509Certificate authority) {
        return Stream.ofNullable(authority.getCriticalExtensionOIDs()).flatMap(Set::stream);
    }

    private static String nameOf(X509Certificate authority) {
        return "the authority '" + authority.getSubjectX500Principal().getName() + "'";
    }
}
