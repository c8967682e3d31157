package io.etcdaws.simulation.checker;

import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.membership.rules.decision.Decision.WritePeersFile;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState.MemberWithData;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.Step;
import io.etcdaws.simulation.aws.AwsModel;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.Launcher;
import io.etcdaws.simulation.program.Launcher.PeersFileText;
import io.etcdaws.simulation.program.Program;
import io.etcdaws.simulation.time.VirtualTime;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** A group has one cluster, and its nodes write peers files that etcd accepts. */
public record FormingInvariants(Simulation world) {
    public List<Invariant> all() {
        return List.of(
                new OneCluster(),
                new NoFormingAfterAClusterWasSeen(),
                new OneListIsWritten(),
                new FilesAreAccepted(),
                new ReplacedDataStaysDown(),
                new RestoredClusterServesAlone());
    }

    /** A group never forms a second cluster while the first one's data or tag exists. */
    final class OneCluster extends Invariant {
        private final Set<ClusterId> formed = new LinkedHashSet<>();

        private final Set<ClusterId> servedOutside = new HashSet<>();

        /** Clusters whose data etcd found at startup but the program cannot read. */
        private final Set<ClusterId> unseen = new HashSet<>();

        /** When AWS last listed each instance to each program. */
        private final Map<Program, Map<InstanceId, Long>> listedAt = new HashMap<>();

        /** Instances that AWS omitted throughout the stable margin of a node that then formed a cluster. */
        private final Set<SimulatedInstance> omitted = new HashSet<>();

        /** Since when etcd has failed to start with the damaged data of a machine, while no other member ran. */
        private final Map<SimulatedInstance, Long> aloneWithDamageAt = new HashMap<>();

        /** Clusters with damaged data whose node had no chance to tag the group before another node began to form one. */
        private final Set<ClusterId> untaggable = new HashSet<>();

        @Override
        public void observed(Program program, Observation seen) {
            Map<InstanceId, Long> listed = listedAt.computeIfAbsent(program, _ -> new HashMap<>());
            seen.group().instances().forEach(instance -> listed.put(instance.id(), program.roundBegan));
        }

        @Override
        public void wrote(Program program, String text) {
            if (program.machine.data == null && !world.aws.wasTaggedFor(MAX_AGE, _ -> true)) {
                world.aws
                        .inGroup()
                        .filter(machine -> machine.hasData(it -> it.movedAway
                                || machine.brokenSetup.isPresent()
                                || ((it.damaged || it.hasShortLog()) && !couldTag(machine))))
                        .forEach(machine -> untaggable.add(Objects.requireNonNull(machine.data).cluster));
            }
            if (program.machine.data == null && !world.calls.awsIsAccurate()) {
                long since = world.time.now()
                        - program.policy().bootstrap().stableMargin().toMillis();
                Map<InstanceId, Long> listed = listedAt.getOrDefault(program, Map.of());
                world.aws.machines().stream()
                        .filter(machine -> machine.data != null
                                && !listed.isEmpty()
                                && listed.getOrDefault(machine.id, Long.MIN_VALUE) < since)
                        .forEach(omitted::add);
            }
        }

        private boolean couldTag(SimulatedInstance machine) {
            boolean waitsAlone =
                    machine.hasData(DataDisk::hasShortLog) && !world.etcd.anyProcess(it -> it.disk.decided());
            long since = aloneWithDamageAt.getOrDefault(machine, waitsAlone ? machine.bootedAt : Long.MAX_VALUE);
            return since < world.time.now() - 3 * MAX_AGE
                    && world.plan.examinesData()
                    && machine.runs()
                    && machine.bootedAt <= since
                    && !world.plan.has(Step.Kind.TAG_REFUSED)
                    && !world.calls.awsFailedSince(since)
                    && machine.programs.stream().noneMatch(program -> program.pausedSince(since));
        }

