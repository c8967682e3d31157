package io.etcdaws.model.aws;

import io.etcdaws.model.aws.LifecycleState.Standing;
import io.etcdaws.model.etcd.HostAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * An EC2 instance.
 *
 * @param lifecycle its lifecycle state; empty if it is not in the group
 * @param address the address of its etcd, on the primary network interface; empty until it has one
 * @param aliases all its other addresses and DNS names
 * @param startedAt when it was launched, or last started after a stop
 * @param endedAt when its stop or termination began, if EC2 says so
 */
public record Instance(
        InstanceId id,
        Optional<LifecycleState> lifecycle,
        InstanceState state,
        Optional<HostAddress> address,
        Set<HostAddress> aliases,
        String zone,
        Optional<Instant> startedAt,
        Optional<Instant> endedAt) {
    public Instance {
        aliases = Set.copyOf(aliases);
    }

    public Instance(
            InstanceId id,
            Optional<LifecycleState> lifecycle,
            InstanceState state,
            Optional<HostAddress> address,
            Set<HostAddress> aliases,
            String zone) {
        this(id, lifecycle, state, address, aliases, zone, Optional.empty(), Optional.empty());
    }

    /** An instance that EC2 does not know. */
    public static Instance notFound(InstanceId id) {
        return new Instance(id, Optional.empty(), InstanceState.NOT_FOUND, Optional.empty(), Set.of(), "");
    }

    /** An instance for which EC2 has failed to answer. */
    public static Instance undescribed(InstanceId id) {
        return new Instance(id, Optional.empty(), InstanceState.UNDESCRIBED, Optional.empty(), Set.of(), "");
    }

    public boolean isUndescribed() {
        return state == InstanceState.UNDESCRIBED;
    }

    /** Whether the group expects it and it is not terminated. */
    public boolean expected() {
        return is(Standing.EXPECTED) && !state.terminal();
    }

    /** Whether it counts toward the desired capacity. An instance on standby is expected, but does not count. */
    public boolean fillsCapacity() {
        return lifecycle.filter(LifecycleState::fillsCapacity).isPresent() && !state.terminal();
    }

    public boolean isOnStandby() {
        return lifecycle.filter(LifecycleState::isStandby).isPresent();
    }

    /** Whether the group is removing it and it still exists. */
    public boolean isLeaving() {
        return is(Standing.LEAVING) && !state.terminal();
    }

    public boolean is(Standing standing) {
        return lifecycle.isPresent() && lifecycle.get().standing() == standing;
    }

    public boolean isAt(HostAddress host) {
        return address.filter(host::equals).isPresent() || aliases.contains(host);
    }

    /**
     * Its IPv6 addresses if its {@link #address} is IPv4, and the reverse. Without public IPv4 addresses, at which etcd cannot listen.
     *
     * @param usual stands for its address if it has none
     */
    public List<HostAddress> addressesOfOtherFamily(HostAddress usual) {
        return aliases.stream()
                .filter(alias -> alias.isInOtherFamilyThan(address.orElse(usual)))
                .filter(alias -> alias.isIpv6() || alias.isPrivateIpv4())
                .sorted()
                .toList();
    }
}
