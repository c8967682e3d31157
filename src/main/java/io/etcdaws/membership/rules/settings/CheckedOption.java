package io.etcdaws.membership.rules.settings;

import io.etcdaws.model.etcd.EtcdOption;
import io.etcdaws.model.etcd.EtcdOptions;
import io.etcdaws.model.etcd.GoInteger;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The options of etcd that the rules check. {@code EtcdOptionsIT} compares the rules for each of them with real etcd. */
public enum CheckedOption {
    FORCE_NEW_CLUSTER(Type.SWITCH),
    QUOTA_BACKEND_BYTES(Type.NUMBER),
    DATA_DIR(Type.TEXT),
    DISCOVERY(Type.TEXT),
    DISCOVERY_SRV(Type.TEXT),
    DISCOVERY_ENDPOINTS(Type.TEXT),
    HEARTBEAT_INTERVAL(Type.MILLISECONDS),
    ELECTION_TIMEOUT(Type.MILLISECONDS),
    INITIAL_ADVERTISE_PEER_URLS(Type.URLS),
    LISTEN_PEER_URLS(Type.URLS),
    LISTEN_CLIENT_URLS(Type.URLS),
    ENABLE_GRPC_GATEWAY(Type.SWITCH),
    ENABLE_V2(Type.SWITCH),
    UNSAFE_NO_FSYNC(Type.SWITCH);

    private enum Type {
        SWITCH,
        NUMBER,
        MILLISECONDS,
        URLS,
        TEXT
    }

    private static final String URL = "(?i)https?://[^/]*:\\d*|unixs?:.*";

    private final Type type;

    CheckedOption(Type type) {
        this.type = type;
    }

    /** Returns the name of its flag, without dashes. */
    public String flag() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String variable() {
        return "ETCD_" + name();
    }

    /** Returns whether a configuration file must have its value without quotes. */
    public boolean forbidsQuotes() {
        return type != Type.TEXT && type != Type.URLS;
    }

    boolean isSwitch() {
        return type == Type.SWITCH;
    }

    /** Returns whether it is worth a run of {@code etcd --version} to judge these options. */
    public static boolean needVersion(EtcdOptions options) {
        return !options.proven().arguments().isEmpty()
                || options.file().isPresent()
                || Stream.of(DISCOVERY, DISCOVERY_ENDPOINTS, ENABLE_V2)
                        .anyMatch(it -> options.get(it.flag()).isPresent());
    }

    /** Returns whether the installed etcd is known to lack it. Such an etcd refuses the flag, and ignores the other forms. */
    boolean isMissingIn(EtcdOptions options) {
        return switch (this) {
            case DISCOVERY -> options.isAtLeast(7);
            case DISCOVERY_ENDPOINTS -> options.isOlderThan(6);
            case ENABLE_V2 -> options.isAtLeast(6);
            default -> false;
        };
    }

    /** Returns the option, unless etcd is known to ignore it. */
    Optional<EtcdOption> in(EtcdOptions options) {
        boolean ignored = isMissingIn(options)
                || (this == DISCOVERY_ENDPOINTS && options.file().isPresent());
        return ignored ? Optional.empty() : options.get(flag());
    }

    /** Returns what the value must be, if etcd refuses this one. */
    Optional<String> requirementUnmetBy(EtcdOption option, boolean inFile) {
        String value = option.value();
        boolean isNumber = GoInteger.parse(value).isPresent();
        return switch (type) {
            case SWITCH ->
                unless(inFile ? value.matches("true|false") : option.isOn() || option.isOff(), "true or false");
            case NUMBER -> unless(isNumber, "a whole number without a unit");
            case MILLISECONDS -> unless(isNumber && value.matches("\\d.*"), "a number of milliseconds without a unit");
            case URLS ->
                unless(
                        option.values().stream().allMatch(url -> url.matches(URL)),
                        "a list of URLs, each with a scheme and a port, and without a path");
            case TEXT -> Optional.empty();
        };
    }

    private static Optional<String> unless(boolean holds, String requirement) {
        return holds ? Optional.empty() : Optional.of(requirement);
    }
}
