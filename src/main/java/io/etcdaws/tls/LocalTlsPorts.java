package io.etcdaws.tls;

import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.tag.TlsStage;
import io.etcdaws.node.certificates.EtcdAuthEnabler;
import io.etcdaws.node.certificates.commands.CertificateCommands;
import io.etcdaws.node.rules.setup.SystemdUnits;
import io.etcdaws.node.rules.setup.TlsStageSettings;
import io.etcdaws.node.setup.EtcdDataSearch;
import io.etcdaws.node.setup.InstalledSettings;
import io.etcdaws.node.setup.LocalSetupHost;
import io.etcdaws.node.setup.SetupOptionsReader;
import io.etcdaws.node.setup.SetupPlan;
import io.etcdaws.node.setup.SetupPlanner;
import io.etcdaws.node.setup.SetupRun;
import io.etcdaws.node.takeover.AwsTakeOverCluster;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.aws.AwsCallListener;
import io.etcdaws.platform.aws.AwsClients;
import io.etcdaws.platform.aws.AwsGroupSource;
import io.etcdaws.platform.aws.BlockingAwsCall;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.datadir.EtcdLogTail;
import io.etcdaws.platform.logging.Logging;
import io.etcdaws.tls.rules.TlsFacts;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** This machine and its cluster. Each look reads the settings again, because a step may have changed them. */
public final class LocalTlsPorts implements TlsPorts {
    private static final String RESTART_LIMIT = "10m";

    private final CommandSession session;
    private final List<List<String>> given;
    private final SetupRun last;
    private final AwsClients aws;
    private final AwsGroupSource groups;

    private LocalTlsPorts(CommandSession session, List<List<String>> options)
            throws IOException, CommandFailedException, UsageException {
        this.session = session;
        this.given = Stream.concat(Stream.of(List.of(SetupOptionsReader.AGAIN)), options.stream())
                .toList();
        this.last = start(List.of());
        new SetupPlanner(last.host(), last.options()).checkUsage();
        Settings settings = settings();
        Logging.applyForCommand(settings.process().log());
        this.aws = session.aws(settings);
        this.groups = AwsGroupSource.create(aws.system(), settings.aws(), AwsCallListener.NONE);
        session.atEnd(groups::close);
    }

    /** See {@link TlsPorts.Opener}. */
    public static TlsPorts open(CommandSession session, List<List<String>> options)
            throws IOException, CommandFailedException, UsageException {
        return new LocalTlsPorts(session, options);
    }

    private SetupRun start(List<List<String>> more) throws IOException, CommandFailedException, UsageException {
        return SetupRun.start(Stream.concat(given.stream(), more.stream()).toList(), session, LocalSetupHost::open);
    }

    private Map<String, String> installed() throws IOException {
        return new InstalledSettings(last.host()).ofEtcdAws();
    }

    private Settings settings() throws IOException {
        return AwsTakeOverCluster.settings(session, last.options(), installed());
    }

    private boolean isMember() {
        return !last.options().isProxy()
                && new EtcdDataSearch(last.host()).hasMember(last.options().dataDirectory());
    }

    @Override
    public TlsFacts look() throws IOException {
        TlsFacts.Node node = new TlsFacts.Node(
                TlsStageSettings.installedIn(installed()),
                isMember(),
                last.options().signal().isPresent(),
                last.options().tlsNames());
        LocalNode self = aws.node();
        ScalingGroup group = BlockingAwsCall.await(aws.settings(), () -> groups.scan(self));
        try (TlsClusterClient cluster = new TlsClusterClient(aws, settings().etcd())) {
            Map<HostAddress, PeerState> peers = node.isMember() ? cluster.probe(group) : Map.of();
            Optional<ClusterView> view = ClusterFinder.find(group, self, peers).withQuorum();
            Map<MemberId, TlsFacts.Fault> faults = new HashMap<>();
            view.ifPresent(it -> it.members()
                    .forEach(member -> ClusterFinder.whereItServes(member.id(), it.id(), peers)
                            .flatMap(address -> cluster.faultOf(member, address, it))
                            .ifPresent(fault -> faults.put(member.id(), fault))));
            return new TlsFacts(
                    node,
                    self.address(),
                    peers.get(self.address()) instanceof PeerState.Serving own
                            ? Optional.of(own.self())
                            : Optional.empty(),
                    group,
                    view,
                    faults,
                    node.isMember() && node.stage() == TlsStage.PEERS
                            ? authentication().isOn()
                            : new ReadResult.Absent<>());
        }
    }

    private EtcdAuthEnabler authentication() {
        return new EtcdAuthEnabler(CertificateCommands.thisMachine(session));
    }

    private SetupRun runFor(TlsStage stage) throws IOException, CommandFailedException, UsageException {
        List<String> setting = List.of("--set", TlsStage.VARIABLE + "=" + stage.ofNodes());
        return start(isMember() ? List.of(setting, List.of("--restart-etcd", RESTART_LIMIT)) : List.of(setting));
    }

    @Override
    public void check(TlsStage stage) throws IOException, CommandFailedException, UsageException {
        runFor(stage).plan();
    }

    @Override
    public void setUp(TlsStage stage) throws IOException, CommandFailedException, UsageException {
        boolean waitsToJoin = !isMember() && !last.options().isProxy();
        SetupRun run = runFor(stage);
        SetupPlan plan = run.plan();
        run.attempt(() -> run.apply(plan));
        if (waitsToJoin) {
            // Its one-shot mode still has the old settings.
            run.host().systemd().require("--no-block", "restart", SystemdUnits.ETCD);
        }
    }

    @Override
    public void record(TlsStage stage, ScalingGroup group) {
        LocalNode self = aws.node();
        BlockingAwsCall.await(aws.settings(), () -> groups.actions().write(self, group.name(), RecordChange.of(stage)));
    }

    @Override
    public ChangeOutcome change(MembershipChange change, ClusterView basis) throws IOException {
        try (TlsClusterClient cluster = new TlsClusterClient(aws, settings().etcd())) {
            return cluster.change(change, basis);
        }
    }

    @Override
    public void authenticate(boolean on) throws IOException {
        if (on) {
            authentication().apply();
        } else {
            authentication().turnOff();
        }
    }

    @Override
    public List<String> recentLog() throws IOException {
        return new EtcdLogTail(settings().local().etcdLog()).manyRecentLines();
    }
}
