package io.etcdaws.platform.http;

import io.etcdaws.model.etcd.HostAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How the AWS APIs and the snapshot store are reached.
 *
 * @param httpsProxy the proxy for https URLs
 * @param httpProxy the proxy for http URLs
 * @param authorities trusted in addition to those of Java
 */
public record NetworkRoute(
        Optional<ProxyServer> httpsProxy,
        Optional<ProxyServer> httpProxy,
        List<ProxyBypass> bypasses,
        List<X509Certificate> authorities) {
    /** No proxy, and only the authorities of Java. */
    public static final NetworkRoute DIRECT =
            new NetworkRoute(Optional.empty(), Optional.empty(), List.of(), List.of());

    public NetworkRoute {
        bypasses = List.copyOf(bypasses);
        authorities = List.copyOf(authorities);
    }

    /** The proxy for requests to a server; empty if it is called directly. */
    public Optional<ProxyServer> proxyFor(boolean https, HostAddress host, int port) {
        Optional<ProxyServer> proxy = https ? httpsProxy : httpProxy;
        if (proxy.isEmpty() || isThisMachine(host) || bypasses.stream().anyMatch(it -> it.covers(host, port))) {
            return Optional.empty();
        }
        return proxy;
    }

    /** A proxy would connect to its own machine. */
    private static boolean isThisMachine(HostAddress host) {
        return Stream.of("localhost", "127.0.0.0/8", "::1")
                .anyMatch(entry -> ProxyBypass.parse(entry).covers(host, 0));
    }

    /** A line for the log; empty without a proxy. */
    public Optional<String> describeProxies() {
        List<String> uses = Stream.concat(
                        httpsProxy.stream().map(proxy -> proxy + " for https"),
                        httpProxy.stream().map(proxy -> proxy + " for http"))
                .toList();
        return uses.isEmpty()
                ? Optional.empty()
                : Optional.of("calls of AWS and S3 use " + String.join(" and ", uses)
                        + "; the instance metadata and etcd are called directly");
    }
}
