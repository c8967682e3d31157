package io.etcdaws.model.etcd;

import java.net.URI;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A peer URL of an etcd member.
 *
 * @param text the URL as etcd or the configuration spells it. Never rewritten, because etcd compares the text
 */
public record PeerUrl(String text, HostAddress host, int port) {
    /** {@link URI} finds no host in a name with an underscore, which etcd accepts. */
    private static final Pattern HOST_AND_PORT = Pattern.compile("(?:.*@)?(\\[.+]|[^:]+):0*([1-9]\\d{0,4})");

    /** A text without a scheme, host or TCP port causes an {@link IllegalArgumentException}. */
    public static PeerUrl parse(String text) {
        URI uri = URI.create(text);
        Matcher authority = HOST_AND_PORT.matcher(Objects.toString(uri.getRawAuthority(), ""));
        if (uri.getScheme() == null || !authority.matches() || Integer.parseInt(authority.group(2)) > 65535) {
            throw new IllegalArgumentException("'" + text + "' is not a URL with scheme, host and port");
        }
        return new PeerUrl(text, HostAddress.parse(authority.group(1)), Integer.parseInt(authority.group(2)));
    }

    public static PeerUrl of(String scheme, HostAddress host, int port) {
        return new PeerUrl(scheme + "://" + host.inUrl() + ":" + port, host, port);
    }

    /** The host without brackets, and otherwise unchanged. A name may need its trailing dot to be resolved. */
    public String hostAsSpelled() {
        return URI.create(text).getRawAuthority().replaceAll("^.*@|:\\d+$|[\\[\\]]", "");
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
