package io.etcdaws.platform.aws;

import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.LocalNode;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;

/** Reads a group from a machine that need not be an instance. */
public final class OutsideGroupReader {
    private OutsideGroupReader() {}

    /** Blocks, and fails with {@link AwsCallException}. */
    public static ScalingGroup read(ActorSystem<?> system, AwsSettings settings, Map<String, String> variables) {
        LocalNode place = OffInstanceMetadata.nodeFor(
                settings, variables, () -> BlockingAwsCall.await(settings, ImdsClient.create(system, settings)::node));
        AwsGroupSource source = AwsGroupSource.create(system, settings, AwsCallListener.NONE);
        try {
            return BlockingAwsCall.await(settings, () -> source.scan(place));
        } finally {
            source.close();
        }
    }
}
