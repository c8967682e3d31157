package io.etcdaws.node.setup.commands;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SystemdUnits;
import io.etcdaws.node.rules.takeover.TakeOverPreflight;
import io.etcdaws.node.rules.takeover.TakenOverUnit;
import io.etcdaws.node.setup.FakeHost;
import io.etcdaws.node.takeover.TakeOverCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** A member that an operator's unit runs on a {@link FakeHost}, with its systemd and its cluster. */
final class ForeignMember implements TakeOverCluster {
    enum Way {
        STOPPED,
        OLD,
        NEW
    }

    final SetupFixture setup;
    final FakeHost host;
    final Map<HostAddress, PeerState> others = new HashMap<>();
    final Set<String> enabled = new HashSet<>();
    Way way = Way.STOPPED;
    int size = 3;
    int desired = 3;
    int instances = 3;
    int stops;
    boolean newWayFails;
    boolean hasInstallSection = true;
    String newName = "etcd1";
    Optional<ClusterTag> tag = Optional.empty();
    Optional<String> holder = Optional.empty();

    private final String unit;
    private boolean knowsSwitch;

    ForeignMember(Path directory, String unit) throws IOException {
        this.unit = unit;
        setup = new SetupFixture(Files.createTempDirectory(directory, "machine"));
        host = setup.host;
        host.cluster = Optional.of(this);
        link("/proc/7/exe", host.write("/opt/etcd/etcd", "program"));
        link("/proc/7/root", host.machine.root());
        link("/proc/7/cwd", host.machine.root());
        host.write("/data/member/snap/db", "data");
        host.write("/proc/7/cgroup", "0::/system.slice/" + unit + "\n");
        host.write("/proc/7/status", "PPid:\t1\nUid:\t0\t0\n");
        host.prints("findmnt", "ext4 /");
        host.prints("date", "9999999999");
        hasFlags("");
        host.prints("id --user etcd", "4711");
        host.on(
                "setpriv",
                command -> command.contains("--root-password")
                        ? new ProgramRunner.Result(2, "", "flag provided but not defined: -root-password")
                        : new ProgramRunner.Result(0, "etcd Version: 3.5.16", ""));
        host.on("systemctl", this::systemctl);
        enabled.add(unit);
        boot();
    }

    void hasFlags(String more) throws IOException {
        host.write(
                "/proc/7/cmdline",
                ("etcd --name etcd1 --data-dir /data --listen-peer-urls http://10.0.0.1:2380"
                                + " --listen-client-urls http://0.0.0.0:2379 " + more)
                        .replace(' ', '\0'));
    }

    /** From the output of the last takeover. */
    String optionsForNewInstances() {
        return setup.lines.results().replaceFirst("(?s).*launch template:\n[^\n]*etcd-aws setup ([^\n]*).*", "$1");
    }

    void link(String file, Path target) throws IOException {
        host.machine.link(file, target.toString());
    }

    boolean has(String file) {
        return Files.exists(host.machine.path(file));
    }

    void boot() throws IOException {
        run(Way.STOPPED);
        knowsSwitch = has(TakenOverUnit.SWITCH);
        if (enabled.contains(currentUnit())) {
            start();
        }
    }

    private String currentUnit() {
        return knowsSwitch ? SystemdUnits.ETCD : unit;
    }

    private void start() throws IOException {
        boolean starts = !newWayFails
                && has(NodePaths.SETTINGS)
                && has(NodePaths.ETCD_SETTINGS)
                && has("/data" + TakenOverUnit.MEMBER_FILE);
        run(!knowsSwitch ? Way.OLD : starts ? Way.NEW : Way.STOPPED);
    }

