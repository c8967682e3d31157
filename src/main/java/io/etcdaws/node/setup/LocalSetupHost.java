package io.etcdaws.node.setup;

import io.etcdaws.node.Downloader;
import io.etcdaws.node.Machine;
import io.etcdaws.node.certificates.LocalEtcdClient;
import io.etcdaws.node.certificates.NodeCertificates;
import io.etcdaws.node.certificates.TlsOptions;
import io.etcdaws.node.reports.UnitEnvironment;
import io.etcdaws.node.rules.certificates.CertificateAuthority;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.TlsMode;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.AwsClients;
import io.etcdaws.platform.aws.CloudFormation;
import io.etcdaws.platform.aws.CloudWatchLogs;
import io.etcdaws.platform.aws.PendingLaunch;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.logging.Logging;
import io.etcdaws.platform.os.ScratchDirectory;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The machine that this process runs on, with its way to AWS. */
public final class LocalSetupHost implements SetupHost.Cloud, SetupHost.Certificates {
    private static final List<String> NETWORK_SETTINGS = List.of("HTTPS_PROXY", "NO_PROXY", "AWS_CA_BUNDLE");

    private final CommandSession session;
    private final Machine machine;
    private final Downloader downloader;
    private @Nullable AwsClients aws;

    LocalSetupHost(CommandSession session, Machine machine, Map<String, String> environment) {
        this.session = session;
        this.machine = machine;
        this.downloader = new Downloader(machine.programs(), environment, this::aws);
    }

    public static SetupHost open(CommandSession session, SetupOptions options) throws IOException {
        Map<String, String> environment = environment(session.environment(), options);
        Machine machine = Machine.local(environment);
        LocalSetupHost local = new LocalSetupHost(session, machine, environment);
        ScratchDirectory work = ScratchDirectory.in(ScratchDirectory.TEMPORARY);
        session.atEnd(work);
        return new SetupHost(
                machine, local, local, work.path(), session.terminal().errors());
    }

    /** This run uses the proxy of its options, and not that of the last run, which is still in the settings file. */
    public static Map<String, String> environment(Map<String, String> ofProcess, SetupOptions options) {
        Map<String, String> environment = new HashMap<>(ofProcess);
        // scripts/setup has set these for this process alone. Without them, the launcher runs other commands as etcd's
        // user.
        environment.remove("JVM_SETTINGS");
        environment.remove("JVM_ARCHIVE");
        for (String name : NETWORK_SETTINGS) {
            options.setting(name).ifPresent(value -> environment.put(name, value));
        }
        return environment;
    }

    private AwsClients aws() {
        if (aws == null) {
            aws = connect(downloader.environment());
        }
        return aws;
    }

    private AwsClients connect(Map<String, String> environment) {
        Settings settings = new UnitEnvironment(environment).awsSettings();
        Logging.applyForCommand(settings.process().log());
        return session.aws(settings);
    }

    @Override
    public void fetch(String source, Path target) throws IOException {
        downloader.fetch(source, target);
    }

    @Override
    public String etcdVersions(TlsMode tls) throws IOException {
        return LocalEtcdClient.versions(machine, LocalEtcdClient.endpointOn(machine), tls.isOn());
    }

    @Override
    public String instanceId() {
        return aws().node().id().toString();
    }

    @Override
    public String region() {
        return aws().node().region();
    }

    @Override
    public Optional<String> signal(String stack, String resource, boolean success) {
        return new CloudFormation(aws()).signal(stack, resource, success);
    }

    @Override
    public void log(String group, String stream, String line) {
        CloudWatchLogs logs = new CloudWatchLogs(aws());
        logs.createStream(group, stream);
        logs.put(group, stream, Threads.wallClock(), line);
    }

    @Override
    public void abandonLaunch(SetupOptions options, Runnable lastWords) {
        try {
            abandonAtHook(options, lastWords);
        } catch (AwsCallException | ConfigurationException e) {
            if (NETWORK_SETTINGS.stream().allMatch(name -> options.setting(name).isEmpty())) {
                throw e;
            }
            // The options' way to AWS may be the wrong setting that has failed the boot. scripts/setup has exported it.
            Map<String, String> ofUserData = new HashMap<>(session.environment());
            NETWORK_SETTINGS.forEach(name -> options.setting(name).ifPresent(value -> ofUserData.remove(name, value)));
            aws = connect(ofUserData);
            abandonAtHook(options, lastWords);
        }
    }

    private void abandonAtHook(SetupOptions options, Runnable lastWords) {
        String key = "ETCD_AWS_GROUP_LAUNCH_HOOK";
        Optional<String> hook = options.settings().containsKey(key)
                ? options.setting(key)
                : aws().settings().group().launchHook();
        hook.ifPresent(it -> new PendingLaunch(aws(), it).abandon(lastWords));
    }

    private NodeCertificates certificates() {
        return new NodeCertificates(machine, downloader);
    }

    @Override
    public TlsMode checkAuthority(String source, List<String> names, Consumer<String> warnings) throws IOException {
        return certificates().checkAuthority(source, names, warnings) == CertificateAuthority.Format.SINGLE
                ? TlsMode.SINGLE_AUTHORITY
                : TlsMode.SEPARATE_AUTHORITIES;
    }

    @Override
    public void checkClient(String source) throws IOException {
        certificates().checkClient(source);
    }

    @Override
    public List<String> renew() throws IOException {
        return certificates().renew(TlsOptions.read(machine));
    }
}
