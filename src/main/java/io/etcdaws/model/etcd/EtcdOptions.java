package io.etcdaws.model.etcd;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The options that etcd gets, as far as they can be read.
 *
 * @param given by the name of their flag
 * @param proxyVariables those of {@link #PROXY_VARIABLES} that etcd has. They also count beside a configuration file
 * @param complete whether an option that is not given has etcd's default. Otherwise it is unknown
 */
public record EtcdOptions(Map<String, EtcdOption> given, Map<String, String> proxyVariables, boolean complete) {
    public static final String PROXY_VARIABLES = "HTTPS?_PROXY|NO_PROXY|https?_proxy|no_proxy";
    public static final EtcdOptions UNKNOWN = new EtcdOptions(Map.of(), Map.of(), false);

    /** An extended peers file has these options, and overrides the variables of a unit. */
    private static final String IN_EXTENDED_PEERS_FILE =
            "data-dir|initial-advertise-peer-urls|listen-(peer|client)-urls";

    /** These only matter if etcd also gets the variables of the peers file, which it ignores beside a configuration file. */
    private static final String BESIDE_PEERS_FILE = "discovery-srv|initial-advertise-peer-urls";

    public EtcdOptions {
        given = Map.copyOf(given);
        proxyVariables = Map.copyOf(proxyVariables);
    }

    public static EtcdOptions of(List<String> arguments, Map<String, String> variables, boolean complete) {
        Map<String, String> proxy = new HashMap<>(variables);
        proxy.entrySet()
                .removeIf(it ->
                        !it.getKey().matches(PROXY_VARIABLES) || it.getValue().isEmpty());
        return new EtcdOptions(EtcdOption.ofProcess(arguments, variables), proxy, complete);
    }

    public Optional<EtcdOption> get(String name) {
        return Optional.ofNullable(given.get(name));
    }

    /** Returns the option, or etcd's default if the option is known not to be given. */
    public Optional<EtcdOption> getOrDefault(String name, String byDefault) {
        return get(name)
                .or(() -> complete
                        ? Optional.of(new EtcdOption(name, byDefault, "the default of --" + name))
                        : Optional.empty());
    }

    /** With a configuration file, etcd ignores its flags and its own variables. The values are empty if the file cannot be read. */
    public EtcdOptions inFile(String path, Optional<Map<String, String>> values) {
        Map<String, EtcdOption> options = new HashMap<>();
        values.orElse(Map.of())
                .forEach((key, value) -> options.put(key, new EtcdOption(key, value, key + " in " + path)));
        options.keySet().removeIf(name -> name.matches(BESIDE_PEERS_FILE));
        return new EtcdOptions(options, proxyVariables, values.isPresent());
    }

    public EtcdOptions besideExtendedPeersFile() {
        Map<String, EtcdOption> options = new HashMap<>(given);
        options.keySet().removeIf(name -> name.matches(IN_EXTENDED_PEERS_FILE));
        return new EtcdOptions(options, proxyVariables, complete);
    }
}
