package io.etcdaws.simulation.program;

import io.etcdaws.membership.rules.BootstrapIds;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.ClusterState;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.EtcdModel;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.unit.UnitFaults;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Models how etcd starts from its data directory and the peers file. */
public final class Launcher {
    public static final String TOKEN = "etcd-cluster";
    public static final String DUPLICATE = "--initial-cluster has duplicate URLs";

    private final EtcdModel etcd;
    private final UnaryOperator<HostAddress> dns;

    public Launcher(EtcdModel etcd, UnaryOperator<HostAddress> dns) {
        this.etcd = etcd;
        this.dns = dns;
    }

    /** Starts etcd on a machine that runs none. Returns the reason if etcd exits at once. */
    public Optional<String> start(SimulatedInstance machine) {
        Optional<PeersFileText> file = machine.configFile.or(
                () -> Optional.ofNullable(machine.peersFile).flatMap(PeersFileText::parse));
        if (file.isEmpty()) {
            return Optional.of("the peers file cannot be read");
        }
        if (machine.brokenSetup.isPresent()) {
            return machine.brokenSetup.map(Enum::name);
        }
        if (machine.hasData(data -> data.damaged)) {
            return Optional.of("panic: its database is damaged");
        }
        if (machine.data == null && machine.etcdVariables.containsKey(UnitFaults.PROXY)) {
            return Optional.of("cannot fetch cluster info from peer urls");
        }
        if (machine.data != null && machine.etcdVariables.containsKey(UnitFaults.FORCE)) {
            evictOthers(machine.data);
        }
        Judgement judged = judge(machine, file.get());
        judged.fresh().ifPresent(fresh -> {
            // The program noted this instance in the directory before etcd started.
            fresh.writtenOn = machine.id;
            machine.data = fresh;
            machine.directoryChanges++;
        });
        if (judged.refusal().isEmpty()) {
            etcd.start(machine, machine.givenName.orElse(file.get().name()));
        }
        return judged.refusal();
    }

    /** etcd drops the entries that it does not know to be committed, and commits the removal of all other members by itself. */
    private static void evictOthers(DataDisk disk) {
        for (Member other : disk.members()) {
            if (disk.committed != null && !other.id().equals(disk.self)) {
                disk.committed = disk.committed.then(
                        disk.term, state -> state.changed(new MembershipChange.Remove(other), _ -> other.id()));
                disk.last = disk.committed;
            }
        }
    }

    /** etcd's response to a peers file: its initial data if it has none yet, or the reason why it would not start. */
    public record Judgement(Optional<DataDisk> fresh, Optional<String> refusal) {
        static Judgement refused(String why) {
            return new Judgement(Optional.empty(), Optional.of(why));
        }

        static Judgement with(DataDisk fresh) {
            return new Judgement(Optional.of(fresh), Optional.empty());
        }
    }

    /** Checks whether etcd would start with this file on the machine now. */
    public Judgement judge(SimulatedInstance machine, PeersFileText file) {
        if (machine.data != null) {
            return new Judgement(Optional.empty(), Optional.empty());
        }
        if (Set.copyOf(file.all()).size() < file.all().size()) {
            return Judgement.refused(DUPLICATE);
        }
        PeerUrl own = machine.peerUrl();
        List<PeerUrl> ownUrls = file.urls().getOrDefault(file.name(), List.of());
        if (!ownUrls.equals(List.of(own))) {
            return Judgement.refused("--initial-cluster has " + ownUrls + " for " + file.name() + ", not " + own);
        }
        return file.isNew() ? judgeNew(machine, file, own) : judgeExisting(machine, file, own);
    }

    private Judgement judgeNew(SimulatedInstance machine, PeersFileText file, PeerUrl own) {
        Entry root = etcd.root(file.initial());
        MemberId self = BootstrapIds.member(List.of(own), file.token());
        boolean bootstrapped = responder(machine, file)
                .filter(process -> process.disk.members().stream()
                        .anyMatch(member -> member.id().equals(self) && member.started()))
                .isPresent();
        return bootstrapped
                ? Judgement.refused("member " + self + " has already been bootstrapped")
                : Judgement.with(new DataDisk(root.state().cluster(), self, List.of(), root));
    }

    private Judgement judgeExisting(SimulatedInstance machine, PeersFileText file, PeerUrl own) {
        Optional<SimulatedEtcd> responder = responder(machine, file);
        if (responder.isEmpty()) {
            return Judgement.refused("cannot fetch cluster info from peer urls");
        }
        List<Member> members = responder.get().disk.members();
        if (members.size() != file.urls().size()) {
            return Judgement.refused("error validating peerURLs: member count is unequal");
        }
        Map<PeerUrl, MemberId> listed = new HashMap<>();
        members.forEach(member -> member.peerUrls().forEach(url -> listed.putIfAbsent(url, member.id())));
        if (!listed.keySet().equals(Set.copyOf(file.all()))) {
            return Judgement.refused("error validating peerURLs: unmatched member");
        }
        MemberId self = Objects.requireNonNull(listed.get(own));
        return Judgement.with(new DataDisk(responder.get().disk.cluster, self, members, null));
    }

    /** The first of the peers whose peer port answers; it does as soon as its etcd runs. */
    private Optional<SimulatedEtcd> responder(SimulatedInstance machine, PeersFileText file) {
        return file.all().stream()
                .sorted(Comparator.comparing(PeerUrl::toString))
                .map(PeerUrl::host)
                .map(dns)
                .filter(host -> !host.equals(machine.address))
                .filter(host -> etcd.network.reachesPeerPort(machine.address, host))
                .flatMap(host -> etcd.at(host).stream())
                .filter(process -> !process.frozen)
                .findFirst();
    }

    /** What a peers file says, as etcd reads it. */
    public record PeersFileText(boolean isNew, String name, Map<String, List<PeerUrl>> urls, String token) {
        /** The state of the cluster that this file forms. */
        public ClusterState initial() {
            Stream.Builder<Member> members = Stream.builder();
            urls.forEach((member, own) ->
                    members.add(new Member(BootstrapIds.member(own, token), member, own, List.of(), false)));
            return ClusterState.of(BootstrapIds.cluster(urls.values(), token), members.build());
        }

        public List<PeerUrl> all() {
            return urls.values().stream().flatMap(List::stream).toList();
        }

        public static Optional<PeersFileText> parse(String text) {
            Map<String, String> lines = new LinkedHashMap<>();
            for (String line : text.stripTrailing().split("\n", -1)) {
                int equals = line.indexOf('=');
                if (equals < 0) {
                    return Optional.empty();
                }
                lines.put(line.substring(0, equals), line.substring(equals + 1).replace("\"", ""));
            }
            String state = lines.getOrDefault("ETCD_INITIAL_CLUSTER_STATE", "");
            String name = lines.getOrDefault("ETCD_NAME", "");
            String list = lines.getOrDefault("ETCD_INITIAL_CLUSTER", "");
            if (!(state.equals("new") || state.equals("existing")) || name.isEmpty() || list.isEmpty()) {
                return Optional.empty();
            }
            Map<String, List<PeerUrl>> urls = new TreeMap<>();
            for (String entry : list.split(",", -1)) {
                int equals = entry.indexOf('=');
                urls.computeIfAbsent(entry.substring(0, equals), _ -> new ArrayList<>())
                        .add(PeerUrl.parse(entry.substring(equals + 1)));
            }
            return Optional.of(new PeersFileText(
                    state.equals("new"), name, urls, lines.getOrDefault("ETCD_INITIAL_CLUSTER_TOKEN", TOKEN)));
        }
    }
}