        @Override
        public void launches(SimulatedInstance machine) {
            if (machine.hasData(it -> it.damaged) && !world.etcd.anyProcess(it -> it.disk.decided())) {
                aloneWithDamageAt.putIfAbsent(machine, world.time.now());
            } else {
                aloneWithDamageAt.remove(machine);
            }
            if (machine.data != null && !world.plan.dataSeen()) {
                unseen.add(machine.data.cluster);
            }
        }

        @Override
        public void ready(SimulatedEtcd process) {
            ClusterId id = process.disk.cluster;
            // A cluster on an instance outside the group does not belong to the group.
            if (!world.isOfGroup(process)) {
                servedOutside.add(id);
                return;
            }
            if (!formed.add(id) || formed.size() == 1) {
                return;
            }
            Set<ClusterId> others = new HashSet<>(formed);
            others.remove(id);
            Predicate<ClusterTag> namesOther = tag -> others.stream().anyMatch(tag::names);
            boolean tagged = world.aws.isTagged(namesOther)
                    || world.aws.overwritten.stream().anyMatch(namesOther);
            List<SimulatedInstance> holders = world.aws.machines().stream()
                    // A copy never starts, so it keeps no cluster alive.
                    .filter(machine -> !machine.state.terminal() && !machine.holdsCopy())
                    .filter(machine -> machine.hasData(it -> others.contains(it.cluster)
                            && !world.aws.isGivenUp(it.cluster)
                            && world.recovery.isListed(it)))
                    .toList();
            boolean broken =
                    (tagged && !excusesTag(others)) || !holders.stream().allMatch(this::excusesData);
            if (broken
                    && !world.excuses(Excuse.UNKNOWN_DATA_DIRECTORY, unseen.contains(id))
                    && !world.excuses(
                            Excuse.START_WITHOUT_ONCE, servedOutside.contains(id) && !world.plan.decidesStarts())
                    && world.machines().stream()
                            .filter(it -> holders.contains(it) || it.hasData(data -> data.cluster.equals(id)))
                            .noneMatch(world.excusedBy::unseenDiskFault)) {
                throw violated("cluster " + id + " has formed beside " + others
                        + (tagged ? ", which the group's tag names" : ", whose data are still there"));
            }
        }

        private boolean excusesTag(Set<ClusterId> others) {
            // A stale AWS answer may lack a new tag.
            boolean isNew = !world.aws.wasTaggedFor(
                    AwsModel.REMEMBERED + MAX_AGE, tag -> others.stream().anyMatch(tag::names));
            return world.excuses(
                            Excuse.UNTAGGED_DAMAGE,
                            world.aws.isTagged(tag -> untaggable.stream().anyMatch(tag::names)))
                    || (isNew && world.excusedBy.wrongAwsAnswer());
        }

        private boolean excusesData(SimulatedInstance machine) {
            boolean serves = machine.etcd != null && machine.etcd.ready;
            return world.excusedBy.beingOutside(machine)
                    || (world.aws.isTagged(tag -> tag.restore().isPresent()) && world.excusedBy.movedData(machine))
                    || world.excuses(Excuse.UNTAGGED_DAMAGE, machine.hasData(it -> untaggable.contains(it.cluster)))
                    || world.excuses(Excuse.WRONG_AWS_ANSWER, omitted.contains(machine))
                    || world.excuses(Excuse.UNKNOWN_DATA_DIRECTORY, world.recovery.dataUnseen() && !serves)
                    || world.excuses(Excuse.NO_PERIODIC_MODE, world.recovery.hiddenFromOneShots())
                    || world.excuses(
                            Excuse.ONE_OF_TWO_GIVEN_UP,
                            !serves && world.strays.stream().anyMatch(world.aws::isGivenUp));
        }
    }

    /** A program that has seen members of a cluster in its group never forms another, even if the first is gone. */
    final class NoFormingAfterAClusterWasSeen extends Invariant {
        private final Map<Program, Set<String>> seenBy = new HashMap<>();

