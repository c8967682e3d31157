package io.etcdaws.membership.round;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.Samples;
import io.etcdaws.model.PeerDetails;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.etcd.EtcdClient;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Peers that support only probes. The test decides when they answer. Not thread-safe. */
final class FakePeers {
    private final Map<HostAddress, CompletableFuture<PeerState>> answers = new HashMap<>();

    /** Whether probes fail, against their contract: the first throws, and later ones fail asynchronously. */
    boolean breaks;

    /** The probed peers, in order. */
    final List<String> asked = new ArrayList<>();

    final List<String> askedForDetails = new ArrayList<>();

    private static final Set<MemberId> ALL = Set.of(Samples.A.id(), Samples.B.id(), Samples.C.id());

    /** What each member reports. By default, it has reached all nodes, and has lost none. */
    CompletableFuture<PeerDetails> details =
            CompletableFuture.completedFuture(PeerDetails.of(ALL, Map.of(), 0, Optional.empty()));

    boolean acceptsAtPeerPort = true;

    EtcdClient client() {
        return (EtcdClient) Proxy.newProxyInstance(
                EtcdClient.class.getClassLoader(), new Class<?>[] {EtcdClient.class}, (_, call, arguments) -> {
                    if (call.getName().equals("recheck")) {
                        return recheck((EtcdEndpoint) arguments[0], (PeerState) arguments[1]);
                    }
                    if (call.getName().equals("details")) {
                        askedForDetails.add(arguments[0].toString());
                        return details;
                    }
                    if (call.getName().equals("connectsToPeerPort")) {
                        askedForDetails.add(arguments[0] + " at its peer port");
                        return CompletableFuture.completedFuture(acceptsAtPeerPort);
                    }
                    assertEquals("probe", call.getName(), "an observer only sends probes");
                    return probe((EtcdEndpoint) arguments[0]);
                });
    }

    /** Sets the peer's answer to any pending probe and to all later ones. */
    void answer(int number, PeerState state) {
        answerOf(Samples.address(number)).obtrudeValue(state);
    }

    /** The worst case: the status of a peer that still serves hides every change. */
    private CompletionStage<PeerState> recheck(EtcdEndpoint peer, PeerState before) {
        return answerOf(peer.address()).thenApply(state -> state instanceof PeerState.Serving ? before : state);
    }

    private CompletionStage<PeerState> probe(EtcdEndpoint peer) {
        asked.add(peer.toString());
        if (breaks && asked.size() == 1) {
            throw new IllegalStateException("unforeseen");
        }
        if (breaks) {
            return CompletableFuture.failedFuture(new IllegalStateException("unforeseen"));
        }
        return answerOf(peer.address());
    }

    private CompletableFuture<PeerState> answerOf(HostAddress peer) {
        return answers.computeIfAbsent(peer, _ -> new CompletableFuture<>());
    }
}