    void run(Way next) throws IOException {
        way = next;
        host.write(
                "/proc/7/environ",
                next == Way.NEW
                        ? "STATE_DIRECTORY=/var/lib/etcd:/var/lib/etcd-aws\0"
                        : "ETCD_SNAPSHOT_COUNT=5\0ETCD_ROOT_PASSWORD=hunter2\0GOGC=50\0");
        link("/proc/7/fd/3", host.machine.path(next == Way.STOPPED ? "/dev/null" : "/data/member/snap/db"));
    }

    private ProgramRunner.Result systemctl(List<String> command) throws IOException {
        List<String> words =
                command.stream().skip(1).filter(word -> !word.startsWith("-")).toList();
        List<String> units = words.subList(1, words.size());
        boolean runs = units.contains(currentUnit()) && way != Way.STOPPED;
        boolean succeeds = true;
        switch (words.getFirst()) {
            case "daemon-reload" -> knowsSwitch = has(TakenOverUnit.SWITCH);
            case "enable" ->
                units.stream()
                        .filter(it -> hasInstallSection || !it.equals(unit))
                        .forEach(enabled::add);
            case "add-wants" -> enabled.add(units.get(1));
            case "disable" -> units.forEach(enabled::remove);
            case "is-enabled" -> succeeds = enabled.containsAll(units);
            case "is-active" -> succeeds = runs;
            case "stop" -> {
                if (runs) {
                    stops++;
                    run(Way.STOPPED);
                }
            }
            case "start" -> {
                if (!runs && units.contains(currentUnit())) {
                    start();
                }
            }
            default -> {}
        }
        return new ProgramRunner.Result(succeeds ? 0 : 1, runs && words.contains("MainPID") ? "7" : "", "");
    }

    static HostAddress address(int number) {
        return HostAddress.parse("10.0.0." + number);
    }

    PeerState serving(int number, long cluster, long index) {
        List<Member> members = IntStream.rangeClosed(1, size)
                .mapToObj(it -> new Member(
                        new MemberId(it),
                        it == 1 && way == Way.NEW ? newName : "etcd" + it,
                        List.of(PeerUrl.of("http", address(it), 2380)),
                        List.of("http://" + address(it) + ":2379"),
                        false))
                .toList();
        return new PeerState.Serving(
                new ClusterId(cluster),
                new MemberId(number),
                members,
                Optional.of(new MemberId(1)),
                true,
                false,
                new PeerState.Versions("3.5.16", "3.5.0", PeerState.Api.V3),
                new PeerState.RaftPosition(2, index),
                DatabaseStatus.UNKNOWN);
    }

    @Override
    public TakeOverPreflight survey() {
        List<Instance> all = new ArrayList<>();
        Map<HostAddress, PeerState> peers = new HashMap<>();
        for (int it = 1; it <= instances; it++) {
            all.add(new Instance(
                    new InstanceId("i-0000000" + it),
                    Optional.of(new LifecycleState("InService")),
                    InstanceState.RUNNING,
                    Optional.of(address(it)),
                    Set.of(),
                    "a"));
            peers.put(
                    address(it),
                    it > size || (it == 1 && way == Way.STOPPED)
                            ? new PeerState.NotServing()
                            : serving(it, 0xc1, 9000));
        }
        peers.putAll(others);
        return new TakeOverPreflight(address(1), new ScalingGroup("etcd", desired, all, tag), peers);
    }

    @Override
    public PeerState probe(HostAddress address) {
        return survey().peers().getOrDefault(address, PeerState.Silent.NOT_ASKED);
    }

    @Override
    public void write(String group, RecordChange change) {
        host.calls.add("aws tag " + change.value());
        tag = Optional.of(ClusterTag.parse(change.value()));
    }

    @Override
    public ReadResult<String> whyBackupIsOpen() {
        return new ReadResult.Absent<>();
    }

    @Override
    public Optional<String> lock(Duration time) {
        host.calls.add("lock");
        return holder;
    }

    @Override
    public void unlock() {
        host.calls.add("unlock");
    }

    @Override
    public ScalingGroup group() {
        return survey().group();
    }
}
