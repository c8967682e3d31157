package io.etcdaws.membership.local;

import io.etcdaws.membership.peersfile.NoteFile;
import io.etcdaws.membership.round.ports.DataVolumes;
import io.etcdaws.membership.rules.lifecycle.DataVolumeRules;
import io.etcdaws.model.aws.AttachedVolume;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.AwsGroupSource;
import io.etcdaws.platform.aws.BlockingAwsCall;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.os.Retry;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps and releases the EBS volumes with etcd's data. A note beside the peers file says which ones this node has kept: {@code INSTANCE VOLUME…}.
 */
public record EbsDataVolumes(Settings settings, AwsGroupSource aws) implements DataVolumes {
    private static final Logger log = LoggerFactory.getLogger(EbsDataVolumes.class);

    /** No later round repeats a release, because the instance ends after it. */
    private static final List<Duration> PAUSES = List.of(Duration.ofSeconds(1), Duration.ofSeconds(2));

    @Override
    public CompletionStage<?> keep(LocalNode node, String group) {
        return Threads.start("keep-volume", () -> keepNow(node, group)).result();
    }

    @Override
    public CompletionStage<?> release(LocalNode node) {
        return Threads.start(
                        "release-volume",
                        () -> Retry.after(PAUSES)
                                .call(
                                        () -> releaseNow(node),
                                        e -> e instanceof AwsCallException why
                                                && why.kind() == AwsCallException.Kind.UNREACHABLE))
                .result();
    }

    private List<AttachedVolume> keepNow(LocalNode node, String group) throws IOException {
        if (!call(() -> aws.actions().hasTerminateHook(node, group))) {
            return List.of();
        }
        List<AttachedVolume> atRisk = DataVolumeRules.atRisk(
                call(() -> aws.volumes().attachedTo(node)),
                settings.local().dataDirectory().data().files().volumes());
        for (AttachedVolume volume : atRisk) {
            // The note comes first, because AWS may make the change although the call fails.
            Set<String> noted = new TreeSet<>(noted(node));
            noted.add(volume.id());
            note().write(node.id() + " " + String.join(" ", noted) + "\n");
            call(() -> aws.volumes().keep(node, volume, true));
            log.info("EC2 keeps the volume {} until this node releases it", volume.id());
        }
        return atRisk;
    }

    private List<String> releaseNow(LocalNode node) throws IOException {
        List<String> noted = noted(node);
        if (noted.isEmpty()) {
            return noted;
        }
        for (AttachedVolume volume : call(() -> aws.volumes().attachedTo(node))) {
            if (noted.contains(volume.id())) {
                call(() -> aws.volumes().keep(node, volume, false));
                log.info("released the volume {}, so EC2 deletes it with this instance", volume.id());
            }
        }
        return noted;
    }

    private List<String> noted(LocalNode node) throws IOException {
        return switch (note().read(text -> List.of(text.strip().split("\\s+", -1)))) {
            case ReadResult.Known(List<String> words) ->
                words.getFirst().equals(node.id().value()) ? words.subList(1, words.size()) : List.of();
            case ReadResult.Absent() -> List.of();
            case ReadResult.Unreadable(String why) -> throw new IOException(why);
        };
    }

    private NoteFile note() {
        return NoteFile.beside(settings.local().peersFile().path(), ".volumes");
    }

    private <T> T call(Supplier<CompletionStage<T>> request) {
        return BlockingAwsCall.await(settings.aws(), request);
    }
}
