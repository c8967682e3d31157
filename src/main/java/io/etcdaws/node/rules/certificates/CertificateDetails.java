package io.etcdaws.node.rules.certificates;

import io.etcdaws.model.etcd.HostAddress;
import java.time.Instant;
import java.util.Set;

/**
 * What a certificate says.
 *
 * @param isSigned whether the authority's current signer has signed it
 * @param hasItsKey whether the key that is stored with it belongs to it
 * @param hasChain whether the current intermediate authorities are stored with it
 * @param names DNS names, in lower case
 */
public record CertificateDetails(
        boolean isSigned,
        boolean hasItsKey,
        boolean hasChain,
        Instant start,
        Instant end,
        Set<HostAddress> addresses,
        Set<String> names) {}
