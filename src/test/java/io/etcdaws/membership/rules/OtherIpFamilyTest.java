package io.etcdaws.membership.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.membership.rules.advice.NodeFaultAdvice;
import io.etcdaws.membership.rules.decision.Decision.WritePeersFile;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedFiles;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeersFileState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member whose peer URL is in another IP family than the one that the settings choose. */
class OtherIpFamilyTest {
    private final Scene scene = Scene.of("a").data("member 1 of c1").nodes("a not-serving");

    /** The first instance is this node. No etcd runs there. */
    private Observation seen(DataDirectory data, Instance... instances) {
        Observation usual = scene.observation();
        HostAddress own = instances[0].address().orElseThrow();
        return Samples.observation(
                usual.now(),
                new LocalNode(usual.self().id(), own, "us-east-1", "a"),
                new ScalingGroup("etcd", instances.length, List.of(instances), Optional.empty()),
                Map.of(own, new PeerState.NotServing()),
                new ObservedFiles(data, PeersFileState.OUTDATED, NextEtcdStart.UNKNOWN),
                Samples.firstHistory(usual.history().stability(), Map.of()),
                usual.process());
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.1 InService running fd00::1, [fd00::1], fd00::1",
        "fd00::1 InService running 10.0.0.1, 10.0.0.1, 10.0.0.1",
        "10.0.0.1 InService running fd00::9, [fd00::1], 10.0.0.1",
        "10.0.0.1 InService running, [fd00::1], 10.0.0.1"
    })
    void startsAtItsAddressAsLongAsItsInstanceHasIt(String instance, String before, String after) {
        DataDirectory data =
                scene.observation().dataDirectory().withPeerUrls(List.of(PeerUrl.parse("http://" + before + ":2380")));

        WritePeersFile write =
                (WritePeersFile) Decider.decide(seen(data, Lines.instance("i-0000000a " + instance)), scene.policy());

        assertEquals(
                List.of(HostAddress.parse(after)),
                write.content().ownPeerUrls().stream().map(PeerUrl::host).toList());
    }

    @Test
    void theAdviceForASilentInstanceInTheOtherFamilyNamesTheSetting() {
        Instance other = Lines.instance("b");
        Observation seen = seen(DataDirectory.EMPTY, Lines.instance("i-0000000a fd00::1 InService running"), other);

        assertTrue(NodeFaultAdvice.fixFor(other, seen).toString().contains("set group.ip-family"));
    }
}
