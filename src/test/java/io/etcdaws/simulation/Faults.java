package io.etcdaws.simulation;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.ScalingProcess;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.model.etcd.StartNote;
import io.etcdaws.simulation.aws.AwsModel;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.Launcher;
import io.etcdaws.simulation.program.Launcher.PeersFileText;
import io.etcdaws.simulation.program.Program;
import io.etcdaws.simulation.program.RestoreRun;
import io.etcdaws.simulation.unit.UnitFaults;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Injects the fault that a {@link Step} describes. */
final class Faults {
    private static final int MOST_NODES = 7;
    private static final int CALLS_OF_A_CHANGE = 6;

    /** In milliseconds: shorter than it takes to prove that EC2 does not know an instance. */
    private static final long HANGS = 8_000;

    /** The name of an etcd that an operator has started by mistake. */
    private static final String STRAY = "stray";

    private final Simulation world;
    private final List<SimulatedInstance> stopped = new ArrayList<>();

    Faults(Simulation world) {
        this.world = world;
    }

    void apply(Step step) {
        List<SimulatedInstance> machines =
                world.aws.inGroup().filter(SimulatedInstance::runs).toList();
        if (machines.isEmpty()) {
            return;
        }
        SimulatedInstance machine = machines.get(step.who() % machines.size());
        world.note("world", step.kind() + " " + machine + " (" + step.amount() + ")");
        AwsModel aws = world.aws;
        long millis = step.amount() * 1000L;
        switch (step.kind()) {
            case CRASH -> {
                world.killPrograms(machine);
                world.restart(machine, millis);
            }
            case CRASH_AT_CALL -> machine.programs.forEach(program -> program.crashAfter(step.amount()));
            case PAUSE -> machine.programs.forEach(program -> program.pause(millis));
            case PAUSE_IN_CHANGE ->
                machine.programs.forEach(program -> program.pauseInChange(step.amount() % CALLS_OF_A_CHANGE, millis));
            case PAUSE_MACHINE -> {
                machine.pausedUntil = world.time.now() + millis;
                machine.programs.forEach(program -> program.pause(millis));
                freeze(machine, millis);
            }
            case CLOCK_JUMP -> {
                machine.stepClock((step.amount() % 4 < 2 ? 60 : -60) * millis);
                if (step.amount() % 2 == 1) {
                    List.copyOf(machine.programs).forEach(world::crash);
                }
            }
            case TWIN -> world.startPeriodic(machine);
            case KILL_ETCD -> killEtcd(machine);
            case FREEZE_ETCD -> freeze(machine, millis);
            case LOSE_DISK -> loseDisk(machine, step.amount() % 2 == 0);
            case REBOOT -> world.reboot(machine);
            case POWER_CUT -> machines.forEach(world::reboot);
            case POWER_CUT_AND_RETIRE -> {
                machines.forEach(world::reboot);
                machines.forEach(aws::retire);
            }
            case COPY_DISK -> copyDisk(machines.get((step.who() + 1) % machines.size()), machine);
            case ROLL_BACK_DISK -> rollBackDisk(machine, millis);
            case TERMINATE -> aws.terminate(machine);
            case STOP -> stop(machine, millis);
            case RETIRE -> aws.retire(machine);
            case REFRESH -> refresh(aws.inGroup().toList(), 0);
            case SCALE_OUT -> aws.setDesired(Math.min(MOST_NODES, aws.desired + 1 + step.amount() % 2));
            case SCALE_IN -> aws.setDesired(Math.max(1, aws.desired - 1));
            case STANDBY,
                    STOP_ETCD_ON_STANDBY,
                    RETIRE_BESIDE_STANDBY,
                    DETACH_AND_ATTACH,
                    RETIRE_AND_SCALE_IN,
                    MARK_UNHEALTHY,
                    PROTECT_AND_SCALE_IN,
                    RETAIN,
                    SUSPEND_LAUNCH,
                    SUSPEND_TERMINATE,
                    SUSPEND_REPLACEMENT,
                    FLAP_ETCD ->
                new GroupFaults(world, step).apply(machine, machines.get((step.who() + 1) % machines.size()));
            case CRASH_IN_TURN, RETIRE_WHILE_FULL, REPLACE_BEHIND_FIREWALL, RETIRE_DEAD_BESIDE_CRASHES ->
                new ReplacementFaults(world, step).apply(machine, machines.get((step.who() + 1) % machines.size()));
            case DETACH -> aws.detach(machine);
            case ISOLATE, CUT_ONE_WAY -> cut(step, machine);
            case LOSE_MESSAGES -> disturbCalls(millis, calls -> calls.lost = 5 + step.amount() / 2);
            case SLOW_MESSAGES -> disturbCalls(millis, calls -> calls.slow = 10 + step.amount());
            case AWS_FAILS -> disturbCalls(millis, calls -> calls.awsFailing = 20 + step.amount());
            case AWS_ANSWERS_IN_PART -> disturbCalls(millis, calls -> calls.awsPartial = 20 + step.amount());
            case DISRUPT_ZONE -> disturbCalls(millis, calls -> calls.undescribed = Optional.of(machine.id));
            case AWS_LAGS -> disturbCalls(millis, calls -> calls.awsLag = millis / 2);
            case AWS_MIXES_ADDRESSES -> disturbCalls(millis, calls -> calls.awsMixes = true);
            case FULL_DISK -> {
                machine.fileUnwritable = true;
                world.time.after(millis, () -> machine.fileUnwritable = false);
            }
            case OPERATOR_REMOVES ->
                Optional.ofNullable(machine.etcd)
                        .flatMap(SimulatedEtcd::own)
                        .ifPresent(member -> byOperator(new MembershipChange.Remove(member)));
            case LIST_AT_LOCALHOST ->
                Optional.ofNullable(machine.etcd)
                        .flatMap(SimulatedEtcd::own)
                        .ifPresent(member -> byOperator(
                                new MembershipChange.Update(member, PeerUrl.parse("http://localhost:2380"))));
            case OPERATOR_ADDS ->
                byOperator(new MembershipChange.Add(
                        PeerUrl.parse("http://10.9.9." + step.amount() + ":2380"), step.amount() % 2 == 0));
            case OPERATOR_HOST, UNKNOWN_INSTANCE -> world.leader().ifPresent(leader -> addHost(step, leader));
            case ADD_REPLICA -> world.leader().ifPresent(leader -> addReplica(step, leader));
            case NAME_BY_HAND -> world.handWork.name(machine, "etcd" + step.amount());
            case START_WITH_DEFAULT_IDS -> machines.forEach(world.handWork::startWithDefaultIds);
            case STRAY_ETCD -> startStray(step, machine);
            case RESTORE_BY_HAND -> world.handWork.restore(machine);
            case FORGET_FORCE_NEW_CLUSTER -> new UnitFaults(world).forgetForceNewCluster(step, machine);
            case LAUNCH_WITH_SMALL_QUOTA -> new UnitFaults(world).launchWithSmallQuota(step);
            case LAUNCH_WITH_HTTP_PROXY -> new UnitFaults(world).launchWithProxy(step);
            case BLOCK_JOIN -> new StartFaults(world).blockJoin(step);
            case IGNORE_PEERS_FILE -> world.handWork.launchWithConfigFile();
            case PAUSE_GROUP -> world.handWork.pause(4 * millis, step.amount() % 2 == 1);
            case DIVERGE_AND_DAMAGE, SKIP_REVISIONS, DIVERGE_AFTER_COMPACT_ZERO ->
                world.badData.applyHidden(step, machine, machines);
            case INTERRUPT -> {
                machine.interrupted = true;
                world.time.after(30_000, () -> aws.terminate(machine));
            }
            case REBALANCE -> {
                machine.atRisk = true;
                aws.launch();
                world.time.after(45_000, () -> aws.retire(machine));
            }
            case READDRESS -> {
                if (machine.etcd != null && machine.etcd.ready) {
                    world.halt(machine);
                    aws.readdress(machine);
                    world.started(machine);
                }
            }
            case RESTORE -> RestoreRun.begin(world, machine, step.amount());
            case GIVE_UP -> giveUp(machine, machines, millis);
            case FULL_DATABASE -> {
                world.api.full(true);
                world.time.after(millis, () -> world.api.full(false));
            }
            case INTERRUPT_AND_RETIRE -> {
                aws.interruptAndRetire(machine);
                aws.interruptAndRetire(machines.get((step.who() + step.amount() % 2) % machines.size()));
            }
            case SCALE_TO_ONE -> aws.setDesired(1);
            case SHUT_DOWN -> shutDown(2 * millis);
            case REPLACE_ROOT_VOLUMES ->
                machines.forEach(each -> aws.replaceRootVolume(each, () -> {
                    if (step.amount() % 2 == 1) {
                        loseDisk(each, true);
                    } else {
                        world.reboot(each);
                    }
                }));
            case TAG_REFUSED -> disturbCalls(millis, calls -> calls.tagRefused = true);
            case BUCKET_FAILS -> disturbCalls(millis, calls -> calls.bucketFails = true);
            case STORE_REFUSES -> disturbCalls(2 * millis, calls -> calls.bucketFails = true);
            case SLOW_STORE,
                    STORE_HANGS,
                    LOSE_FILE,
                    STORE_CLOCK_JUMP,
                    WRONG_CLOCKS,
                    CRASH_AT_STORE,
                    COMPACT,
                    RELOAD,
                    FRAGMENT,
                    SLOW_DISK -> new JobFaults(world).apply(step, machine);
            case LOSE_NEWEST_SNAPSHOT -> world.store.loseNewestSnapshot();
            case WRITE_BETWEEN_SAMPLES -> machine.writesBetweenSamples = true;
            case RECOVER_BEFORE_TAG -> machine.recoveryBeforeTag = millis;
            case START_BEFORE_TAG -> machine.startBeforeTag = millis;
            case ASK_JUST_BEFORE_SNAPSHOT -> world.moments.askJustBeforeSnapshot();
            case PAUSE_WHEN_RECOVERED -> world.recoveryFaults.pauseWhenRecovered = millis;
            case LOSE_ALL -> machines.forEach(aws::terminate);
            case REPLACE_GROUP -> {
                aws.removeTag();
                aws.machines().forEach(aws::terminate);
            }
            case LOSE_MAJORITY -> {
                majorityWithout(machine, machines).forEach(aws::terminate);
                machines.stream()
                        .filter(it -> it.runs() && step.amount() % 2 == 1)
                        .forEach(world::reboot);
            }
            case LOSE_MAJORITY_AFTER_WRITE ->
                world.leader()
                        .ifPresent(leader -> world.clients
                                .write(leader)
                                .thenRun(() -> world.time.after(
                                        0,
                                        () -> Stream.concat(Stream.of(leader.machine), machines.stream())
                                                .distinct()
                                                .limit(machines.size() / 2 + 1)
                                                .forEach(aws::terminate))));
            case ASK_TWICE -> world.askingTwice.begin(machine, 60 * millis);
            case COPY_WRONG_LEADER -> world.badData.copyWrongLeader(millis, machines);
            case LOSE_MAJORITY_SLOWLY -> majorityWithout(machine, machines).forEach(it -> aws.terminate(it, millis));
            case IMPAIR_MAJORITY -> majorityWithout(machine, machines).forEach(aws::impair);
            case IMPAIR_ALL -> machines.forEach(aws::impair);
            case STOP_MAJORITY ->
                (machines.size() == 1 ? machines : majorityWithout(machine, machines)).forEach(aws::stop);
            case TERMINATE_BESIDE_LEARNER -> {
                aws.setDesired(aws.desired + 1);
                world.recoveryFaults.terminateBesideLearner(machine);
            }
            case LOSE_MINORITY ->
                machines.stream().skip(machines.size() / 2 + 1).forEach(aws::terminate);
            case FORGET_TERMINATED -> aws.machines().forEach(it -> it.forgotten = it.state == InstanceState.TERMINATED);
            case CRASH_IN_RECOVERY,
                    REBOOT_IN_RECOVERY,
                    TERMINATE_IN_RECOVERY,
                    RELOAD_IN_RECOVERY,
                    PAUSE_IN_RECOVERY,
                    RESTORE_IN_RECOVERY -> world.recoveryFaults.await(step);
            case HANG_MAJORITY -> {
                majorityWithout(machine, machines).forEach(other -> freeze(other, millis));
                world.time.after(millis / 4, () -> RestoreRun.latest(world, machine));
            }
            case TERMINATE_FOUNDERS -> aws.foundersToLose = step.amount();
            case STOP_CLIENTS -> {
                world.leader().ifPresent(leader -> world.etcd.lengthenLog(leader, step.amount() * 1000));
                world.clients.stopped = true;
            }
            case REMOVE_PEERS_FILE -> machine.peersFile = null;
            case SWEEP_TAGS -> aws.sweepTags();
            case REMOVE_TAG -> aws.removeTag();
            case REPLACE_BESIDE_REBOOT, WIPE_BESIDE_REBOOT, REBOOT_OTHERS, FAIL_LOCAL_READ, LOSE_LATE_FOUNDER ->
                new StartFaults(world).applyToGroup(step, machine, machines);
            case ROLL_BACK_NEEDED_DISK,
                    ROLL_BACK_ONLY_VOLUME,
                    ROLL_BACK_ALL_FILES,
                    LOSE_LOG_END,
                    LOG_WRITE_HANGS,
                    BREAK_SETUP,
                    MOVE_DATA_AWAY -> new StartFaults(world).apply(step, machine);
            case DAMAGE, DIVERGE, SPOIL_DURING_REPLACEMENT, CORRUPT_ALARM ->
                world.badData.apply(step, machine, machines.get((step.who() + 1) % machines.size()));
        }
    }

