package io.etcdaws.node.setup.commands;

import io.etcdaws.model.RecordChange;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.node.StoredSetupOptions;
import io.etcdaws.node.rules.setup.ClosedDefaultsRules;
import io.etcdaws.node.rules.setup.FailedFirstBootRules;
import io.etcdaws.node.rules.setup.MetadataGuard;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.TlsChoiceRules;
import io.etcdaws.node.rules.setup.TlsMode;
import io.etcdaws.node.rules.takeover.TakeOverPreflight;
import io.etcdaws.node.setup.EtcdDataSearch;
import io.etcdaws.node.setup.InstalledSettings;
import io.etcdaws.node.setup.SettingsCheck;
import io.etcdaws.node.setup.SetupHost;
import io.etcdaws.node.setup.SetupRun;
import io.etcdaws.node.takeover.TakeOverCluster;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.Retry;
import io.etcdaws.platform.os.Stopwatch;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Closes the instance's role and checks the bucket, as {@link ClosedDefaultsRules} decides. */
final class ClosedDefaults {
    private static final Duration PAUSE = Duration.ofSeconds(10);
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final SetupHost host;
    private final SetupOptions options;
    private final CommandSession session;
    private final TakeOverCluster.Opener clusters;
    private final ClosedDefaultsRules rules;
    private final boolean hasMember;
    private final boolean isNewNode;
    private @Nullable TakeOverCluster cluster;
    private @Nullable ReadResult<TlsChoiceRules> survey;
    private boolean mayPass;

    ClosedDefaults(SetupRun run, CommandSession session, TakeOverCluster.Opener clusters) throws IOException {
        this.host = run.host();
        this.options = run.options();
        this.session = session;
        this.clusters = clusters;
        this.rules = new ClosedDefaultsRules(options, new InstalledSettings(host).ofEtcdAws());
        this.hasMember = new EtcdDataSearch(host).hasMember(options.dataDirectory());
        this.isNewNode = !hasMember && StoredSetupOptions.read(host.machine()).isEmpty();
    }

    /** A replacement is never refused, because its cluster uses that bucket already, and needs the node. */
    void requireClosedBucket() throws IOException, CommandFailedException {
        String location = rules.newBucket(hasMember).orElse(null);
        boolean mayReplace = isNewNode || !rules.changesLocation();
        if (location == null || (mayReplace && showsCluster())) {
            return;
        }
        switch (whyOpen(location)) {
            case ReadResult.Known(String why) ->
                throw SetupHost.failure(
                        ProblemText.unchanged("each role with ReadOnlyAccess could read the backup in " + location
                                + ", because " + why),
                        Fix.of("give the bucket a KMS key of your own, or add --set " + ClosedDefaultsRules.ENCRYPTION
                                        + "=KEY_ARN")
                                .then("to accept the risk, add --set " + ClosedDefaultsRules.ENCRYPTION + "=AES256"));
            case ReadResult.Unreadable(String why) ->
                host.say("warning: cannot tell which roles can read the backup. doctor checks that again: " + why);
            case ReadResult.Absent() -> {}
        }
    }

    private boolean showsCluster() throws IOException {
        boolean isUserData = FailedFirstBootRules.isUserData(controlGroup())
                && !session.invocation().has(CommonOptions.DRY_RUN);
        Stopwatch waited = Threads.stopwatch();
        String told = "";
        while (survey() instanceof ReadResult.Unreadable<TlsChoiceRules>(String why)
                && ClosedDefaultsRules.waitsForGroup(isUserData, mayPass, waited.elapsed())) {
            if (!why.equals(told)) {
                host.say("cannot tell whether the group has a cluster: " + why + ". Waiting, because the options lack "
                        + ClosedDefaultsRules.ENCRYPTION);
            }
            told = why;
            Threads.sleep(PAUSE);
            survey = null;
        }
        return survey().ifKnown().filter(TlsChoiceRules::showsCluster).isPresent();
    }

    private String controlGroup() throws IOException {
        return host.machine().read("/proc/self/cgroup").orElse("");
    }

    /** A new role may lack its permissions for some seconds, and nothing repeats the user data. */
    private ReadResult<String> whyOpen(String location) throws IOException, CommandFailedException {
        try {
            return patiently(() -> cluster().whyBackupIsOpen(), IOException.class::isInstance);
        } catch (IOException e) {
            throw SetupHost.failure(
                    ProblemText.unchanged("cannot tell which roles could read the backup in " + location + ": "
                            + FileErrors.describe(e)),
                    Fix.of("correct that. To skip this check, choose the encryption with --set "
                            + ClosedDefaultsRules.ENCRYPTION));
        }
    }

    /** Returns the users of the role that the options get by default. A group that cannot be read may be a new one. */
    Optional<String> roleUsers() throws IOException {
        if (!rules.leavesRoleToDefault() || !isNewNode) {
            return rules.installedRoleUsers().filter(_ -> rules.leavesRoleToDefault());
        }
        Optional<TlsChoiceRules> seen = survey().ifKnown();
        if (!seen.stream().allMatch(ClosedDefaultsRules::closesRoleIn)) {
            return Optional.empty();
        }
        host.say("only root and etcd's user get the instance's role. To let others in, add --set "
                + MetadataGuard.SETTING + "=" + ClosedDefaultsRules.ROLE_USERS + ",USER");
        if (seen.filter(ClosedDefaultsRules::recordsIn).isPresent()
                && !session.invocation().has(CommonOptions.DRY_RUN)) {
            record(seen.get().group().name());
        }
        return Optional.of(ClosedDefaultsRules.ROLE_USERS);
    }

    private void record(String group) throws IOException {
        try {
            cluster().write(group, RecordChange.CLOSED);
        } catch (AwsCallException e) {
            host.say("warning: replacements will let all users get the role, unless their options have --set "
                    + MetadataGuard.SETTING + "=" + ClosedDefaultsRules.ROLE_USERS + ": " + e.getMessage());
        }
    }

    private ReadResult<TlsChoiceRules> survey() throws IOException {
        if (survey == null) {
            try {
                TakeOverPreflight seen =
                        patiently(() -> cluster().survey(), e -> e instanceof AwsCallException why && why.retryable());
                survey = new ReadResult.Known<>(new TlsChoiceRules(seen.group(), seen.peers()));
            } catch (AwsCallException e) {
                mayPass = e.retryable();
                survey = new ReadResult.Unreadable<>(String.valueOf(e.getMessage()));
            }
        }
        return survey;
    }

    private <T> T patiently(Retry.Attempt<T, IOException> attempt, Predicate<Exception> isTemporary)
            throws IOException {
        boolean waits = FailedFirstBootRules.isUnderWay(options, controlGroup());
        return Retry.within(waits ? PATIENCE : Duration.ZERO, PAUSE).call(attempt, isTemporary);
    }

    private TakeOverCluster cluster() throws IOException {
        if (cluster == null) {
            cluster = clusters.connect(
                    session, options, new SettingsCheck(host, options, TlsMode.OFF).variablesWithoutCredentials());
        }
        return cluster;
    }
}
