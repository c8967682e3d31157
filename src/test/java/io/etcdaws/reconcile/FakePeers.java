package io.etcdaws.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.Samples;
import io.etcdaws.etcd.EtcdClient;
import io.etcdaws.membership.Address;
import io.etcdaws.membership.Endpoint;
import io.etcdaws.membership.PeerState;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Peers that support only probes. The test decides when they answer. Not thread-safe. */
final class FakePeers {
    private final Map<Address, PeerState> states = new HashMap<>();
    private final Map<Address, CompletableFuture<PeerState>> waiting = new HashMap<>();

    /** Whether probes fail, against their contract: the first throws, and later ones fail asynchronously. */
    boolean breaks;

    /** The probed peers, in order. */
    final List<String> asked = new ArrayList<>();

    EtcdClient client() {
        return (EtcdClient) Proxy.newProxyInstance(
                EtcdClient.class.getClassLoader(), new Class<?>[] {EtcdClient.class}, (proxy, call, arguments) -> {
                    if (call.getName().equals("recheck")) {
                        return recheck((Endpoint) arguments[0], (PeerState) arguments[1]);
                    }
                    assertEquals("probe", call.getName(), "who observes asks for nothing but probes");
                    return probe((Endpoint) arguments[0]);
                });
    }

    /** Sets the peer's answer to any pending probe and to all later ones. */
    void answer(int number, PeerState state) {
        Address address = Samples.address(number);
        states.put(address, state);
        CompletableFuture<PeerState> asking = waiting.remove(address);
        if (asking != null) {
            asking.complete(state);
        }
    }

    /** The worst case: the status of a peer that still serves hides every change. */
    private CompletionStage<PeerState> recheck(Endpoint peer, PeerState before) {
        PeerState state = states.get(peer.address());
        return CompletableFuture.completedFuture(state instanceof PeerState.Serving ? before : state);
    }

    private CompletionStage<PeerState> probe(Endpoint peer) {
        asked.add(peer.toString());
        if (breaks && asked.size() == 1) {
            throw new IllegalStateException("unforeseen");
        }
        CompletableFuture<PeerState> answer = new CompletableFuture<>();
        PeerState state = states.get(peer.address());
        if (breaks) {
            answer.completeExceptionally(new IllegalStateException("unforeseen"));
        } else if (state == null) {
            waiting.put(peer.address(), answer);
        } else {
            answer.complete(state);
        }
        return answer;
    }
}