    private static List<SimulatedInstance> majorityWithout(SimulatedInstance spared, List<SimulatedInstance> machines) {
        return machines.stream()
                .filter(it -> it != spared)
                .limit(machines.size() / 2 + 1)
                .toList();
    }

    private void loseDisk(SimulatedInstance machine, boolean withPeersFile) {
        world.diskFaults.lose(machine);
        machine.files = null;
        machine.setAside.clear();
        machine.unfinished = Optional.empty();
        machine.peersFile = withPeersFile ? null : machine.peersFile;
        if (withPeersFile) {
            machine.notedEntry = Map.of();
            machine.notedVolume = 0;
            machine.hasLostFounding |= machine.startNotes.containsKey(StartNote.Kind.FOUNDED);
            machine.startNotes.clear();
            machine.hasLostNotes = true;
        }
        world.reboot(machine);
    }

    private void shutDown(long millis) {
        int before = world.aws.desired;
        world.aws.setDesired(0);
        world.time.after(millis, () -> world.aws.setDesired(Math.max(before, world.aws.desired)));
    }

    private void killEtcd(SimulatedInstance machine) {
        if (machine.etcd != null) {
            world.disturbed(machine.etcd);
            world.etcd.kill(machine.etcd);
            world.startEtcdLater(machine);
        }
    }

