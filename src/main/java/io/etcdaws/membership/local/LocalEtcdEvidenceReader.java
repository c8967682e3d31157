package io.etcdaws.membership.local;

import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.EtcdExitErrorParser;
import io.etcdaws.model.etcd.LocalEtcdEvidence;
import io.etcdaws.model.etcd.LocalEtcdEvidence.Listeners;
import io.etcdaws.model.etcd.RepeatedErrorParser;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.datadir.EtcdLogTail;
import io.etcdaws.platform.os.Kernel;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/** Asks systemd, etcd's log and the kernel about this node's etcd. It blocks. */
public record LocalEtcdEvidenceReader(Settings settings) {
    /** Adds the evidence to the observation of a member whose etcd is not healthy. */
    public Observation addTo(Observation seen) {
        boolean isHealthy = seen.ownEtcd() instanceof PeerState.Serving serving && serving.healthy();
        return isHealthy || settings.policy().role() != DecisionPolicy.Role.MEMBER
                ? seen
                : seen.with(read(settings.etcd().endpoint(seen.self().address())));
    }

    private LocalEtcdEvidence read(EtcdEndpoint own) {
        EtcdData data = settings.local().dataDirectory().data();
        Optional<EtcdUnitStatus> systemd =
                EtcdUnitStatus.read(settings.local().peersFile().path());
        List<String> log =
                RepeatedErrorParser.current(new EtcdLogTail(settings.local().etcdLog()).manyRecentLines());
        return new LocalEtcdEvidence(
                systemd.map(EtcdUnitStatus::unit),
                systemd.flatMap(EtcdUnitStatus::lastEnd),
                EtcdExitErrorParser.in(log),
                RepeatedErrorParser.in(log),
                Optional.of(data.listenersOfEtcd()).filter(it -> !it.isEmpty()).map(it -> new Listeners(it, own)),
                LongStream.of(data.files().database().toFile().length())
                        .filter(bytes -> bytes > 0)
                        .findFirst(),
                memoryBytes());
    }

    private static OptionalLong memoryBytes() {
        try {
            return Kernel.memoryBytes("MemTotal");
        } catch (IOException _) {
            return OptionalLong.empty();
        }
    }
}
