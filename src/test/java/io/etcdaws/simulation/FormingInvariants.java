package io.etcdaws.simulation;

import io.etcdaws.model.ClusterId;
import io.etcdaws.model.InstanceId;
import io.etcdaws.model.Member;
import io.etcdaws.model.MemberId;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState.MemberWithData;
import io.etcdaws.model.PeerUrl;
import io.etcdaws.reconcile.Round;
import io.etcdaws.rules.membership.Decision.WritePeersFile;
import io.etcdaws.rules.membership.Rule;
import io.etcdaws.simulation.Launcher.PeersFileText;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** A group has one cluster, and its nodes write peers files that etcd accepts. */
record FormingInvariants(Simulation world) {
    List<Invariant> all() {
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
        void observed(Program program, Observation seen) {
            Map<InstanceId, Long> listed = listedAt.computeIfAbsent(program, any -> new HashMap<>());
            seen.group().instances().forEach(instance -> listed.put(instance.id(), program.roundBegan));
        }

        @Override
        void wrote(Program program, String text) {
            if (program.machine.data == null && !world.aws.wasTaggedFor(MAX_AGE, tag -> true)) {
                world.aws
                        .inGroup()
                        .filter(machine -> machine.hasData(it -> it.damaged) && !couldTag(machine))
                        .forEach(machine -> untaggable.add(Objects.requireNonNull(machine.data).cluster));
            }
            if (program.machine.data == null && !world.calls.awsIsAccurate()) {
                long since = world.time.now() - program.policy().stableMargin().toMillis();
                Map<InstanceId, Long> listed = listedAt.getOrDefault(program, Map.of());
                world.aws.machines().stream()
                        .filter(machine -> machine.data != null
                                && !listed.isEmpty()
                                && listed.getOrDefault(machine.id, Long.MIN_VALUE) < since)
                        .forEach(omitted::add);
            }
        }

        private boolean couldTag(SimulatedInstance machine) {
            long since = aloneWithDamageAt.getOrDefault(machine, Long.MAX_VALUE);
            return since < world.time.now() - 3 * MAX_AGE
                    && world.plan.examinesData()
                    && machine.runs()
                    && machine.bootedAt <= since
                    && !world.plan.has(Step.Kind.TAG_REFUSED)
                    && !world.calls.awsFailedSince(since)
                    && machine.programs.stream().noneMatch(program -> program.pausedSince(since));
        }

        @Override
        void launches(SimulatedInstance machine) {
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
        void ready(SimulatedEtcd process) {
            ClusterId id = process.disk.cluster;
            // A cluster on an instance outside the group does not belong to the group.
            if (!world.isOfGroup(process) || !formed.add(id) || formed.size() == 1 || unseen.contains(id)) {
                return;
            }
            Set<ClusterId> others = new HashSet<>(formed);
            others.remove(id);
            others.removeAll(untaggable);
            // A stale AWS answer may lack a new tag.
            long known = world.calls.awsIsAccurate() ? 0 : AwsModel.REMEMBERED + MAX_AGE;
            boolean tagged =
                    world.aws.wasTaggedFor(known, tag -> others.stream().anyMatch(tag::names));
            others.removeIf(world.aws::isGivenUp);
            boolean dataLeft = world.aws.machines().stream()
                    // A copy never starts, so nobody sees it from outside.
                    .filter(machine -> !machine.state.terminal() && machine.inGroup && !machine.holdsCopy())
                    .filter(machine -> !omitted.contains(machine))
                    .filter(machine ->
                            machine.hasData(it -> others.contains(it.cluster) && world.recovery.isListed(it)))
                    // Without access to the data directory, the program only detects data through a running etcd.
                    .anyMatch(machine -> !world.recovery.dataUnseen() || (machine.etcd != null && machine.etcd.ready));
            if ((tagged || (dataLeft && !world.recovery.hiddenFromOneShots())) && !world.recovery.diskLostUnseen()) {
                throw violated("cluster " + id + " has formed beside " + others
                        + (tagged ? ", which the group's tag names" : ", whose data are still there"));
            }
        }
    }

    /** A program that has seen members of a cluster in its group never forms another, even if the first is gone. */
    final class NoFormingAfterAClusterWasSeen extends Invariant {
        private final Map<Program, Set<String>> seenBy = new HashMap<>();

        @Override
        void round(Program program, Round round) {
            boolean forms = round.decision().orElse(null) instanceof WritePeersFile write
                    && write.reason().rule() == Rule.FORM_NEW_CLUSTER;
            Set<String> seen = seenBy.computeIfAbsent(program, any -> new HashSet<>());
            world.aws.tag.ifPresent(tag -> seen.removeAll(tag.replaced()));
            if (forms && !seen.isEmpty()) {
                throw violated(program + " forms a cluster though it has seen " + seen);
            }
        }

        @Override
        void observed(Program program, Observation seen) {
            seen.peers().forEach((address, state) -> {
                if (state instanceof MemberWithData member
                        && seen.group().findAt(address).isPresent()) {
                    seenBy.computeIfAbsent(program, any -> new HashSet<>())
                            .add(member.cluster().toString());
                }
            });
        }
    }

    /** Nodes that form a cluster at the same time write the same list, if AWS answers correctly. */
    final class OneListIsWritten extends Invariant {
        private static final long SAME_TIME = 400;

        private boolean formed;
        private Set<PeerUrl> written = Set.of();
        private long writtenAt = VirtualTime.NEVER;

        @Override
        void ready(SimulatedEtcd process) {
            formed = true;
        }

        @Override
        void wrote(Program program, String text) {
            Optional<PeersFileText> file = PeersFileText.parse(text).filter(PeersFileText::isNew);
            // A node whose etcd is already forming a cluster adopts that etcd's list.
            boolean adopts = program.machine.etcd != null;
            // A machine that was stopped while its cluster formed keeps its original list.
            boolean unseen = world.recovery.dataUnseen()
                    && world.aws.machines().stream().anyMatch(machine -> machine.data != null && machine.etcd == null);
            long now = world.time.now();
            if (formed || adopts || unseen || program.pausedSince(now - MAX_AGE) || file.isEmpty()) {
                return;
            }
            Set<PeerUrl> list = Set.copyOf(file.get().all());
            if (now - writtenAt < SAME_TIME && !list.equals(written) && world.calls.awsIsAccurate()) {
                throw violated(program + " wrote " + list + " while another wrote " + written);
            }
            written = list;
            writtenAt = now;
        }
    }

    /** etcd would accept every peers file at the moment it is written. */
    final class FilesAreAccepted extends Invariant {
        private long changedAt = VirtualTime.NEVER;

        @Override
        void committed(SimulatedEtcd leader, Entry entry) {
            Entry before = entry.before();
            if (before != null && !urls(before).equals(urls(entry))) {
                changedAt = world.time.now();
            }
        }

        /** Counts as a change, because a node that has just probed does not know of the stop. */
        @Override
        void stops(SimulatedInstance machine) {
            changedAt = world.time.now();
        }

        private static List<List<PeerUrl>> urls(Entry entry) {
            return entry.state().members().stream().map(Member::peerUrls).toList();
        }

        @Override
        void wrote(Program program, String text) {
            PeersFileText file = PeersFileText.parse(text)
                    .orElseThrow(() -> violated("etcd cannot read what " + program + " wrote: " + text));
            long since = world.time.now() - MAX_AGE;
            // A program that was paused during a round writes an outdated file, and corrects it in the next round.
            boolean late = changedAt >= since || world.disturbedSince(since) || program.pausedSince(since);
            if (!world.plan.dataSeen() || late || isAnsweredDifferently(file)) {
                return;
            }
            world.launcher
                    .judge(program.machine, file)
                    .refusal()
                    // Wrong addresses from AWS can hide members, but never excuse duplicate URLs.
                    .filter(why -> !world.calls.awsMixes || why.equals(Launcher.DUPLICATE))
                    .ifPresent(why -> {
                        throw violated("etcd refuses what " + program + " wrote: " + why + "\n" + text);
                    });
        }

        /** Whether one of the file's peers is not up to date, a stray, or of a replaced cluster: etcd may ask that one for the list. */
        private boolean isAnsweredDifferently(PeersFileText file) {
            Optional<Set<MemberId>> list = world.leader().map(FilesAreAccepted::ids);
            return world.etcd.processes().stream()
                    .filter(process ->
                            file.all().stream().anyMatch(url -> url.host().equals(process.address())))
                    .anyMatch(process -> world.strays.contains(process.disk.cluster)
                            || world.aws.isGivenUp(process.disk.cluster)
                            || list.filter(ids -> !ids.equals(ids(process))).isPresent());
        }

        private static Set<MemberId> ids(SimulatedEtcd process) {
            return process.disk.members().stream().map(Member::id).collect(Collectors.toSet());
        }
    }

    /** Data of a cluster that the operator gave up never starts again, if AWS is reachable. */
    final class ReplacedDataStaysDown extends Invariant {
        @Override
        void launches(SimulatedInstance machine) {
            DataDisk data = machine.data;
            boolean known = world.plan.examinesData()
                    // A detached instance has no group, and so no tag.
                    && machine.inGroup
                    // The program may be paused between reading the tag and starting etcd.
                    && !Objects.requireNonNull(machine.decider).pausedSince(world.time.now() - MAX_AGE)
                    && world.calls.awsFailing == 0
                    && world.calls.awsIsAccurate();
            // A node reads the tag shortly before it starts etcd.
            if (known
                    && data != null
                    && world.aws.wasTaggedFor(MAX_AGE, tag -> tag.replaced().contains(data.cluster.toString()))) {
                throw violated("etcd starts on " + machine + " with data of the replaced cluster " + data.cluster);
            }
        }
    }

    /** A restored cluster and one that it replaced never serve at the same time. */
    final class RestoredClusterServesAlone extends Invariant {
        private final Set<ClusterId> restored = new HashSet<>();

        @Override
        void restores(ClusterId cluster, boolean replace, long taggedAt) {
            restored.add(cluster);
        }

        @Override
        void elected(SimulatedEtcd leader) {
            if (restored.isEmpty() || !world.isOfGroup(leader)) {
                return;
            }
            ClusterId id = leader.disk.cluster;
            world.etcd.processes().stream()
                    .filter(other -> other.leads() && world.etcd.healthy(other) && world.isOfGroup(other))
                    .filter(other -> !other.disk.cluster.equals(id))
                    .filter(other -> restored.contains(id) || restored.contains(other.disk.cluster))
                    .findFirst()
                    .ifPresent(other -> {
                        throw violated("clusters " + id + " and " + other.disk.cluster + " serve at the same time");
                    });
        }
    }
}
