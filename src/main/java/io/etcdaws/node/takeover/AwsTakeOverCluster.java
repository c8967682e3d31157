package io.etcdaws.node.takeover;

import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.backup.store.SnapshotStoreFactory;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.node.reports.UnitEnvironment;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.takeover.TakeOverPreflight;
import io.etcdaws.node.setup.LocalSetupHost;
import io.etcdaws.platform.aws.AwsCallListener;
import io.etcdaws.platform.aws.AwsClients;
import io.etcdaws.platform.aws.AwsGroupSource;
import io.etcdaws.platform.aws.BlockingAwsCall;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.config.CommandLineOverrides;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.etcd.EtcdClient;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdSettings;
import io.etcdaws.platform.etcd.client.HttpEtcdClient;
import io.etcdaws.platform.etcd.credentials.CredentialFiles;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.logging.Logging;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Calls AWS and the members for a takeover, with the clients that the rounds will use. */
public final class AwsTakeOverCluster implements TakeOverCluster {
    /** In probe timeouts, as for all commands. */
    private static final int PATIENCE = 4;

    private final Settings settings;
    private final EtcdSettings etcd;
    private final AwsClients aws;
    private final AwsGroupSource groups;
    private final HttpEtcdClient client;
    private Optional<EtcdClient.Lock> held = Optional.empty();

    /** See {@link TakeOverCluster.Opener}. */
    public static AwsTakeOverCluster connect(
            CommandSession session, SetupOptions options, Map<String, String> variables) throws IOException {
        Settings settings = settings(session, options, variables);
        Logging.applyForCommand(settings.process().log());
        return new AwsTakeOverCluster(session, settings);
    }

    /** Returns the settings of a command that has these variables of the settings file, and the way to AWS of these options. */
    public static Settings settings(CommandSession session, SetupOptions options, Map<String, String> variables) {
        Map<String, String> all =
                new UnitEnvironment(LocalSetupHost.environment(session.environment(), options)).wayToAws();
        all.putAll(variables);
        all.remove("ETCD_AWS_JAVA_HOME");
        return Settings.load(CommandLineOverrides.observing(Optional.empty(), Optional.empty()), all);
    }

    private AwsTakeOverCluster(CommandSession session, Settings settings) throws IOException {
        this.settings = settings;
        etcd = settings.etcd();
        aws = session.aws(settings);
        groups = AwsGroupSource.create(aws.system(), settings.aws(), AwsCallListener.NONE);
        session.atEnd(groups::close);
        try {
            client = new HttpEtcdClient(aws.system(), etcd, new CredentialFiles(etcd).load());
        } catch (CredentialsException e) {
            throw new IOException(e.getMessage(), e);
        }
        session.atEnd(client::closeConnections);
    }

    /** Asks all members at once, so that their logs can be compared. */
    @Override
    public TakeOverPreflight survey() {
        LocalNode self = aws.node();
        ScalingGroup group = group();
        Map<HostAddress, CompletionStage<PeerState>> asked = new HashMap<>();
        asked.put(self.address(), ask(self.address()));
        group.mayHoldData().forEach(it -> it.address().ifPresent(address -> asked.computeIfAbsent(address, this::ask)));
        Map<HostAddress, PeerState> peers = new HashMap<>();
        asked.forEach((address, state) -> peers.put(address, Threads.await(state)));
        return new TakeOverPreflight(self.address(), group, peers);
    }

    @Override
    public ScalingGroup group() {
        LocalNode self = aws.node();
        return BlockingAwsCall.await(aws.settings(), () -> groups.scan(self));
    }

    @Override
    public PeerState probe(HostAddress address) {
        return Threads.await(ask(address));
    }

    private CompletionStage<PeerState> ask(HostAddress address) {
        EtcdEndpoint member = etcd.endpoint(address);
        Duration deadline = etcd.timeouts().probe().multipliedBy(PATIENCE);
        return client.probe(member, deadline)
                .thenCompose(state -> state instanceof PeerState.Serving serving
                        ? client.clusterAtPeerPort(member, deadline)
                                .thenApply(id -> id.equals(serving.cluster())
                                        ? state
                                        : new PeerState.Rejected("its peer port belongs to cluster " + id))
                                .exceptionally(failure -> new PeerState.Rejected(
                                        EtcdException.of(failure).detail()))
                        : CompletableFuture.completedFuture(state));
    }

    @Override
    public void write(String group, RecordChange change) {
        BlockingAwsCall.await(aws.settings(), () -> groups.actions().write(aws.node(), group, change));
    }

    @Override
    public ReadResult<String> whyBackupIsOpen() throws IOException {
        URI location = settings.backup().snapshots().location().orElseThrow();
        try (SnapshotStore store = SnapshotStoreFactory.open(location, settings, aws.region(), aws.system())) {
            return store.whyOpen();
        }
    }

    @Override
    public Optional<String> lock(Duration time) throws IOException {
        try {
            EtcdClient.LockAttempt attempt = EtcdException.await(
                    client.lock(own(), "the takeover of " + aws.node().id(), time));
            held = attempt.taken();
            return held.isPresent() ? Optional.empty() : Optional.of(attempt.holder());
        } catch (EtcdException e) {
            throw new IOException("cannot lock the members: " + e.getMessage(), e);
        }
    }

    @Override
    public void unlock() {
        held.ifPresent(lock -> Threads.await(client.unlock(own(), lock).handle((_, _) -> lock)));
        held = Optional.empty();
    }

    private EtcdEndpoint own() {
        return etcd.endpoint(aws.node().address());
    }
}
