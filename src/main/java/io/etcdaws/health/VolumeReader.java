package io.etcdaws.health;

import io.etcdaws.health.rules.HealthCheckInput;
import io.etcdaws.health.rules.VolumeChecks;
import io.etcdaws.membership.rules.lifecycle.DataVolumeRules;
import io.etcdaws.model.Observation;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.AwsCallListener;
import io.etcdaws.platform.aws.AwsGroupSource;
import io.etcdaws.platform.aws.BlockingAwsCall;
import io.etcdaws.platform.config.Settings;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/** Collects the facts for {@link VolumeChecks}. It blocks. */
record VolumeReader(Settings settings, ActorSystem<?> system) {
    /** Returns empty for a group without a terminate hook, in which no node keeps a volume. */
    Optional<VolumeChecks.Facts> read(HealthCheckInput input) {
        if (settings.aws().group().terminateHook().isEmpty()
                || input.facts().aws().missingHooks().stream()
                        .allMatch(it -> it.containsKey(LifecycleTransition.TERMINATING))) {
            return Optional.empty();
        }
        Observation seen = input.seen();
        Optional<Set<String>> ofData =
                settings.local().dataDirectory().data().files().volumes();
        AwsGroupSource aws = AwsGroupSource.create(system, settings.aws(), AwsCallListener.NONE);
        try {
            return Optional.of(new VolumeChecks.Facts(
                    ask(() -> aws.volumes().attachedTo(seen.self())).map(all -> DataVolumeRules.atRisk(all, ofData)),
                    ask(() -> aws.volumes().leftBy(seen.self(), seen.group().name()))));
        } finally {
            aws.close();
        }
    }

    private <T> ReadResult<T> ask(Supplier<CompletionStage<T>> request) {
        try {
            return new ReadResult.Known<>(BlockingAwsCall.await(settings.aws(), request));
        } catch (AwsCallException e) {
            return new ReadResult.Unreadable<>(String.valueOf(e.getMessage()));
        }
    }
}
