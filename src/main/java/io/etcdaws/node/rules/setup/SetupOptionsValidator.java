package io.etcdaws.node.rules.setup;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds what is wrong with the options of {@code setup}. */
public final class SetupOptionsValidator {
    private static final String ONLY_FOR_MEMBERS =
            "--role proxy requires --tls-client without --tls-authority, which only members may read";

    /** The last label must begin with a letter, which excludes IP addresses. */
    private static final String DNS_NAME =
            "([A-Za-z0-9_]([A-Za-z0-9_-]{0,61}[A-Za-z0-9_])?\\.)*[A-Za-z]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?";

    private static final int LONGEST_DNS_NAME = 253;

    private final List<String> found = new ArrayList<>();

    private SetupOptionsValidator() {}

    public static Optional<String> first(SetupOptions options) {
        SetupOptionsValidator validator = new SetupOptionsValidator();
        options.firstUnknown().ifPresent(word -> validator.found.add("unknown option: " + word));
        validator.found.addAll(options.malformed());
        validator.checkGeneral(options);
        validator.checkTls(options);
        if (options.takesOver()) {
            validator.checkTakeOver(options);
        }
        return validator.found.stream().findFirst();
    }

    /** What only shows when the authority has been read. */
    public static Optional<String> with(TlsMode tls, SetupOptions options) {
        if (tls == TlsMode.SEPARATE_AUTHORITIES && options.isProxy()) {
            return Optional.of(ONLY_FOR_MEMBERS);
        }
        if (tls != TlsMode.SINGLE_AUTHORITY || options.tlsClient().isEmpty()) {
            return TlsStageSettings.obstacle(tls, options);
        }
        return options.tlsAuthority()
                .map(
                        source -> source
                                + " contains a single authority, so a client certificate could act as a member. Leave out --tls-client");
    }

    private void checkGeneral(SetupOptions options) {
        String role = options.value("--role").orElse("");
        require(role.matches("member|once|proxy"), "--role must be member, once or proxy, not " + role);
        require(!options.isProxy() || options.group().isPresent(), "--role proxy requires --group");
        options.value("--forwarder").ifPresent(name -> {
            require(options.forwarder().isPresent(), "--forwarder must be haproxy, gateway or none, not " + name);
            require(options.isProxy(), "--forwarder requires --role proxy");
        });
        require(
                options.etcd().equals(options.etcdVersion())
                        || options.etcdChecksum().orElse("").matches("[0-9a-f]{64}"),
                "--etcd requires a version, or an archive and --etcd-sha256 with 64 hexadecimal digits");
        require(options.value("--data-device").isPresent(), "--data-device requires a device, auto or none");
        options.etcdSettings()
                .forEach((name, value) -> require(
                        !SizeSettingParser.isSize(name) || SizeSettingParser.isReadByEtcd(value),
                        name + " must be a number of bytes, or have a unit with one meaning such as MiB or GiB, not "
                                + value));
        options.etcdSetting("ETCD_CONFIG_FILE")
                .ifPresent(file -> require(
                        options.isPeersFile(file),
                        "with ETCD_CONFIG_FILE, etcd would ignore the peers file. Give the settings of " + file
                                + " with --etcd-set"));
        options.etcdSetting(MetricsUrl.VARIABLE)
                .ifPresent(urls -> require(
                        !options.wantsMetrics() || MetricsUrl.among(urls).isPresent(),
                        "--metrics requires an http:// URL in " + MetricsUrl.VARIABLE
                                + ". Leave it out, or add such a URL with --etcd-set"));
        options.setting(MetadataGuard.SETTING)
                .ifPresent(users -> require(
                        users.matches(MetadataGuard.USERS),
                        MetadataGuard.SETTING + " must be names or ids of users, separated by commas, not " + users));
        options.value("--signal")
                .ifPresent(signal -> require(signal.contains("/"), "--signal must be STACK/RESOURCE, not " + signal));
    }

    private void checkTakeOver(SetupOptions options) {
        String keeps = "--take-over keeps etcd as it is, so it cannot be used with ";
        Stream.of("--etcd", "--tls-authority", "--tls-client", "--restart-etcd")
                .forEach(name -> require(options.value(name).isEmpty(), keeps + name));
        require(options.etcdSettings().isEmpty(), keeps + "--etcd-set");
        require(options.dataDevice().isEmpty(), keeps + "--data-device");
        require(!options.isProxy(), keeps + "--role proxy");
        require(options.starts(), keeps + "--no-start");
        options.settings()
                .keySet()
                .forEach(name -> require(
                        !name.matches(".*(_(DATA|WAL)_DIR|_PEERS_FILE_(PATH|FORMAT|EXTENDED)|PROXY_(ASG|GROUP))"),
                        keeps + "--set " + name));
    }

    private void checkTls(SetupOptions options) {
        String authority = options.tlsAuthority().orElse("");
        String client = options.tlsClient().orElse("");
        require(
                !options.declinesTls() || (authority + client).isEmpty(),
                "--no-tls cannot be used with --tls-authority or --tls-client");
        if (!client.isEmpty()) {
            require(!options.isProxy() || authority.isEmpty(), ONLY_FOR_MEMBERS);
            require(
                    options.isProxy() || !authority.isEmpty(),
                    "--tls-client requires --tls-authority, or --role proxy");
            require(!client.equals(authority), "--tls-client and --tls-authority must be different");
        }
        require(
                authority.matches("|/.+|(secretsmanager:|ssm:|s3://|https://).+"),
                "--tls-authority requires a file, secretsmanager:SECRET, ssm:PARAMETER, s3://BUCKET/KEY or an https:// URL, not "
                        + authority);
        require(
                client.matches("|/.+|secretsmanager:.+"),
                "--tls-client requires the full path of a file or secretsmanager:SECRET, not " + client);
        for (String name : options.tlsNames()) {
            require(!authority.isEmpty(), "--tls-name requires --tls-authority");
            require(
                    name.length() <= LONGEST_DNS_NAME && name.matches(DNS_NAME),
                    "--tls-name must be a DNS name such as etcd.example.internal, not " + name);
        }
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            found.add(otherwise);
        }
    }
}
