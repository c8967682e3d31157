package io.etcdaws.health;

import io.etcdaws.health.rules.HealthCheckInput;
import io.etcdaws.health.rules.RootRoleCheck;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.platform.etcd.EtcdSettings;
import io.etcdaws.platform.etcd.client.MaintenanceClient;
import io.etcdaws.platform.os.Threads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/** Asks etcd whether it gives this node the role root. It blocks. */
record RootRoleReader(MaintenanceClient client, EtcdSettings settings, Duration patience) {

    HealthCheckInput addTo(HealthCheckInput input) {
        return RootRoleCheck.whomToAsk(input)
                .flatMap(this::ask)
                .map(input::with)
                .orElse(input);
    }

    private Optional<RootRoleCheck.Failure> ask(HostAddress voter) {
        try {
            Threads.await(client.requireRoot(settings.endpoint(voter), patience));
            return Optional.empty();
        } catch (CompletionException e) {
            // The v2 API has no such call.
            return Optional.of(EtcdException.of(e))
                    .filter(it -> it.kind() != Kind.UNSUPPORTED)
                    .map(it -> new RootRoleCheck.Failure(
                            settings.login().username().filter(_ -> it.isMissingRole()),
                            it.kind() == Kind.DENIED,
                            it.detail()));
        }
    }
}
