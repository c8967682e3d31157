package io.etcdaws.sandbox.aws;

/** Which addresses the instances of an emulated group have. */
public enum SubnetType {
    IPV4_ONLY,
    DUAL_STACK,
    IPV6_ONLY;

    boolean hasIpv4() {
        return this != IPV6_ONLY;
    }

    public boolean hasIpv6() {
        return this != IPV4_ONLY;
    }
}
