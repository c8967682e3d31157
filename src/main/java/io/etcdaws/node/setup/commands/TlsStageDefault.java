package io.etcdaws.node.setup.commands;

import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.tag.TlsStage;
import io.etcdaws.node.StoredSetupOptions;
import io.etcdaws.node.rules.setup.FailedFirstBootRules;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.TlsChoiceRules;
import io.etcdaws.node.rules.setup.TlsMode;
import io.etcdaws.node.rules.setup.TlsStageSettings;
import io.etcdaws.node.setup.EtcdDataSearch;
import io.etcdaws.node.setup.InstalledSettings;
import io.etcdaws.node.setup.SettingsCheck;
import io.etcdaws.node.setup.SetupHost;
import io.etcdaws.node.setup.SetupOptionsReader;
import io.etcdaws.node.setup.SetupPlanner;
import io.etcdaws.node.takeover.TakeOverCluster;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.os.Retry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Gives a run of {@code setup} its TLS stage: a member keeps its own, and any other node follows the group. */
record TlsStageDefault(SetupHost host, SetupOptions options, TakeOverCluster.Opener clusters) {
    private static final Duration PAUSE = Duration.ofSeconds(10);
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** Returns the stage that the options have afterwards. */
    Optional<TlsStage> apply(CommandSession session) throws IOException, CommandFailedException, UsageException {
        List<String> typed = SetupArguments.in(session.invocation()).stream()
                .flatMap(List::stream)
                .toList();
        if (SetupOptionsReader.of(typed).mentions(TlsStage.VARIABLE)) {
            throw new UsageException(new Problem(
                    "setup does not take " + TlsStage.VARIABLE + ", because the members must change it in turn",
                    Fix.of("leave it out, and use", EtcdAwsCommand.ENABLE_TLS)));
        }
        if (options.tlsStage().isEmpty()) {
            new SetupPlanner(host, options).checkUsage();
            Optional<TlsStage> installed = TlsStageSettings.namedIn(new InstalledSettings(host).ofEtcdAws());
            (installed.isEmpty() && followsGroup() ? ofGroup(session) : installed)
                    .ifPresent(it ->
                            options.setDefault(TlsStage.VARIABLE, it.ofNodes().toString()));
        }
        return options.tlsStage();
    }

    private boolean followsGroup() throws IOException {
        return options.starts()
                && options.tlsAuthority().or(options::tlsClient).isPresent()
                && (StoredSetupOptions.read(host.machine()).isEmpty()
                        || !new EtcdDataSearch(host).hasMember(options.dataDirectory()));
    }

    /** A node that misses the stage does no harm: it does not join, and says what to run. */
    private Optional<TlsStage> ofGroup(CommandSession session) throws IOException {
        boolean waits = FailedFirstBootRules.isUnderWay(
                options, host.machine().read("/proc/self/cgroup").orElse(""));
        try {
            TakeOverCluster cluster = clusters.connect(
                    session, options, new SettingsCheck(host, options, TlsMode.OFF).variablesWithoutCredentials());
            ScalingGroup group = Retry.within(waits ? PATIENCE : Duration.ZERO, PAUSE)
                    .call(cluster::group, e -> e instanceof AwsCallException why && why.retryable());
            Optional<TlsStage> stage = TlsChoiceRules.stageToFollow(group);
            stage.ifPresent(it -> host.say("this node takes the TLS stage of its cluster, " + it));
            return stage;
        } catch (AwsCallException e) {
            host.say("warning: cannot tell whether the cluster is on its way to TLS, so this node uses only TLS: "
                    + e.getMessage());
            return Optional.empty();
        } catch (ConfigurationException _) {
            return Optional.empty(); // The plan names the wrong setting.
        }
    }
}
