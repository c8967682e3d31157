package io.etcdaws.health.rules;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.model.etcd.HostAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Checks that etcd lets this node change the members. A round only finds that out when a member is lost. */
public final class RootRoleCheck {

    /**
     * A call that needs the role root has failed.
     *
     * @param userWithoutRole the user that this node has logged in as; empty if it has a token, or if its login has failed
     * @param isDenied false if etcd has not decided the call
     */
    public record Failure(Optional<String> userWithoutRole, boolean isDenied, String reason) {}

    private RootRoleCheck() {}

    /** The call is an entry in etcd's log, and {@code status} and the page run often. So they ask only while the members have to change. */
    public static boolean matters(HealthCheckInput input) {
        Observation seen = input.seen();
        return !UnfinishedChangeChecks.changes(seen, input.policy()).isEmpty()
                || seen.clusters()
                        .withQuorum()
                        .filter(RootRoleCheck::hasMemberDown)
                        .isPresent();
    }

    /** Returns a healthy voter. Empty without a quorum, and on a machine that never changes the members. */
    public static Optional<HostAddress> whomToAsk(HealthCheckInput input) {
        return input.seen()
                .clusters()
                .withQuorum()
                .filter(_ -> input.isMember())
                .flatMap(view -> new TreeMap<>(input.seen().peers())
                        .entrySet().stream()
                                .filter(peer -> view.servingAmong(List.of(peer.getValue()))
                                        .anyMatch(it -> it.healthy() && !it.learner()))
                                .map(Map.Entry::getKey)
                                .findFirst());
    }

    private static boolean hasMemberDown(ClusterView view) {
        return !view.members().stream().allMatch(view::healthy);
    }

    /** While the members change, a call often gets no answer. Only {@code doctor} mentions that. */
    static void run(HealthCheckInput input, FindingCollector found) {
        input.rootCall().ifPresent(failure -> {
            if (failure.isDenied()) {
                reportDenial(failure, found);
            } else if (input.doctor().isPresent()) {
                found.on(HealthCheckName.PERMISSIONS)
                        .warn(
                                Kind.CHECK_SKIPPED,
                                "cannot tell whether etcd gives this node the role root: " + failure.reason(),
                                Fix.of("try again"));
            }
        });
    }

    private static void reportDenial(Failure failure, FindingCollector found) {
        found.add(
                Kind.ETCD_DENIED,
                "etcd denies this node the role root, so it cannot replace a lost member or save a snapshot: "
                        + failure.reason(),
                failure.userWithoutRole()
                        .map(user -> Fix.of("give its user that role", ExternalCommand.grantRootRole(user)))
                        .orElseGet(
                                () -> Fix.of(
                                        "give all nodes the login of a user with that role, in etcd.username and etcd.password-file")));
    }
}