        @Override
        public void round(Program program, RoundResult round) {
            boolean forms = round.decision().orElse(null) instanceof WritePeersFile write
                    && write.reason().rule() == Rule.FORM_NEW_CLUSTER;
            Set<String> seen = seenBy.computeIfAbsent(program, _ -> new HashSet<>());
            world.aws.tag.ifPresent(tag -> seen.removeAll(tag.replaced()));
            if (forms
                    && !seen.isEmpty()
                    && !world.excuses(
                            Excuse.ONE_OF_TWO_GIVEN_UP,
                            world.aws.isTagged(tag -> !tag.replaced().isEmpty())
                                    && seen.stream().allMatch(this::isStoppedStray))) {
                throw violated(program + " forms a cluster though it has seen " + seen);
            }
        }

        private boolean isStoppedStray(String cluster) {
            return world.strays.stream()
                    .anyMatch(id ->
                            id.toString().equals(cluster) && !world.etcd.anyProcess(it -> it.disk.cluster.equals(id)));
        }

        @Override
        public void observed(Program program, Observation seen) {
            seen.peers().forEach((address, state) -> {
                if (state instanceof MemberWithData member
                        && seen.group().findAt(address).isPresent()) {
                    seenBy.computeIfAbsent(program, _ -> new HashSet<>())
                            .add(member.cluster().toString());
                }
            });
        }
    }

    /** Nodes that form a cluster at the same time write the same list. */
    final class OneListIsWritten extends Invariant {
        private static final long SAME_TIME = 400;

        private boolean formed;
        private Set<PeerUrl> written = Set.of();
        private long writtenAt = VirtualTime.NEVER;

        @Override
        public void ready(SimulatedEtcd process) {
            formed = true;
        }

        @Override
        public void wrote(Program program, String text) {
            Optional<PeersFileText> file = PeersFileText.parse(text).filter(PeersFileText::isNew);
            // A node whose etcd is already forming a cluster adopts that etcd's list.
            boolean adopts = program.machine.etcd != null;
            // A machine that was stopped while its cluster formed keeps its original list.
            boolean unseen = world.recovery.dataUnseen()
                    && world.aws.machines().stream().anyMatch(machine -> machine.data != null && machine.etcd == null);
            long now = world.time.now();
            if (formed || adopts || file.isEmpty()) {
                return;
            }
            Set<PeerUrl> list = Set.copyOf(file.get().all());
            if (now - writtenAt < SAME_TIME
                    && !list.equals(written)
                    && !world.excuses(Excuse.UNKNOWN_DATA_DIRECTORY, unseen)
                    && !world.excusedBy.pause(program, now - MAX_AGE)
                    && !world.excusedBy.wrongAwsAnswer()) {
                throw violated(program + " wrote " + list + " while another wrote " + written);
            }
            if (!unseen && !program.pausedSince(now - MAX_AGE)) {
                written = list;
                writtenAt = now;
            }
        }
    }

    /** etcd would accept every peers file at the moment it is written. */
    final class FilesAreAccepted extends Invariant {
        /** On these machines, etcd may have made data with an earlier file. */
        private final Set<SimulatedInstance> hadFile = new HashSet<>();

        private long changedAt = VirtualTime.NEVER;

        @Override
        public void committed(SimulatedEtcd leader, Entry entry) {
            Entry before = entry.before();
            if (before != null && !urls(before).equals(urls(entry))) {
                changedAt = world.time.now();
            }
        }

        /** Counts as a change, because a node that has just probed does not know of the stop. */
        @Override
        public void stops(SimulatedInstance machine) {
            changedAt = world.time.now();
        }

        private static List<List<PeerUrl>> urls(Entry entry) {
            return entry.state().members().stream().map(Member::peerUrls).toList();
        }

        @Override
        public void wrote(Program program, String text) {
            PeersFileText file = PeersFileText.parse(text)
                    .orElseThrow(() -> violated("etcd cannot read what " + program + " wrote: " + text));

            world.launcher
                    .judge(program.machine, file)
                    .refusal()
                    .filter(why -> !excusesRefusal(program, file, why))
                    .ifPresent(why -> {
                        throw violated("etcd refuses what " + program + " wrote: " + why + "\n" + text);
                    });
            hadFile.add(program.machine);
        }