    private void freeze(SimulatedInstance machine, long millis) {
        SimulatedEtcd process = machine.etcd;
        if (process == null) {
            return;
        }
        world.disturbed(process);
        process.frozen = true;
        machine.frozenUntil = world.time.now() + millis;
        world.time.after(millis, () -> {
            if (machine.etcd == process) {
                world.thaw(process);
            }
        });
    }

    private void copyDisk(SimulatedInstance from, SimulatedInstance to) {
        if (from != to && from.data != null) {
            world.diskFaults.copy(from.data, to);
            to.peersFile = from.peersFile;
            world.reboot(to);
        }
    }

    private void giveUp(SimulatedInstance survivor, List<SimulatedInstance> machines, long millis) {
        Optional<ClusterTag> tag = world.aws.tag.filter(it -> !it.forming());
        List<SimulatedInstance> others =
                machines.stream().filter(machine -> machine != survivor).toList();
        if (tag.isEmpty() || others.isEmpty() || !world.plan.examinesData()) {
            return;
        }
        survivor.etcdDisabledUntil = Math.min(world.time.now() + millis, world.plan.quietAt());
        others.forEach(machine -> machine.data = null);
        others.getFirst().givenUp = tag.map(ClusterTag::cluster);
        machines.forEach(world::reboot);
    }

