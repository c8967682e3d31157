package io.etcdaws.platform.http;

import io.etcdaws.model.etcd.HostAddress;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Servers that are called without a proxy. Names are never resolved to compare them with addresses. */
public sealed interface ProxyBypass {
    boolean covers(HostAddress host, int port);

    /** Reads an entry of {@code NO_PROXY}. An invalid one causes an {@link IllegalArgumentException}. */
    static ProxyBypass parse(String entry) {
        if (entry.contains("/")) {
            return Block.parse(entry);
        }
        Matcher withPort = Pattern.compile("(\\[.*]|[^:]*):(\\d{1,5})").matcher(entry);
        OptionalInt port =
                withPort.matches() ? OptionalInt.of(Integer.parseInt(withPort.group(2))) : OptionalInt.empty();
        String host = (port.isPresent() ? withPort.group(1) : entry).replaceFirst("^\\*?\\.", "");
        return host.contains("*") || host.equals("<local>")
                ? new Wildcard(host, port)
                : new Domain(HostAddress.parse(host), port);
    }

    /** Reads an entry of Java's {@code http.nonProxyHosts}, in which a name does not cover the names below it. */
    static ProxyBypass parseJava(String entry) {
        return new Wildcard(
                entry.contains("*") || !entry.contains(":")
                        ? entry
                        : HostAddress.parse(entry).host(),
                OptionalInt.empty());
    }

    /** An address, or a name with all names below it. */
    record Domain(HostAddress domain, OptionalInt onlyPort) implements ProxyBypass {
        @Override
        public boolean covers(HostAddress host, int port) {
            return onlyPort.orElse(port) == port
                    && (host.equals(domain) || (host.isName() && host.host().endsWith("." + domain.host())));
        }
    }

    /** The hosts that match a text in which {@code *} stands for anything. */
    record Wildcard(String text, OptionalInt onlyPort) implements ProxyBypass {
        @Override
        public boolean covers(HostAddress host, int port) {
            String pattern = Pattern.quote(text.toLowerCase(Locale.ROOT)).replace("*", "\\E.*\\Q");
            return onlyPort.orElse(port) == port && host.host().matches(pattern);
        }
    }

    /** The addresses of a CIDR block. */
    record Block(HostAddress first, int prefixBits) implements ProxyBypass {
        private static Block parse(String entry) {
            int slash = entry.indexOf('/');
            Block block = new Block(
                    HostAddress.parse(entry.substring(0, slash)), Integer.parseInt(entry.substring(slash + 1)));
            if (block.first.isName() || block.prefixBits < 0 || block.hostBits() < 0) {
                throw new IllegalArgumentException("'" + entry + "' is not a CIDR block");
            }
            return block;
        }

        @Override
        public boolean covers(HostAddress host, int port) {
            return host.isInBlock(first, prefixBits);
        }

        private int hostBits() {
            return (first.isIpv6() ? 128 : 32) - prefixBits;
        }
    }
}
