package io.etcdaws.node.setup.commands;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.rules.setup.FailedFirstBootRules;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.TlsChoiceRules;
import io.etcdaws.node.rules.setup.TlsMode;
import io.etcdaws.node.rules.takeover.TakeOverPreflight;
import io.etcdaws.node.setup.EtcdDataSearch;
import io.etcdaws.node.setup.SettingsCheck;
import io.etcdaws.node.setup.SetupHost;
import io.etcdaws.node.takeover.TakeOverCluster;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.os.Stopwatch;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Refuses options that could form a cluster without TLS by accident, because adding TLS later needs changes to all clients. A node for an existing cluster
 * needs no choice, so a launch template keeps working for replacements.
 */
record TlsChoiceCheck(SetupHost host, SetupOptions options, TakeOverCluster.Opener clusters) {
    private static final Duration PAUSE = Duration.ofSeconds(10);
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String UNKNOWN = "cannot tell whether the group has a cluster: ";

    private static final Fix CHOICES = Fix.of(
                    "to use TLS, add an authority to your options", EtcdAwsCommand.SETUP_WITH_TLS)
            .then("or let everybody who reaches the port read and write all keys", EtcdAwsCommand.SETUP_WITHOUT_TLS);

    /**
     * Returns whether it has waited. Dry runs and images do not wait. Only the user data waits without a limit: nothing would repeat it,
     * so a replacement that gave up during an outage of AWS would never join.
     */
    boolean requireChoice(CommandSession session) throws IOException, CommandFailedException {
        if (options.choosesTls() || new EtcdDataSearch(host).hasMember(options.dataDirectory())) {
            return false;
        }
        TakeOverCluster cluster = clusters.connect(
                session, options, new SettingsCheck(host, options, TlsMode.OFF).variablesIn(NodePaths.SETTINGS));
        boolean waits = options.starts() && !session.invocation().has(CommonOptions.DRY_RUN);
        boolean isUserData = FailedFirstBootRules.isUserData(
                host.machine().read("/proc/self/cgroup").orElse(""));
        Stopwatch waited = Threads.stopwatch();
        String told = "";
        for (Optional<String> doubt = doubtAbout(cluster); doubt.isPresent(); doubt = doubtAbout(cluster)) {
            if (!waits || (!isUserData && waited.hasReached(PATIENCE))) {
                throw refusal(UNKNOWN + doubt.get());
            }
            if (!doubt.get().equals(told)) {
                host.say(UNKNOWN + doubt.get()
                        + ". Waiting, because the options have neither --tls-authority nor --no-tls");
            }
            told = doubt.get();
            Threads.sleep(PAUSE);
        }
        return !told.isEmpty();
    }

    /** Empty if the group has a cluster. Fails if it has none. */
    private static Optional<String> doubtAbout(TakeOverCluster cluster) throws CommandFailedException {
        try {
            TakeOverPreflight seen = cluster.survey();
            TlsChoiceRules rules = new TlsChoiceRules(seen.group(), seen.peers());
            return rules.showsCluster()
                    ? Optional.empty()
                    : Optional.of(rules.doubt().orElseThrow(() -> refusal("the group has no cluster yet")));
        } catch (AwsCallException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static CommandFailedException refusal(String why) {
        return SetupHost.failure(ProblemText.unchanged(why + ". Choose whether the cluster uses TLS"), CHOICES);
    }
}
