package io.etcdaws.it;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Cuts nodes off. All nodes are on the loopback interface, and what they dial comes from 127.0.0.1, so packets are known by
 * the group id of the process that sends them, and those that answer a dialled connection by the mark that its first packet
 * has put on it. AWS, the metadata and this harness have group id 0 and stay reachable.
 */
final class Firewall {
    /** What does not get through. */
    enum Cut {
        /** Nobody reaches the node; it reaches the others, and their answers reach it. */
        INBOUND,
        /** The node reaches nobody; the others reach it, and its answers reach them. */
        OUTBOUND,
        /** Nothing in either direction. */
        BOTH
    }

    /** Test processes run side by side: each has chains of its own. */
    private static final String CHAIN = "etcd-aws-" + Tools.network().replace(".", "-");

    private static final List<String> TABLES = List.of("filter", "mangle");
    private static final Map<LabNode, List<String>> CUTS = new LinkedHashMap<>();
    private static final Set<Long> MARKED = new HashSet<>();

    private Firewall() {}

    /** The group id of a node's processes: its address as a number, without the 127. */
    static long groupId(LabNode node) {
        String[] parts = node.address().split("\\.", -1);
        return Long.parseLong(parts[1]) << 16 | Long.parseLong(parts[2]) << 8 | Long.parseLong(parts[3]);
    }

    private static void prepare() {
        remove();
        for (String table : TABLES) {
            iptables(table, "-N " + CHAIN);
            iptables(table, "-I OUTPUT -j " + CHAIN);
        }
    }

    /** Removes what this run, or an earlier one that was killed, has made. */
    static void remove() {
        for (String table : TABLES) {
            tryIptables(table, "-D OUTPUT -j " + CHAIN);
            tryIptables(table, "-F " + CHAIN);
            tryIptables(table, "-X " + CHAIN);
        }
    }

    /** Marks the connections that the node dials from now on. */
    static synchronized void mark(LabNode node) {
        if (MARKED.isEmpty()) {
            prepare();
        }
        long id = groupId(node);
        if (MARKED.add(id)) {
            String dialled = " -m owner --gid-owner " + id + " -m conntrack --ctdir ORIGINAL";
            iptables("mangle", "-A " + CHAIN + dialled + " -j CONNMARK --set-mark " + id);
        }
    }

    /** Cuts a node off, in place of how it was cut off before. */
    static synchronized void cut(LabNode node, Cut cut) {
        heal(node);
        long id = groupId(node);
        String address = node.address();
        String network = address.replaceFirst("\\d+$", "0/24");
        // What is sent to the node, but by itself and by the harness.
        String inbound = "-d " + address + " -m owner ! --gid-owner " + id + " -m owner ! --gid-owner 0";
        String outbound = "-d " + network + " -m iprange ! --dst-range " + address + " -m owner --gid-owner " + id;
        // What the others answer in connections that the node has dialled.
        String answers = "-s " + network + " -m iprange ! --src-range " + address + " -m connmark --mark " + id;
        List<String> rules = switch (cut) {
            case INBOUND -> List.of(inbound);
            case OUTBOUND -> List.of(outbound);
            case BOTH -> List.of(inbound, outbound, answers);
        };
        CUTS.put(node, rules);
        rules.forEach(rule -> iptables("filter", "-A " + CHAIN + " " + rule + " -j DROP"));
    }

    static synchronized void heal(LabNode node) {
        Optional.ofNullable(CUTS.remove(node))
                .ifPresent(rules -> rules.forEach(rule -> iptables("filter", "-D " + CHAIN + " " + rule + " -j DROP")));
    }

    private static void iptables(String table, String arguments) {
        tryIptables(table, arguments).ifPresent(said -> {
            throw new AssertionError(said);
        });
    }

    private static Optional<String> tryIptables(String table, String arguments) {
        return Processes.tell("iptables -w -t " + table + " " + arguments);
    }
}
