package io.etcdaws.node.rules.setup;

/** What runs on a node. */
public enum NodeRole {
    /** etcd, and etcd-aws in periodic mode. */
    MEMBER,
    /** etcd; etcd-aws only decides how it starts. */
    ONCE,
    /** No member, but perhaps a {@link ProxyForwarder}. */
    PROXY
}