        private boolean excusesRefusal(Program program, PeersFileText file, String why) {
            long since = world.time.now() - MAX_AGE;
            List<SimulatedEtcd> peers = world.etcd.processes().stream()
                    .filter(process ->
                            file.all().stream().anyMatch(url -> url.host().equals(process.address())))
                    .toList();
            List<SimulatedEtcd> foreign = peers.stream()
                    .filter(peer -> world.strays.contains(peer.disk.cluster)
                            || world.aws.isGivenUp(peer.disk.cluster)
                            || world.leader()
                                    .filter(it -> !it.disk.cluster.equals(peer.disk.cluster))
                                    .isPresent())
                    .toList();
            return world.excuses(
                            Excuse.RECENT_CHANGE,
                            changedAt >= since
                                    || foreign.stream().anyMatch(peer -> peer.startedAt >= since)
                                    || file.all().stream()
                                            .anyMatch(url -> world.recent.hasChanged(
                                                    world.resolve(url.host()), program.machine, since)))
                    || world.excusedBy.pause(program, since)
                    || world.excuses(Excuse.CHANGE_DURING_LOOK_UP, program.repeatedLookUpAt(changedAt))
                    || world.excusedBy.unseenDiskFault(program.machine)
                    || (hadFile.contains(program.machine) && world.excusedBy.unknownDataDirectory())
                    || (!foreign.isEmpty() && world.excusedBy.lostProbe(program, since))
                    // Wrong addresses from AWS can hide members, but never excuse duplicate URLs.
                    || world.excuses(Excuse.WRONG_AWS_ANSWER, world.calls.awsMixes && !why.equals(Launcher.DUPLICATE));
        }
    }

    /** Data of a cluster that the operator gave up never starts again. */
    final class ReplacedDataStaysDown extends Invariant {
        @Override
        public void launches(SimulatedInstance machine) {
            DataDisk data = machine.data;
            if (data == null) {
                return;
            }
            Predicate<ClusterTag> replaces = tag -> tag.replaced().contains(data.cluster.toString());
            if (world.aws.isTagged(replaces)
                    && !world.excusedBy.unexaminedData()
                    && !world.excusedBy.beingOutside(machine)
                    && !world.excuses(Excuse.RECENT_CHANGE, !world.aws.wasTaggedFor(MAX_AGE, replaces))
                    && !world.excusedBy.pause(Objects.requireNonNull(machine.decider), world.time.now() - MAX_AGE)
                    && !world.excuses(Excuse.AWS_UNREACHABLE, world.calls.awsFailing > 0)
                    && !world.excusedBy.wrongAwsAnswer()) {
                throw violated("etcd starts on " + machine + " with data of the replaced cluster " + data.cluster);
            }
        }
    }

    /** A restored cluster and one that it replaced never serve at the same time. */
    final class RestoredClusterServesAlone extends Invariant {
        private final Set<ClusterId> restored = new HashSet<>();

        @Override
        public void restores(ClusterId cluster, boolean replace, long taggedAt) {
            restored.add(cluster);
        }

        @Override
        public void elected(SimulatedEtcd leader) {
            if (restored.isEmpty() || world.strays.contains(leader.disk.cluster)) {
                return;
            }
            ClusterId id = leader.disk.cluster;
            world.etcd.processes().stream()
                    .filter(other ->
                            other.leads() && world.etcd.healthy(other) && !world.strays.contains(other.disk.cluster))
                    .filter(other -> !other.disk.cluster.equals(id))
                    .filter(other -> restored.contains(id) || restored.contains(other.disk.cluster))
                    .filter(other -> !world.excusedBy.beingOutside(leader.machine)
                            && !world.excusedBy.beingOutside(other.machine))
                    .findFirst()
                    .ifPresent(other -> {
                        throw violated("clusters " + id + " and " + other.disk.cluster + " serve at the same time");
                    });
        }
    }
}