    private void rollBackDisk(SimulatedInstance machine, long millis) {
        DataDisk before = machine.data == null ? null : machine.data.copy();
        world.time.after(millis, () -> {
            if (machine.runs() && before != null && !world.quiet) {
                world.diskFaults.rollBack(machine, before);
                world.reboot(machine);
            }
        });
    }

    private void stop(SimulatedInstance machine, long millis) {
        world.aws.suspend(ScalingProcess.values());
        stopped.add(machine);
        world.aws.stop(machine);
        world.time.after(millis, () -> start(machine));
    }

    private void start(SimulatedInstance machine) {
        if (stopped.remove(machine)) {
            world.aws.start(machine);
            world.aws.resumeProcesses(ScalingProcess.values());
        }
    }

    private void refresh(List<SimulatedInstance> machines, int next) {
        if (next < machines.size()) {
            world.aws.retire(machines.get(next));
            world.time.after(30_000, () -> refresh(machines, next + 1));
        }
    }

    /** Also cuts connections to machines outside the group. */
    private void cut(Step step, SimulatedInstance machine) {
        List<SimulatedInstance> machines =
                world.machines().stream().filter(SimulatedInstance::runs).toList();
        if (step.kind() == Step.Kind.ISOLATE) {
            machines.stream().filter(other -> other != machine).forEach(other -> {
                world.network.cut(machine.address, other.address);
                world.network.cut(other.address, machine.address);
                if (step.amount() % 2 == 1) {
                    world.network.acceptConnections(machine.address, other.address);
                    world.network.acceptConnections(other.address, machine.address);
                }
            });
        } else {
            SimulatedInstance other = machines.get((step.who() + 1 + step.amount()) % machines.size());
            world.network.cut(machine.address, other.address);
        }
        world.disturbed();
        world.time.after(step.amount() * 1000L, () -> {
            world.network.heal();
            world.disturbed();
        });
    }

