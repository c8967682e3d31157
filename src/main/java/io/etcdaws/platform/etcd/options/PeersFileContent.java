package io.etcdaws.platform.etcd.options;

import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.InitialCluster.Entry;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.model.tag.TlsStage;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The text of the peers file: etcd's options, in their order. */
public final class PeersFileContent {
    /**
     * An option of etcd.
     *
     * @param name such as {@code initial-cluster-state}
     * @param value without quotes
     */
    record Option(String name, String value) {
        String variable() {
            return "ETCD_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
        }
    }

    public static final String INITIAL_CLUSTER = "initial-cluster";
    private static final String EVERYWHERE = "0.0.0.0";

    private final InitialCluster cluster;
    private final PeersFileSettings settings;
    private final List<Option> options = new ArrayList<>();

    private PeersFileContent(InitialCluster cluster, PeersFileSettings settings) {
        this.cluster = cluster;
        this.settings = settings;
    }

    /**
     * The same arguments give the same text.
     *
     * @throws InvalidPeersFileValueException if the format cannot contain a value, or etcd would not accept it
     */
    public static String of(InitialCluster cluster, PeersFileSettings settings) {
        return settings.format().render(new PeersFileContent(cluster, settings).build());
    }

    private List<Option> build() {
        requireAcceptable();
        add("initial-cluster-state", cluster.state().name().toLowerCase(Locale.ROOT));
        add("name", cluster.name());
        add(INITIAL_CLUSTER, cluster.entries().stream().map(Entry::toString).collect(Collectors.joining(",")));
        if (cluster.proxy()) {
            add("proxy", "on");
        }
        if (!cluster.token().isEmpty()) {
            add("initial-cluster-token", cluster.token());
        }
        if (settings.extended()) {
            addExtended();
        }
        return List.copyOf(options);
    }

    private void add(String name, String value) {
        options.add(new Option(name, value));
    }

    private void addExtended() {
        settings.dataDirectory().ifPresent(directory -> add("data-dir", directory.toString()));
        if (cluster.proxy()) {
            // A proxy only serves its own machine.
            add("listen-client-urls", "http://127.0.0.1:" + settings.clientPort());
            return;
        }
        add("listen-peer-urls", ownUrls(this::bindablePeerUrl));
        // etcd compares this text with the initial cluster.
        add("initial-advertise-peer-urls", ownUrls(url -> Stream.of(url.text())));
        add("listen-client-urls", ownUrls(this::bindableClientUrls));
        add("advertise-client-urls", ownUrls(url -> clientUrls(url.host().inUrl())));
    }

    private String ownUrls(Function<PeerUrl, Stream<String>> urls) {
        return ownPeerUrls().flatMap(urls).distinct().collect(Collectors.joining(","));
    }

    private Stream<PeerUrl> ownPeerUrls() {
        return cluster.ownPeerUrls().stream();
    }

    /** A stage also counts if the members cannot be asked for this member's new URL. */
    private Stream<String> bindablePeerUrl(PeerUrl url) {
        String scheme = settings.tlsStage()
                .map(TlsStage::scheme)
                .orElse(URI.create(url.text()).getScheme());
        return Stream.of(scheme + "://" + bindable(url) + ":" + url.port());
    }

    /** The node's address and loopback, which {@code etcdctl} uses. */
    private Stream<String> bindableClientUrls(PeerUrl url) {
        String host = bindable(url);
        return host.equals(EVERYWHERE) || isLoopback(url)
                ? clientUrls(host)
                : Stream.concat(clientUrls(host), clientUrls("127.0.0.1"));
    }

    private Stream<String> clientUrls(String host) {
        return settings.tlsStage().map(TlsStage::clientSchemes).orElse(List.of(settings.clientScheme())).stream()
                .map(scheme -> scheme + "://" + host + ":" + settings.clientPort());
    }

    /** etcd only binds to addresses, so a DNS name means all addresses. */
    private String bindable(PeerUrl url) {
        return ownPeerUrls().allMatch(PeersFileContent::isLiteral) ? url.host().inUrl() : EVERYWHERE;
    }

    private static boolean isLiteral(PeerUrl url) {
        return url.host().isIpv6() || url.host().host().matches("[0-9.]+");
    }

    private static boolean isLoopback(PeerUrl url) {
        String host = url.host().host();
        return host.startsWith("127.") || host.equals("0:0:0:0:0:0:0:1");
    }

    /** Refuses values that etcd would refuse or misread. */
    private void requireAcceptable() {
        for (Entry entry : cluster.entries()) {
            requireName(entry.name());
            requireUrl(entry);
        }
        requireName(cluster.name());
        if (cluster.entries().isEmpty()) {
            throw new InvalidPeersFileValueException("the initial cluster is empty, so etcd could not start");
        }
        if (!cluster.proxy() && ownPeerUrls().findAny().isEmpty()) {
            throw new InvalidPeersFileValueException("the initial cluster does not contain this node, "
                    + PeersFileFormat.inJson(cluster.name()) + ", so etcd could not start");
        }
    }

    private static void requireName(String name) {
        if (name.isEmpty() || has(name, ",=")) {
            throw new InvalidPeersFileValueException("the member name " + PeersFileFormat.inJson(name)
                    + " is not allowed in an initial cluster. It must not be empty or contain a comma, an equals"
                    + " sign, a space or a control character");
        }
    }

    private static void requireUrl(Entry entry) {
        try {
            if (!has(entry.peerUrl(), ",")) {
                PeerUrl.parse(entry.peerUrl());
                return;
            }
        } catch (IllegalArgumentException _) {
            // Reported below.
        }
        throw new InvalidPeersFileValueException("the peer URL " + PeersFileFormat.inJson(entry.peerUrl())
                + " of member "
                + entry.name() + " is not allowed in an initial cluster. It must be scheme://host:port without a"
                + " comma");
    }

    private static boolean has(String text, String forbidden) {
        return text.chars()
                .anyMatch(character -> forbidden.indexOf(character) >= 0
                        || Character.isWhitespace(character)
                        || Character.isISOControl(character));
    }
}
