package io.etcdaws.model.etcd;

/** The URLs of a peer's etcd, such as {@code http://10.0.0.1:2379}. The address identifies the peer in answers. */
public record EtcdEndpoint(HostAddress address, String clientUrl, String peerUrl) {
    @Override
    public String toString() {
        return address.toString();
    }
}
