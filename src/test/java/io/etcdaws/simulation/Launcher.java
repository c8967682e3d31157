package io.etcdaws.simulation;

import io.etcdaws.membership.Address;
import io.etcdaws.membership.BootstrapIds;
import io.etcdaws.membership.Member;
import io.etcdaws.membership.MemberId;
import io.etcdaws.membership.PeerUrl;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Models how etcd starts from its data directory and the peers file. */
final class Launcher {
    static final String TOKEN = "etcd-cluster";
    static final String DUPLICATE = "--initial-cluster has duplicate URLs";

    private final EtcdModel etcd;
    private final UnaryOperator<Address> names;

    /**
     * Creates a launcher for the model.
     *
     * @param names resolves DNS names
     */
    Launcher(EtcdModel etcd, UnaryOperator<Address> names) {
        this.etcd = etcd;
        this.names = names;
    }

    /** Starts etcd on a machine that runs none. Returns the reason if etcd exits at once. */
    Optional<String> start(SimulatedInstance machine) {
        Optional<PeersFileText> file = Optional.ofNullable(machine.peersFile).flatMap(PeersFileText::parse);
        if (file.isEmpty()) {
            return Optional.of("the peers file cannot be read");
        }
        Judgement judged = judge(machine, file.get());
        judged.fresh().ifPresent(fresh -> {
            // The program noted this instance in the directory before etcd started.
            fresh.writtenOn = machine.id;
            machine.data = fresh;
        });
        if (judged.refusal().isEmpty()) {
            etcd.start(machine, machine.givenName.orElse(file.get().name()));
        }
        return judged.refusal();
    }

    /** etcd's response to a peers file: its initial data if it has none yet, or the reason why it would not start. */
    record Judgement(Optional<DataDisk> fresh, Optional<String> refusal) {
        static Judgement no(String why) {
            return new Judgement(Optional.empty(), Optional.of(why));
        }

        static Judgement with(DataDisk fresh) {
            return new Judgement(Optional.of(fresh), Optional.empty());
        }
    }

    /** Checks whether etcd would start with this file on the machine now. */
    Judgement judge(SimulatedInstance machine, PeersFileText file) {
        if (machine.data != null) {
            return new Judgement(Optional.empty(), Optional.empty());
        }
        if (Set.copyOf(file.all()).size() < file.all().size()) {
            return Judgement.no(DUPLICATE);
        }
        PeerUrl own = PeerUrl.of("http", machine.address, 2380);
        List<PeerUrl> ownUrls = file.urls().getOrDefault(file.name(), List.of());
        if (!ownUrls.equals(List.of(own))) {
            return Judgement.no("--initial-cluster has " + ownUrls + " for " + file.name() + ", not " + own);
        }
        return file.isNew() ? judgeNew(machine, file, own) : judgeExisting(machine, file, own);
    }

    private Judgement judgeNew(SimulatedInstance machine, PeersFileText file, PeerUrl own) {
        Entry root = etcd.root(initial(file));
        MemberId self = BootstrapIds.member(List.of(own), file.token());
        boolean bootstrapped = responder(machine, file)
                .filter(process -> process.disk.members().stream()
                        .anyMatch(member -> member.id().equals(self) && member.started()))
                .isPresent();
        return bootstrapped
                ? Judgement.no("member " + self + " has already been bootstrapped")
                : Judgement.with(new DataDisk(root.state().cluster(), self, List.of(), root));
    }

    static Entry.State initial(PeersFileText file) {
        return Entry.State.first(
                BootstrapIds.cluster(file.urls().values(), file.token()),
                file.urls().entrySet().stream().map(each -> {
                    MemberId id = BootstrapIds.member(each.getValue(), file.token());
                    return new Member(id, each.getKey(), each.getValue(), List.of(), false);
                }));
    }

    private Judgement judgeExisting(SimulatedInstance machine, PeersFileText file, PeerUrl own) {
        Optional<EtcdProcess> responder = responder(machine, file);
        if (responder.isEmpty()) {
            return Judgement.no("cannot fetch cluster info from peer urls");
        }
        List<Member> members = responder.get().disk.members();
        if (members.size() != file.urls().size()) {
            return Judgement.no("error validating peerURLs: member count is unequal");
        }
        Set<PeerUrl> listed =
                members.stream().flatMap(member -> member.peerUrls().stream()).collect(Collectors.toSet());
        if (!listed.equals(Set.copyOf(file.all()))) {
            return Judgement.no("error validating peerURLs: unmatched member");
        }
        MemberId self = members.stream()
                .filter(member -> member.peerUrls().contains(own))
                .findFirst()
                .orElseThrow()
                .id();
        return Judgement.with(new DataDisk(responder.get().disk.cluster, self, members, null));
    }

    /** The first of the peers whose peer port answers; it does as soon as its etcd runs. */
    private Optional<EtcdProcess> responder(SimulatedInstance machine, PeersFileText file) {
        return file.all().stream()
                .map(PeerUrl::host)
                .map(names)
                .filter(host -> !host.equals(machine.address))
                .sorted()
                .filter(host -> etcd.network.connected(machine.address, host))
                .flatMap(host -> etcd.at(host).stream())
                .filter(process -> !process.frozen)
                .findFirst();
    }

    /** What a peers file says, as etcd reads it. */
    record PeersFileText(boolean isNew, String name, Map<String, List<PeerUrl>> urls, String token) {
        List<PeerUrl> all() {
            return urls.values().stream().flatMap(List::stream).toList();
        }

        static Optional<PeersFileText> parse(String text) {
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
                urls.computeIfAbsent(entry.substring(0, equals), any -> new ArrayList<>())
                        .add(PeerUrl.parse(entry.substring(equals + 1)));
            }
            return Optional.of(new PeersFileText(
                    state.equals("new"), name, urls, lines.getOrDefault("ETCD_INITIAL_CLUSTER_TOKEN", TOKEN)));
        }
    }
}
