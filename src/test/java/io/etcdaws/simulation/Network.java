package io.etcdaws.simulation;

import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.simulation.time.VirtualTime;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Models connectivity between machines. A machine always reaches itself. */
public final class Network {
    private record Link(HostAddress from, HostAddress to) {}

    private final VirtualTime time;
    private final Set<Link> cut = new HashSet<>();
    private final Set<Link> swallowing = new HashSet<>();
    private final Set<HostAddress> closedPeerPorts = new HashSet<>();
    private final Set<HostAddress> closedClientPorts = new HashSet<>();
    private final Map<Link, Long> changedAt = new HashMap<>();

    public Network(VirtualTime time) {
        this.time = time;
    }

    /** Drops all packets in one direction from now on. */
    void cut(HostAddress from, HostAddress to) {
        if (cut.add(new Link(from, to))) {
            changedAt.put(new Link(from, to), time.now());
        }
    }

    /** Lets a cut accept connections, as a proxy on the way does. The machine behind it then seems to hang. */
    void acceptConnections(HostAddress from, HostAddress to) {
        swallowing.add(new Link(from, to));
    }

    public boolean acceptsConnections(HostAddress from, HostAddress to) {
        return swallowing.contains(new Link(from, to));
    }

    /** Drops the connections that other machines open to etcd's peer port, and optionally to its client port. Those of the machine still work. */
    void closePorts(HostAddress machine, boolean alsoClientPort) {
        closedPeerPorts.add(machine);
        if (alsoClientPort) {
            closedClientPorts.add(machine);
        }
    }

    void openPorts(HostAddress machine) {
        closedPeerPorts.remove(machine);
        closedClientPorts.remove(machine);
    }

    public boolean hasClosedPeerPort(HostAddress machine) {
        return closedPeerPorts.contains(machine);
    }

    public boolean reachesPeerPort(HostAddress from, HostAddress to) {
        return connected(from, to) && (from.equals(to) || !closedPeerPorts.contains(to));
    }

    public boolean reachesClientPort(HostAddress from, HostAddress to) {
        return connected(from, to) && (from.equals(to) || !closedClientPorts.contains(to));
    }

    /** Ends all cuts. */
    void heal() {
        cut.forEach(link -> changedAt.put(link, time.now()));
        cut.clear();
        swallowing.clear();
    }

    /** Whether packets pass in both directions. */
    public boolean connected(HostAddress one, HostAddress other) {
        return one.equals(other)
                || cut.isEmpty()
                || !(cut.contains(new Link(one, other)) || cut.contains(new Link(other, one)));
    }

    /** When the connection last changed, in milliseconds since the beginning. */
    public long since(HostAddress one, HostAddress other) {
        return Math.max(
                changedAt.getOrDefault(new Link(one, other), 0L), changedAt.getOrDefault(new Link(other, one), 0L));
    }
}
