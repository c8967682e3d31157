package io.etcdaws.health.rules;

import java.util.Optional;

/** The result of one check of {@code etcd-aws doctor}. It has a fix only if it fails or warns. A warning holds. */
public record Check(String name, String finding, Optional<String> fix, boolean holds) {

    public Check(String name, String finding, Optional<String> fix) {
        this(name, finding, fix, fix.isEmpty());
    }

    public static Check warning(String name, String finding, String fix) {
        return new Check(name, finding, Optional.of(fix), true);
    }
}
