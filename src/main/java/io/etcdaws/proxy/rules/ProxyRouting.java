package io.etcdaws.proxy.rules;

import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.HostAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Where a proxy sends its clients, and why not to the other members.
 *
 * @param address where clients connect
 * @param faults those of the proxy itself
 */
public record ProxyRouting(String address, List<Route> members, List<Problem> faults) {

    private static final String NOT_LISTED = "it is not in HAProxy's list yet";

    /** The name is unknown while AWS or the cluster does not answer. */
    public record Route(
            @Nullable String name,
            String address,
            int connections,
            boolean getsNewClients,
            @Nullable String reason) {}

    public static ProxyRouting unknown(String why) {
        return new ProxyRouting(
                HaproxyConfig.ADDRESS,
                List.of(),
                List.of(new Problem(
                        why, Fix.of("run this as root. If you do, restart the proxy", ExternalCommand.RESTART_PROXY))));
    }

    /** The members are empty if they are unknown. */
    public static ProxyRouting of(List<HaproxyServerSlot> slots, List<ProxyDestination> members) {
        List<HaproxyServerSlot> used =
                slots.stream().filter(it -> it.address().isPresent()).toList();
        List<ProxyDestination> unlisted = new ArrayList<>(members);
        List<Route> routes = new ArrayList<>();
        for (HaproxyServerSlot slot : used) {
            HostAddress address = slot.address().orElseThrow();
            Optional<ProxyDestination> member =
                    members.stream().filter(it -> it.address().equals(address)).findFirst();
            member.ifPresent(unlisted::remove);
            routes.add(new Route(
                    member.map(ProxyDestination::name).orElse(null),
                    address.host(),
                    slot.connections(),
                    getsNewClients(slot, used),
                    slot.failure()
                            .or(slot::doubt)
                            .or(() -> whyReserve(slot, member))
                            .orElse(null)));
        }
        unlisted.forEach(it -> routes.add(new Route(it.name(), it.address().host(), 0, false, NOT_LISTED)));
        List<Problem> faults = new ArrayList<>();
        if (used.stream().allMatch(it -> it.failure().isPresent())) {
            faults.add(new Problem(
                    "no member passes the proxy's check, so clients stay where they are",
                    Fix.of("if the cluster is healthy, check this machine's certificate and its network")));
        }
        if (!unlisted.isEmpty()) {
            faults.add(new Problem(
                    "HAProxy's list lacks a member",
                    Fix.of(
                            "if the next round does not add it, check that periodic mode runs",
                            ExternalCommand.STATE_OF_PERIODIC_MODE)));
        }
        return new ProxyRouting(HaproxyConfig.ADDRESS, List.copyOf(routes), List.copyOf(faults));
    }

    /** This follows {@link HaproxyConfig}: without another choice, the first member that passes gets all new clients. */
    private static boolean getsNewClients(HaproxyServerSlot slot, List<HaproxyServerSlot> used) {
        List<HaproxyServerSlot> usual =
                used.stream().filter(it -> !it.shunned() && it.weight() > 0).toList();
        return usual.isEmpty()
                ? used.stream().filter(it -> it.failure().isEmpty()).limit(1).anyMatch(slot::equals)
                : usual.contains(slot);
    }

    private static Optional<String> whyReserve(HaproxyServerSlot slot, Optional<ProxyDestination> member) {
        return slot.weight() > 0
                ? Optional.empty()
                : Optional.of(member.flatMap(ProxyDestination::reserve)
                        .orElse("in the last round, it was a learner or about to leave"));
    }
}
