package io.etcdaws.model.etcd;

import java.net.InetAddress;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The host of a URL in one canonical spelling, so that equal addresses are the same host. Never resolves a name.
 *
 * @param host without brackets; IPv6 in full, DNS names in lower case without a trailing dot
 */
public record HostAddress(String host) implements Comparable<HostAddress> {
    private static final Pattern FOUR_NUMBERS = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");
    private static final Pattern IPV4 =
            Pattern.compile("(25[0-5]|(2[0-4]|1\\d|[1-9]|)\\d)(\\.(25[0-5]|(2[0-4]|1\\d|[1-9]|)\\d)){3}");
    private static final Pattern DNS_NAME =
            Pattern.compile("[a-z0-9_]([a-z0-9_-]{0,62})(\\.[a-z0-9_]([a-z0-9_-]{0,62}))*");
    private static final Pattern LOCAL = Pattern.compile("127(\\.\\d+){3}|0\\.0\\.0\\.0|(0:){7}[01]"
            + "|(.+\\.)?localhost|localhost[46]?(\\.localdomain[46]?)?|ip6-(localhost|loopback)");
    private static final Pattern PRIVATE_IPV4 = Pattern.compile(
            "(10|127|192\\.168|172\\.(1[6-9]|2\\d|3[01])|100\\.(6[4-9]|[7-9]\\d|1[01]\\d|12[0-7]))(\\.\\d+){2,3}");

    /** Reads an address literal or a DNS name. Other text causes an {@link IllegalArgumentException}. */
    public static HostAddress parse(String text) {
        String bare = text.startsWith("[") && text.endsWith("]") ? text.substring(1, text.length() - 1) : text;
        if (bare.indexOf(':') >= 0 || FOUR_NUMBERS.matcher(bare).matches()) {
            return new HostAddress(canonicalLiteral(bare, text));
        }
        String name = bare.toLowerCase(Locale.ROOT);
        name = name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
        if (!DNS_NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("'" + text + "' is not an address");
        }
        return new HostAddress(name);
    }

    private static String canonicalLiteral(String literal, String original) {
        // The JDK would also accept leading zeros, which other programs read as octal.
        if (literal.indexOf(':') < 0 && !IPV4.matcher(literal).matches()) {
            throw new IllegalArgumentException("'" + original + "' is not an address");
        }
        try {
            return InetAddress.ofLiteral(literal).getHostAddress();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("'" + original + "' is not an address", e);
        }
    }

    public boolean isIpv6() {
        return host.indexOf(':') >= 0;
    }

    /** Whether this is a DNS name. */
    public boolean isName() {
        return !isIpv6() && !FOUR_NUMBERS.matcher(host).matches();
    }

    /** Whether this host leads each machine to itself: a loopback address, one of its usual names, or the wildcard address. */
    public boolean isLocal() {
        return LOCAL.matcher(host).matches();
    }

    /** Whether it is an IPv6 address and the other one is IPv4, or the reverse. */
    public boolean isInOtherFamilyThan(HostAddress other) {
        return !isName() && !other.isName() && isIpv6() != other.isIpv6();
    }

    /** Whether it is an IPv4 address that the internet does not route. */
    public boolean isPrivateIpv4() {
        return PRIVATE_IPV4.matcher(host).matches();
    }

    /** Whether this is an address that begins with the same bits as the other one. */
    public boolean isInBlock(HostAddress first, int prefixBits) {
        return !isName()
                && !first.isName()
                && isIpv6() == first.isIpv6()
                && bits().startsWith(first.bits().substring(0, prefixBits));
    }

    private String bits() {
        int marker = isIpv6() ? 0x10000 : 0x100;
        return Stream.of(host.replaceFirst("%.*", "").split("[.:]", -1))
                .map(part -> Integer.toBinaryString(marker | Integer.parseInt(part, isIpv6() ? 16 : 10))
                        .substring(1))
                .collect(Collectors.joining());
    }

    /** The host as part of a URL, with brackets for IPv6. */
    public String inUrl() {
        return isIpv6() ? "[" + host + "]" : host;
    }

    @Override
    public int compareTo(HostAddress other) {
        return host.compareTo(other.host);
    }

    @Override
    public String toString() {
        return host;
    }
}
