package io.etcdaws.model.etcd;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The options that etcd gets, as far as they can be read.
 *
 * @param given by the name of their flag
 * @param proxyVariables those of {@link #PROXY_VARIABLES} that etcd has. They also count beside a configuration file
 * @param complete whether an option that is not given has etcd's default. Otherwise it is unknown
 * @param ofPeersFile the names of the options to which the peers file gives a value, which is not known yet
 * @param file the configuration file that has the options
 * @param version of the installed etcd, if it is known
 */
public record EtcdOptions(
        Map<String, EtcdOption> given,
        Map<String, String> proxyVariables,
        boolean complete,
        Proven proven,
        Set<String> ofPeersFile,
        Optional<String> file,
        Optional<EtcdVersion> version) {
    public static final String PROXY_VARIABLES = "HTTPS?_PROXY|NO_PROXY|https?_proxy|no_proxy";
    public static final EtcdOptions UNKNOWN = of(List.of(), Map.of(), false);

    /**
     * What reaches etcd for certain, and beside the variables of the peers file. A script or a container may keep both for itself.
     *
     * @param variables their names, also of the empty ones
     * @param wrongFormat whether Docker passes the peers file on although it has another format
     */
    public record Proven(List<String> arguments, Set<String> variables, boolean wrongFormat) {
        public static final Proven NOTHING = new Proven(List.of(), Set.of(), false);

        public Proven {
            arguments = List.copyOf(arguments);
            variables = Set.copyOf(variables);
        }
    }

    public EtcdOptions {
        given = Map.copyOf(given);
        proxyVariables = Map.copyOf(proxyVariables);
        ofPeersFile = Set.copyOf(ofPeersFile);
    }

    public static EtcdOptions of(List<String> arguments, Map<String, String> variables, boolean complete) {
        Map<String, String> proxy = new HashMap<>(variables);
        proxy.entrySet()
                .removeIf(it ->
                        !it.getKey().matches(PROXY_VARIABLES) || it.getValue().isEmpty());
        return new EtcdOptions(
                EtcdOption.ofProcess(arguments, variables),
                proxy,
                complete,
                Proven.NOTHING,
                Set.of(),
                Optional.empty(),
                Optional.empty());
    }

    /** Returns the options that each peers file has, and those that an extended one adds. */
    public static Set<String> namesInPeersFile(boolean extended) {
        String always = "name initial-cluster initial-cluster-state";
        String urls = " listen-peer-urls initial-advertise-peer-urls listen-client-urls advertise-client-urls";
        return Set.of((extended ? always + urls : always).split(" ", -1));
    }

    public Optional<EtcdOption> get(String name) {
        return Optional.ofNullable(given.get(name));
    }

    /** Returns the option, or etcd's default if the option is known not to be given. */
    public Optional<EtcdOption> getOrDefault(String name, String byDefault) {
        return get(name)
                .or(() -> complete && !ofPeersFile.contains(name)
                        ? Optional.of(new EtcdOption(name, byDefault, "the default of --" + name))
                        : Optional.empty());
    }

    /** With a configuration file, etcd ignores its own variables, and only parses its flags. The values are empty if the file cannot be read. */
    public EtcdOptions inFile(String path, Optional<Map<String, String>> values) {
        Map<String, EtcdOption> options = new HashMap<>();
        values.orElse(Map.of())
                .forEach((key, value) -> options.put(key, new EtcdOption(key, value, key + " in " + path)));
        return new EtcdOptions(
                options, proxyVariables, values.isPresent(), proven, Set.of(), Optional.of(path), version);
    }

    /** The peers file overrides the variables with these names, but no flag. */
    public EtcdOptions besidePeersFile(Set<String> names) {
        Map<String, EtcdOption> options = new HashMap<>(given);
        options.values().removeIf(it -> names.contains(it.name()) && !it.isFlag());
        return new EtcdOptions(options, proxyVariables, complete, proven, names, file, version);
    }

    public EtcdOptions with(Proven certain) {
        return new EtcdOptions(given, proxyVariables, complete, certain, ofPeersFile, file, version);
    }

    public EtcdOptions with(EtcdVersion installed) {
        return new EtcdOptions(given, proxyVariables, complete, proven, ofPeersFile, file, Optional.of(installed));
    }

    /** Returns whether the installed etcd is known to be older than this release of etcd 3. */
    public boolean isOlderThan(int minor) {
        return version.filter(it -> !it.atLeast(3, minor)).isPresent();
    }

    /** Returns whether the installed etcd is known to be this release of etcd 3, or a later one. */
    public boolean isAtLeast(int minor) {
        return version.filter(it -> it.atLeast(3, minor)).isPresent();
    }
}
