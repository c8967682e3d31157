package io.etcdaws.rules.doctor;

import java.util.Optional;

/** The result of one check of {@code etcd-aws doctor}. It has a fix only if it failed. */
public record Check(String name, String finding, Optional<String> fix) {
    public boolean holds() {
        return fix.isEmpty();
    }
}
