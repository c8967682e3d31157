package io.etcdaws.model.etcd;

import java.net.URI;

/**
 * A peer URL of an etcd member.
 *
 * @param text the URL as etcd or the configuration spells it. Never rewritten, because etcd compares the text
 */
public record PeerUrl(String text, HostAddress host, int port) {
    /** A text without a scheme, host or TCP port causes an {@link IllegalArgumentException}. */
    public static PeerUrl parse(String text) {
        URI uri = URI.create(text);
        if (uri.getScheme() == null || uri.getHost() == null || uri.getPort() < 1 || uri.getPort() > 65535) {
            throw new IllegalArgumentException("'" + text + "' is not a URL with scheme, host and port");
        }
        return new PeerUrl(text, HostAddress.parse(uri.getHost()), uri.getPort());
    }

    public static PeerUrl of(String scheme, HostAddress host, int port) {
        return new PeerUrl(scheme + "://" + host.inUrl() + ":" + port, host, port);
    }

    public boolean differsOnlyInHost(PeerUrl other) {
        return port == other.port
                && URI.create(text).getScheme().equals(URI.create(other.text).getScheme());
    }

    @Override
    public String toString() {
        return text;
    }
}
