package io.etcdaws.node.rules.certificates;

import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What a running etcd trusts. It reads its signers and its key for tokens only when it starts.
 *
 * @param signers the names that it lists in the TLS handshake; empty if it did not answer
 * @param acceptsToken whether it accepts a token from the authority's current key
 */
public record EtcdTrust(Set<String> signers, boolean acceptsToken) {
    private static final Pattern OWN_SIGNER = Pattern.compile("(members|clients) [0-9TZ:-]+");

    /** Whether it must restart to use the authority with these signers. Signers that the operator has added to etcd do not count. */
    public boolean needsRestart(Set<String> expected) {
        return !acceptsToken || !own(signers).equals(own(expected));
    }

    private static Set<String> own(Set<String> names) {
        return names.stream()
                .flatMap(name -> OWN_SIGNER.matcher(name).results())
                .map(MatchResult::group)
                .collect(Collectors.toSet());
    }
}
