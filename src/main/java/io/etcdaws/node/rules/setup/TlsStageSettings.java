package io.etcdaws.node.rules.setup;

import io.etcdaws.model.tag.TlsStage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says how a {@link TlsStage} changes the settings that an operator or a takeover has given. */
public final class TlsStageSettings {
    private static final String SCHEME = "ETCD_(AWS_ETCD_)?(CLIENT|PEER)_SCHEME";
    private static final String PEER_URLS = "ETCD_(LISTEN|INITIAL_ADVERTISE)_PEER_URLS";
    private static final String CLIENT_URLS = "ETCD_(LISTEN|ADVERTISE)_CLIENT(_HTTP)?_URLS";
    private static final String FILE = "ETCD_(PEER_)?(CLIENT_)?(CERT|KEY|TRUSTED_CA|CRL)_FILE";

    /** These would override what the generated CA needs. */
    private static final String OWN_SECURITY = FILE
            + "|ETCD_AUTH_TOKEN|ETCD_(PEER_)?(AUTO_TLS|CLIENT_CERT_AUTH)|ETCD_CURLOPTS|ETCD_AWS_ETCD_(USERNAME|TOKEN_FILE|(PEER_)?TLS_(CA|CERT|KEY)_FILE)";

    private TlsStageSettings() {}

    static Map<String, String> in(TlsStage stage, Map<String, String> given) {
        Map<String, String> staged = new LinkedHashMap<>(given);
        staged.replaceAll((name, value) -> {
            if (name.matches(PEER_URLS + "|" + CLIENT_URLS)) {
                return withSchemes(name.matches(PEER_URLS) ? List.of(stage.scheme()) : stage.clientSchemes(), value);
            }
            return name.matches(SCHEME) ? stage.scheme() : value;
        });
        return staged;
    }

    private static String withSchemes(List<String> schemes, String urls) {
        return Stream.of(EnvironmentFileBuilder.withoutOwnQuotes(urls).split(","))
                .flatMap(url -> schemes.stream().map(it -> url.strip().replaceFirst("^https?:", it + ":")))
                .distinct()
                .collect(Collectors.joining(","));
    }

    /** Returns whether a setting may change together with the stage. */
    static boolean followsStage(String name) {
        return name.matches(SCHEME + "|" + FILE);
    }

    public static Optional<TlsStage> namedIn(Map<String, String> variables) {
        return TlsStage.parse(variables.getOrDefault(TlsStage.VARIABLE, ""));
    }

    /** Returns the stage of a node with these variables in its settings file. */
    public static TlsStage installedIn(Map<String, String> variables) {
        return namedIn(variables)
                .orElse(TlsStage.impliedBy(variables.getOrDefault(
                        "ETCD_AWS_ETCD_CLIENT_SCHEME", variables.getOrDefault("ETCD_CLIENT_SCHEME", "http"))));
    }

    /** Returns why a node with these options cannot go through the stages. */
    static Optional<String> obstacle(TlsMode tls, SetupOptions options) {
        if (options.tlsStage().isEmpty() || (!tls.isOn() && options.tlsStage().get() == TlsStage.OFF)) {
            return Optional.empty();
        }
        List<String> own = Stream.of(options.settings(), options.etcdSettings())
                .flatMap(it -> it.keySet().stream())
                .filter(name -> name.matches(OWN_SECURITY))
                .toList();
        if (!own.isEmpty()) {
            return Optional.of(
                    "the stages of TLS are for a cluster without passwords or certificates of your own, but this node has "
                            + String.join(", ", own));
        }
        return switch (tls) {
            case SEPARATE_AUTHORITIES, CLIENT -> Optional.empty();
            case SINGLE_AUTHORITY -> Optional.of("the stages of TLS require the generated CA, and not a single one");
            case OFF ->
                Optional.of("the TLS stage " + options.tlsStage().get() + " requires "
                        + (options.isProxy() ? "--tls-client" : "--tls-authority") + " secretsmanager:SECRET");
        };
    }
}
