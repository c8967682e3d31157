package io.etcdaws.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.tag.TlsStage;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.os.FakeClock;
import io.etcdaws.startup.wiring.CommandLines;
import io.etcdaws.tls.rules.TlsFacts;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TlsCommandTest implements TlsPorts {
    private static final String REJECTED =
            "{\"level\":\"warn\",\"msg\":\"rejected connection on client endpoint\",\"remote-addr\":\"10.0.7.7:51234\",\"error\":\"tls: first record does not look like a TLS handshake\"}";

    private final CommandLines lines = new CommandLines(() -> List.of(
            TlsCommand.all().getFirst(), new TlsCommand(true, (_, _) -> this), new TlsCommand(false, (_, _) -> this)));
    private final FakeClock clock = new FakeClock();
    private StagedCluster cluster = StagedCluster.of(3, TlsStage.OFF);
    private UnaryOperator<TlsFacts> view = UnaryOperator.identity();
    private List<String> log = List.of("ready to serve client requests");
    private Optional<TlsStage> refused = Optional.empty();
    private int at;

    @Override
    public TlsFacts look() {
        return view.apply(cluster.seenBy(at));
    }

    @Override
    public void check(TlsStage stage) throws UsageException {
        if (refused.equals(Optional.of(stage))) {
            throw new UsageException("setup refuses " + stage);
        }
    }

    @Override
    public void setUp(TlsStage stage) {
        cluster = cluster.installed(at, stage).restarted(at);
    }

    @Override
    public void record(TlsStage stage, ScalingGroup group) {
        cluster = cluster.tagged(Optional.of(stage));
    }

    @Override
    public ChangeOutcome change(MembershipChange change, ClusterView basis) {
        cluster = cluster.listed(at, change.toString().contains("https:") ? "https" : "http");
        return new ChangeOutcome.Changed(List.of(), "changed");
    }

    @Override
    public void authenticate(boolean on) {
        cluster = cluster.authenticating(on);
    }

    @Override
    public List<String> recentLog() {
        return Stream.concat(
                        Stream.of(REJECTED.replace("10.0.7.7", "10.0.6.6")),
                        running().get(at) == TlsStage.CLOSED ? log.stream() : Stream.empty())
                .toList();
    }

    private String on(int node, String line, ExitCode expected) {
        at = node;
        assertEquals(
                expected,
                clock.run(() -> lines.run("tls " + line + " --output json")),
                () -> lines.results() + lines.errors());
        return lines.results() + lines.errors();
    }

    private String onAll(String line) {
        String said = "";
        for (int turn = 0; turn < 4 * cluster.nodes().size(); turn++) {
            said = on(turn % cluster.nodes().size(), line, ExitCode.DONE);
        }
        return said;
    }

    private List<TlsStage> running() {
        return cluster.nodes().stream().map(StagedCluster.Node::running).toList();
    }

    @Test
    void itStopsBeforeEachStageThatLocksAClientOut() {
        assertTrue(on(0, "enable", ExitCode.DONE).contains("waits for i-0000000b, i-0000000c"), lines.results());

        assertTrue(onAll("enable").contains("tls enable --to authentication"), lines.results());
        assertEquals(StagedCluster.of(3, TlsStage.PEERS).tagged(Optional.of(TlsStage.PEERS)), cluster);
        assertTrue(onAll("enable --to authentication").contains("tls enable --to closed"), lines.results());
        assertEquals(
                List.of(true, Collections.nCopies(3, TlsStage.PEERS)), List.of(cluster.authenticates(), running()));
        onAll("enable --to closed");
        assertEquals(Collections.nCopies(3, TlsStage.CLOSED), running());
        onAll("enable");
        assertEquals(Collections.nCopies(3, TlsStage.CLOSED), running(), "a repeated first step opens nothing");

        assertTrue(onAll("disable").contains("tls disable --to off"), lines.results());
        assertEquals(StagedCluster.of(3, TlsStage.TRUST).tagged(Optional.of(TlsStage.TRUST)), cluster);
    }

    @Test
    void aPlainClientOrAnUnreadLogOpensTheUrlAgain() {
        onAll("enable --to authentication");
        StagedCluster open = cluster;

        log = List.of(REJECTED);
        assertTrue(
                on(1, "enable --to closed", ExitCode.REFUSED).contains("a client at 10.0.7.7 still calls without TLS"),
                lines.results());
        assertEquals(open, cluster);
        log = List.of();
        assertTrue(on(1, "enable --to closed", ExitCode.REFUSED).contains("it is unknown whether"), lines.results());
        assertEquals(open, cluster);

        log = List.of(
                REJECTED.replace("tls: first record does not look like a TLS handshake", "EOF"),
                REJECTED.replace("client endpoint", "peer endpoint"));
        on(1, "enable --to closed", ExitCode.DONE);
        assertEquals(List.of(TlsStage.PEERS, TlsStage.CLOSED, TlsStage.PEERS), running());
    }

    @Test
    void aStepThatSetupWouldRefuseChangesNeitherTheRecordNorTheMemberList() {
        StagedCluster before = cluster;
        refused = Optional.of(TlsStage.TRUST);
        on(0, "enable", ExitCode.CONFIGURATION);
        on(0, "enable --dry-run", ExitCode.CONFIGURATION);
        assertEquals(before, cluster);

        cluster = StagedCluster.of(3, TlsStage.TRUST).tagged(Optional.of(TlsStage.PEERS));
        before = cluster;
        refused = Optional.of(TlsStage.PEERS);
        on(0, "enable", ExitCode.CONFIGURATION);
        assertEquals(before, cluster);
    }

    @Test
    void aSmallClusterIsAskedFirstAndADryRunChangesNothing() {
        cluster = StagedCluster.of(2, TlsStage.OFF);

        assertTrue(on(0, "enable", ExitCode.CONFIGURATION).contains("writes pause"), lines.errors());
        assertTrue(on(0, "enable --dry-run", ExitCode.DONE).contains("writes pause"), lines.errors());
        assertEquals(StagedCluster.of(2, TlsStage.OFF), cluster);
        onAll("enable --yes");
        assertEquals(Collections.nCopies(2, TlsStage.PEERS), running());
    }

    @Test
    void aHalfMovedMemberKeepsTheOthersWaitingUntilTheTimeout() {
        cluster = StagedCluster.of(3, TlsStage.TRUST)
                .tagged(Optional.of(TlsStage.PEERS))
                .listed(1, "https");

        assertTrue(on(0, "enable", ExitCode.TIMED_OUT).contains("i-0000000b is half moved"), lines.results());
        assertEquals("http", cluster.nodes().getFirst().listed());
    }

    @Test
    void aTagThatNeverShowsTheStageEndsTheWait() {
        view = _ -> StagedCluster.of(3, TlsStage.OFF).seenBy(0);

        assertTrue(on(0, "enable", ExitCode.TIMED_OUT).contains("shows no effect yet"), lines.results());
    }

    @Test
    void aNodeOfAStackIsRefused() {
        view = it -> Defaults.of(it).with("node.isOfStack", true).build();

        assertTrue(on(0, "enable", ExitCode.REFUSED).contains("belongs to a stack"), lines.results());
    }

    @Test
    void aProxyOnlyFollowsTheMembers() {
        view = it -> Defaults.of(it).with("node.isMember", false).build();
        on(0, "enable", ExitCode.REFUSED);

        cluster = cluster.tagged(Optional.of(TlsStage.AUTHENTICATION));
        on(0, "enable --to closed", ExitCode.DONE);

        assertEquals(
                List.of(TlsStage.PEERS, Optional.of(TlsStage.AUTHENTICATION)),
                List.of(running().getFirst(), cluster.tag()));
    }

    @Test
    void aPeerUrlThatTheCertificateWouldNotNameIsRefusedBeforeTheFirstStage() {
        view = it -> Defaults.of(it).with("self", Samples.address(9)).build();

        assertTrue(on(0, "enable", ExitCode.REFUSED).contains("its certificate would not name"), lines.results());
        assertEquals(Optional.empty(), cluster.tag());
    }
}
