package io.etcdaws.membership;

import java.util.Optional;

/**
 * The result of one check of {@code etcd-aws doctor}.
 *
 * @param fix how to correct what was found; empty if the check passed
 */
public record Check(String name, String finding, Optional<String> fix) {
    public boolean holds() {
        return fix.isEmpty();
    }
}
