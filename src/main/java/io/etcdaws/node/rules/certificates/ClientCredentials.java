package io.etcdaws.node.rules.certificates;

import io.etcdaws.model.advice.ProblemText;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * All that a client needs to call a cluster.
 *
 * @param identity a certificate that names a user of etcd, and its key
 * @param authority the signers of members
 * @param json a certificate for the same key without a name, because etcd's JSON API refuses one and requires a token
 */
public record ClientCredentials(PemSection identity, PemSection authority, PemSection json, PemSection token) {
    public static ClientCredentials parse(String content) {
        return new ClientCredentials(
                PemSection.named("", content),
                PemSection.named("authority", content),
                PemSection.named("json", content),
                PemSection.named("token", content));
    }

    /** Why this version must neither use nor replace the value. Empty if it may, or if there is no value yet. */
    public static Optional<ProblemText> objection(TlsSourceContent found) {
        ClientCredentials stored = parse(found.content());
        boolean incomplete = !found.isEmpty()
                && Stream.of(stored.identity, stored.authority, stored.json, stored.token)
                        .anyMatch(PemSection::isEmpty);
        return PemSection.objectToUnknown(found.source(), found.content(), Set.of("authority", "json", "token"))
                .or(() -> incomplete
                        ? Optional.of(ProblemText.unchanged(
                                found.source() + " does not contain the output of 'etcd-aws certificates client'"))
                        : Optional.empty());
    }

    /** As it is stored. Programs that read PEM find the identity first, and skip the headings. */
    public String content() {
        return identity.text() + "authority:\n" + authority.text() + "json:\n" + json.text() + "token:\n"
                + token.text();
    }
}
