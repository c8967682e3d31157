package io.etcdaws.proxy.rules;

import io.etcdaws.model.etcd.HostAddress;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A change of one slot of a running HAProxy. It touches no connection of another slot.
 *
 * @param text for the log
 * @param commands one line for HAProxy's socket
 */
public record HaproxySlotChange(String text, String commands) {

    /** New members come first, so that clients always have somewhere to go. */
    public static List<HaproxySlotChange> toReach(List<ProxyDestination> wanted, List<HaproxyServerSlot> slots) {
        List<HaproxySlotChange> changes = new ArrayList<>();
        Iterator<HaproxyServerSlot> free =
                slots.stream().filter(it -> it.address().isEmpty()).iterator();
        List<HaproxyServerSlot> unwanted = new ArrayList<>(slots);
        for (ProxyDestination member : wanted) {
            Optional<HaproxyServerSlot> own = slots.stream()
                    .filter(it -> it.address().equals(Optional.of(member.address())))
                    .findFirst();
            own.ifPresent(unwanted::remove);
            own.filter(it -> it.weight() != member.weight()).ifPresent(it -> changes.add(assign(it, member)));
            if (own.isEmpty() && free.hasNext()) {
                changes.add(assign(free.next(), member));
            }
        }
        unwanted.forEach(slot -> slot.address().ifPresent(address -> changes.add(release(slot, address))));
        return List.copyOf(changes);
    }

    private static HaproxySlotChange assign(HaproxyServerSlot slot, ProxyDestination member) {
        return of(
                slot,
                member.name() + " at " + member.address()
                        + member.reserve()
                                .map(why -> " gets no new clients, because " + why)
                                .orElse(" gets clients"),
                forTheChecks("addr " + member.address()),
                forTheChecks("state ready"),
                "set server clients/SLOT addr " + member.address(),
                "set server clients/SLOT weight " + member.weight(),
                "set server clients/SLOT state ready");
    }

    private static HaproxySlotChange release(HaproxyServerSlot slot, HostAddress address) {
        return of(
                slot,
                address + " is no longer a member, so its connections are closed",
                forTheChecks("state maint"),
                "set server clients/SLOT state maint",
                "shutdown sessions server clients/SLOT");
    }

    private static String forTheChecks(String setting) {
        return Stream.concat(
                        Stream.of("relay"),
                        Stream.of(HaproxyHealthCheck.values()).map(HaproxyHealthCheck::backend))
                .map(backend -> "set server " + backend + "/SLOT " + setting)
                .collect(Collectors.joining("; "));
    }

    private static HaproxySlotChange of(HaproxyServerSlot slot, String text, String... commands) {
        return new HaproxySlotChange(
                text + " (" + slot.name() + " of HAProxy)",
                String.join("; ", commands).replace("SLOT", slot.name()));
    }
}
