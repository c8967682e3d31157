package io.etcdaws.model.tag;

import io.etcdaws.model.etcd.EtcdOption;
import java.util.List;

/** The settings that all members should share. Paths, addresses and what only matters for a first start may differ. Tags name a setting by its place, so add new ones at the end of a list. */
public final class ComparedSettings {
    /** Two variables, and keys of application.conf. */
    public static final List<String> OWN = words("""
    HTTPS_PROXY METADATA_USERS

    changes.interval changes.retention compare.interval-per-gb etcd.username group.ip-family group.launch-hook group.terminate-hook
    membership.confirm-after membership.join-as membership.learner-timeout membership.rebuild membership.remove-after
    membership.replace-timeout recovery.after recovery.automatic recovery.max-loss snapshot.encryption snapshot.endpoint
    snapshot.interval snapshot.location snapshot.profile""");

    /** The flags of etcd. */
    public static final List<String> FLAGS = words("""
    auth-token auth-token-ttl auto-compaction-mode auto-compaction-retention backend-batch-interval backend-batch-limit bcrypt-cost
    cipher-suites client-cert-auth compaction-batch-limit compaction-sleep-interval corrupt-check-time election-timeout enable-grpc-gateway
    enable-pprof feature-gates grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout heartbeat-interval
    max-concurrent-streams max-learners max-request-bytes max-snapshots max-txn-ops max-wals metrics peer-client-cert-auth pre-vote
    quota-backend-bytes snapshot-catchup-entries snapshot-count strict-reconfig-check tls-max-version tls-min-version unsafe-no-fsync
    watch-progress-notify-interval""");

    private ComparedSettings() {}

    private static List<String> words(String text) {
        return List.of(text.strip().split("\\s+"));
    }

    /** Returns the variable that sets a key, another variable, or a flag. */
    public static String variableOf(String name) {
        if (isVariable(name)) {
            return name;
        }
        return EtcdOption.variableOf(FLAGS.contains(name) ? name : "aws-" + name.replace('.', '-'));
    }

    public static boolean isVariable(String name) {
        return name.matches("[A-Z_]+");
    }
}