    private void disturbCalls(long millis, Consumer<CallFaults> fault) {
        fault.accept(world.calls);
        world.time.after(millis, world.calls::clear);
    }

    private void startStray(Step step, SimulatedInstance machine) {
        if (machine.data != null || machine.etcd != null) {
            return;
        }
        Map<String, List<PeerUrl>> list = new HashMap<>();
        list.put(STRAY, List.of(machine.peerUrl()));
        if (step.amount() % 2 == 0 || world.leader().isEmpty()) {
            list.put("nobody", List.of(PeerUrl.parse("http://10.9.9.99:2380")));
        }
        PeersFileText file = new PeersFileText(true, STRAY, list, Launcher.TOKEN);
        world.launcher.judge(machine, file).fresh().ifPresent(disk -> {
            machine.data = disk;
            world.strays.add(disk.cluster);
            world.disturbed();
            world.etcd.start(machine, STRAY);
        });
    }

    /** The operator wipes every member of a stray cluster, including nodes that joined it. */
    private void wipeStray(SimulatedInstance machine) {
        machine.configFile = Optional.empty();
        boolean hasData = machine.data != null && world.strays.contains(machine.data.cluster);
        if (hasData) {
            machine.data = null;
        }
        // A restore may have put other data in its place.
        if (hasData || (machine.etcd != null && world.strays.contains(machine.etcd.disk.cluster))) {
            world.reboot(machine);
        }
    }

