package io.etcdaws.backup.rules;

import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;

/**
 * A lifecycle rule of a bucket that deletes files of a backup by their age. Any age is too short, because etcd-aws keeps a named snapshot for ever,
 * and the newest data for as long as no node saves more.
 *
 * @param id is empty if the store does not name the rule
 */
public record ExpirationRule(String id, String location) {
    public Problem problem() {
        String rule = id.isEmpty() ? "a lifecycle rule" : "the lifecycle rule '" + id + "'";
        return new Problem(
                rule + " deletes the files in " + location + " by their age, also the last snapshot and named ones",
                Fix.of("let that rule expire only noncurrent versions, or exclude this location from it."
                        + " etcd-aws deletes old backups itself"));
    }
}
