package io.etcdaws.it;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Isolates nodes. All nodes use the loopback interface, and their outgoing connections come from 127.0.0.1. So the
 * rules match packets by the group id of the sending process, and replies by the mark on their connection. AWS, the
 * metadata service and this harness have group id 0 and stay reachable.
 */
public final class Firewall {
    /** The blocked direction. */
    public enum Cut {
        /** Nobody reaches the node; it reaches the others, and their answers reach it. */
        INBOUND,
        /** The node reaches nobody; the others reach it, and its answers reach them. */
        OUTBOUND,
        /** Blocks both directions. */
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
        Runtime.getRuntime().addShutdownHook(new Thread(Firewall::remove));
        for (String table : TABLES) {
            iptables(table, "-N " + CHAIN);
            iptables(table, "-I OUTPUT -j " + CHAIN);
        }
    }

    /** Removes the rules of this run, or of an earlier run that was killed. */
    private static void remove() {
        for (String table : TABLES) {
            for (String action : List.of("-D OUTPUT -j", "-F", "-X")) {
                Processes.shell("iptables -w -t " + table + " " + action + " " + CHAIN);
            }
        }
    }

    /** Marks the node's outgoing connections from now on. */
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

    /** Isolates a node, replacing any earlier isolation. */
    public static synchronized void cut(LabNode node, Cut cut) {
        heal(node);
        long id = groupId(node);
        assertTrue(MARKED.contains(id), () -> node.id() + " is not behind the firewall");
        String address = node.address();
        String network = address.replaceFirst("\\d+$", "0/24");
        String inbound = inbound(node);
        String outbound = "-d " + network + " -m iprange ! --dst-range " + address + " -m owner --gid-owner " + id;
        // Replies on connections that the node opened.
        String answers = "-s " + network + " -m iprange ! --src-range " + address + " -m connmark --mark " + id;
        List<String> rules = switch (cut) {
            case INBOUND -> List.of(inbound);
            case OUTBOUND -> List.of(outbound);
            case BOTH -> List.of(inbound, outbound, answers);
        };
        drop(node, rules);
    }

    /** Like {@link Cut#INBOUND}, but the other nodes still reach the client port. */
    public static synchronized void closePeerPort(LabNode node) {
        heal(node);
        drop(node, List.of(inbound(node) + " -p tcp --dport 2380"));
    }

    /** Like {@link Cut#INBOUND}, but the other nodes still reach the peer port. */
    public static synchronized void closeClientPort(LabNode node) {
        heal(node);
        drop(node, List.of(inbound(node) + " -p tcp --dport 2379"));
    }

    /** Matches the packets to the node, except from itself and from the harness. */
    private static String inbound(LabNode node) {
        return "-d " + node.address() + " -m owner ! --gid-owner " + groupId(node) + " -m owner ! --gid-owner 0";
    }

    private static void drop(LabNode node, List<String> rules) {
        CUTS.put(node, rules);
        rules.forEach(rule -> iptables("filter", "-A " + CHAIN + " " + rule + " -j DROP"));
    }

    public static synchronized void heal(LabNode node) {
        Optional.ofNullable(CUTS.remove(node))
                .ifPresent(rules -> rules.forEach(rule -> iptables("filter", "-D " + CHAIN + " " + rule + " -j DROP")));
    }

    private static void iptables(String table, String arguments) {
        Processes.run("iptables -w -t " + table + " " + arguments);
    }
}