    private void byOperator(MembershipChange change) {
        world.leader().ifPresent(leader -> change(leader, change));
    }

    private CompletionStage<List<Member>> change(SimulatedEtcd leader, MembershipChange change) {
        world.disturbed();
        return world.api.change(leader, change, Optional.empty(), world.time.now() + 5_000);
    }

    /** Adds a voter on a machine outside AWS. */
    private void addHost(Step step, SimulatedEtcd leader) {
        SimulatedInstance host = addOutsider(leader, false);
        host.namedLikeAnInstance = step.kind() == Step.Kind.UNKNOWN_INSTANCE;
        world.time.after(step.amount() * 1000L, () -> {
            if (host.etcd != null && !world.quiet) {
                host.goneSince = world.time.now();
                if (host.namedLikeAnInstance) {
                    freeze(host, HANGS);
                } else {
                    world.disturbed(host.etcd);
                    world.etcd.kill(host.etcd);
                }
            }
        });
    }

    private void addReplica(Step step, SimulatedEtcd leader) {
        world.etcd.mostLearners = 2 - step.amount() % 2;
        SimulatedInstance host = addOutsider(leader, true);
        world.time.after(
                world.plan.quietAt() - world.time.now(),
                () -> Optional.ofNullable(host.etcd)
                        .flatMap(SimulatedEtcd::own)
                        .ifPresent(member -> byOperator(new MembershipChange.Remove(member))));
    }

    private SimulatedInstance addOutsider(SimulatedEtcd leader, boolean learner) {
        int number = world.outsiders.size() + 1;
        SimulatedInstance host =
                new SimulatedInstance(0xee00 + number, HostAddress.parse("192.168.0." + number), "elsewhere");
        host.state = InstanceState.RUNNING;
        world.outsiders.add(host);
        PeerUrl url = host.peerUrl();
        change(leader, new MembershipChange.Add(url, learner))
                .thenAccept(members -> members.stream()
                        .filter(member -> member.peerUrls().contains(url))
                        .findFirst()
                        .ifPresent(own -> {
                            host.data = new DataDisk(leader.disk.cluster, own.id(), members, null);
                            startOutside(host);
                        }));
        return host;
    }

    /** Starts etcd with its data on a machine outside AWS. */
    private void startOutside(SimulatedInstance machine) {
        if (machine.data != null && machine.etcd == null) {
            world.disturbed();
            world.etcd.start(machine, machine.namedLikeAnInstance ? machine.id.value() : "backup-" + machine.address);
        }
    }

    /** Stops all faults. Their damage remains. */
    void stop() {
        world.calls.clear();
        world.network.heal();
        world.api.full(false);
        world.api.alarm(false);
        List.copyOf(stopped).forEach(this::start);
        world.outsiders.forEach(this::startOutside);
        world.machines().forEach(this::wipeStray);
        for (SimulatedInstance machine : world.aws.machines()) {
            machine.fileUnwritable = false;
            machine.pausedUntil = 0;
            machine.readFaults.clear();
            if (machine.etcd != null && machine.etcd.frozen) {
                world.thaw(machine.etcd);
            }
            machine.periodic().stream().skip(1).forEach(world::stop);
            if (machine.periodic().isEmpty()) {
                world.restart(machine, 1_000);
            }
            for (Program program : machine.programs) {
                program.crashAfter(-1);
                program.pauseInChange(-1, 0);
                program.resume();
            }
        }
        world.disturbed();
    }
}
