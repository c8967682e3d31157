package io.etcdaws.platform.aws;

import io.etcdaws.model.ObservationText;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.aws.AwsSettings.IpFamily;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.InstanceIpv6Address;
import software.amazon.awssdk.services.ec2.model.InstanceNetworkInterface;
import software.amazon.awssdk.services.ec2.model.InstancePrivateIpAddress;
import software.amazon.awssdk.services.ec2.model.Placement;

/** Reads EC2's description of an instance. */
record Ec2InstanceParser(software.amazon.awssdk.services.ec2.model.Instance described, IpFamily family) {
    /** As in "User initiated (2026-12-31 03:12:09 GMT)". */
    private static final Pattern TIME_OF_REASON = Pattern.compile("\\(([0-9-]{10}) ([0-9:]{8}) (?:GMT|UTC)\\)");

    InstanceId id() {
        return new InstanceId(described.instanceId());
    }

    /** Empty once it is terminated. */
    Optional<String> vpc() {
        return Optional.ofNullable(described.vpcId()).filter(vpc -> !vpc.isEmpty());
    }

    Instance toInstance() {
        Optional<HostAddress> address = switch (family) {
            case IPV4 -> ipv4();
            case IPV6 -> ipv6();
            case AUTO -> ipv4().or(this::ipv6);
        };
        Set<HostAddress> aliases = new HashSet<>();
        names().forEach(name -> parse(name).ifPresent(aliases::add));
        address.ifPresent(aliases::remove);
        Optional<String> zone = Optional.ofNullable(described.placement()).map(Placement::availabilityZone);
        return new Instance(
                id(),
                Optional.empty(),
                state(),
                address,
                aliases,
                zone.orElse(""),
                Optional.ofNullable(described.launchTime()),
                endedAt());
    }

    private Optional<Instant> endedAt() {
        Matcher time = TIME_OF_REASON.matcher(Objects.toString(described.stateTransitionReason(), ""));
        try {
            return (state().terminal() || state() == InstanceState.STOPPED) && time.find()
                    ? Optional.of(Instant.parse(time.group(1) + "T" + time.group(2) + "Z"))
                    : Optional.empty();
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    /** Unknown states count as running, which never leads to a removal. */
    private InstanceState state() {
        String name = described.state() == null ? null : described.state().nameAsString();
        return Stream.of(InstanceState.values())
                .filter(state -> state != InstanceState.NOT_FOUND)
                .filter(state -> ObservationText.name(state).equals(name))
                .findFirst()
                .orElse(InstanceState.RUNNING);
    }

    /** The primary private IPv4 address of the primary network interface. */
    private Optional<HostAddress> ipv4() {
        return parse(primaryInterface()
                .map(InstanceNetworkInterface::privateIpAddress)
                .orElse(described.privateIpAddress()));
    }

    /** The IPv6 address of the primary network interface that EC2 marks as primary, else the first one. */
    private Optional<HostAddress> ipv6() {
        return parse(primaryInterface().stream()
                .flatMap(nic -> nic.ipv6Addresses().stream())
                .min(Comparator.comparing(ipv6 -> !Boolean.TRUE.equals(ipv6.isPrimaryIpv6())))
                .map(InstanceIpv6Address::ipv6Address)
                .orElse(described.ipv6Address()));
    }

    private Optional<InstanceNetworkInterface> primaryInterface() {
        return described.networkInterfaces().stream()
                .filter(nic -> nic.attachment() != null
                        && Objects.equals(nic.attachment().deviceIndex(), 0)
                        && Objects.requireNonNullElse(nic.attachment().networkCardIndex(), 0) == 0)
                .findFirst();
    }

    /** Every address and DNS name of the instance. */
    private List<String> names() {
        List<String> names = new ArrayList<>();
        Collections.addAll(names, described.privateIpAddress(), described.privateDnsName(), described.ipv6Address());
        Collections.addAll(names, described.publicIpAddress(), described.publicDnsName());
        for (InstanceNetworkInterface nic : described.networkInterfaces()) {
            Collections.addAll(names, nic.privateIpAddress(), nic.privateDnsName());
            nic.ipv6Addresses().forEach(ipv6 -> names.add(ipv6.ipv6Address()));
            for (InstancePrivateIpAddress ipv4 : nic.privateIpAddresses()) {
                Collections.addAll(names, ipv4.privateIpAddress(), ipv4.privateDnsName());
                Optional.ofNullable(ipv4.association())
                        .ifPresent(it -> Collections.addAll(names, it.publicIp(), it.publicDnsName()));
            }
        }
        return names;
    }

    /** Empty for text that is not an address. */
    static Optional<HostAddress> parse(@Nullable String text) {
        try {
            return Optional.ofNullable(text).map(HostAddress::parse);
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
