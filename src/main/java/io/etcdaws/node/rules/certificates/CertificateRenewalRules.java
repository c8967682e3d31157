package io.etcdaws.node.rules.certificates;

import io.etcdaws.model.etcd.HostAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Decides whether a certificate must be replaced. Each method returns the reason, or nothing if it stays. */
public final class CertificateRenewalRules {
    /** A new certificate begins this much earlier, for machines whose clock is behind. */
    public static final Duration CLOCK_SKEW = Duration.ofMinutes(10);

    private static final int NODE_DAYS = 365;

    /** Certificates that were issued together must not expire together. */
    private static final int SPREAD_DAYS = 60;

    private CertificateRenewalRules() {}

    public static Duration nodeLifetime(int random) {
        return Duration.ofDays(NODE_DAYS - Math.floorMod(random, SPREAD_DAYS));
    }

    public static Optional<String> ofNode(
            Optional<CertificateDetails> found, HostAddress address, List<String> names, Instant now) {
        return faultOfNode(found, address, names, now).or(() -> ofAge(found.orElseThrow(), now));
    }

    private static Optional<String> faultOfNode(
            Optional<CertificateDetails> found, HostAddress address, List<String> names, Instant now) {
        Optional<String> unusable = ofClient(found, now);
        if (unusable.isPresent()) {
            return unusable;
        }
        CertificateDetails details = found.orElseThrow();
        if (!details.addresses().contains(address)) {
            return Optional.of("it is not valid for " + address);
        }
        for (String name : names) {
            if (!details.names().contains(name.toLowerCase(Locale.ROOT))) {
                return Optional.of("it is not valid for " + name);
            }
        }
        return Optional.empty();
    }

    private static Optional<String> ofAge(CertificateDetails details, Instant now) {
        Duration left = Duration.between(now, details.end());
        return left.multipliedBy(3).compareTo(Duration.between(details.start(), details.end())) > 0
                ? Optional.empty()
                : Optional.of("less than a third of its lifetime is left: it expires on " + details.end());
    }

    /** Whether a node's next certificate may have the same key. Whoever has stolen an earlier authority may have the keys from its time, too. */
    public static boolean keepsKey(Optional<CertificateDetails> found) {
        return found.filter(CertificateDetails::isSigned).isPresent();
    }

    /**
     * Whether a new key waits for the next start of etcd. etcd reads its certificate and then its key for each connection, so no way to replace
     * both files is safe while it runs. The key does not wait if the old certificate has another fault than its signer.
     *
     * @param underEachSigner the old certificate, inspected with each signer that nodes trust and that is still valid
     */
    public static boolean awaitsRestart(
            boolean oldKeyInUse,
            List<CertificateDetails> underEachSigner,
            HostAddress address,
            List<String> names,
            Instant now) {
        return oldKeyInUse
                && underEachSigner.stream()
                        .anyMatch(it -> faultOfNode(Optional.of(it), address, names, now)
                                .isEmpty());
    }

    /** A client's certificate ends with its signer, so an early renewal would gain nothing. */
    public static Optional<String> ofClient(Optional<CertificateDetails> found, Instant now) {
        if (found.isEmpty()) {
            return Optional.of("there is no certificate");
        }
        CertificateDetails details = found.get();
        if (!details.isSigned()) {
            return Optional.of("the current authority has not signed it");
        }
        if (!details.hasItsKey()) {
            return Optional.of("its key is missing");
        }
        if (!details.hasChain()) {
            return Optional.of("it lacks the current intermediate authorities");
        }
        return now.isBefore(details.start()) || now.isAfter(details.end())
                ? Optional.of("it is only valid from " + details.start() + " to " + details.end())
                : Optional.empty();
    }

    /** Of the credentials that members store for proxies. They must trust what this member trusts. */
    public static Optional<String> ofOffer(
            ClientCredentials stored, Optional<CertificateDetails> found, InstalledPkiFiles member, Instant now) {
        return ofClient(found, now)
                .or(() -> stored.authority().text().equals(member.content(PkiFile.CA))
                        ? Optional.empty()
                        : Optional.of("the trusted signers have changed"));
    }

    /** Of a member's tokens, which never expire. */
    public static Optional<String> ofTokens(CertificateAuthority authority, InstalledPkiFiles member) {
        if (!member.has(PkiFile.TOKEN)) {
            return Optional.of("there is no token");
        }
        return authority.tokens().text().equals(member.content(PkiFile.TOKEN_KEY))
                ? Optional.empty()
                : Optional.of("the keys for tokens have changed");
    }
}
