package io.etcdaws.platform.aws;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.aws.AwsSettings.IpFamily;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.ec2.model.InstanceIpv6Address;
import software.amazon.awssdk.services.ec2.model.InstanceNetworkInterface;
import software.amazon.awssdk.services.ec2.model.InstancePrivateIpAddress;

class Ec2InstanceParserTest {
    private final Instance.Builder instance = Instance.builder().instanceId("i-00000001");

    @ParameterizedTest
    @CsvSource({
        "terminated, User initiated (2026-12-31 03:12:09 GMT), 2026-12-31T03:12:09Z",
        "shutting-down, Service initiated (2026-12-31 03:12:09 GMT), 2026-12-31T03:12:09Z",
        "stopped, User initiated (2026-12-31 03:12:09 GMT), 2026-12-31T03:12:09Z",
        "running, User initiated (2026-12-31 03:12:09 GMT),",
        "terminated, User initiated (2026-13-31 03:12:09 GMT),",
        "terminated, User initiated,",
        "terminated,,"
    })
    void readsTheTimeOfAStopOrTerminationFromItsReason(
            String state, @Nullable String reason, @Nullable Instant expected) {
        Instance described = instance.state(it -> it.name(state))
                .stateTransitionReason(reason)
                .build();

        assertEquals(
                Optional.ofNullable(expected),
                new Ec2InstanceParser(described, IpFamily.AUTO).toInstance().endedAt());
    }

    @Test
    void readsTheTimeOfTheLastStart() {
        Instance described = instance.launchTime(Instant.EPOCH).build();

        assertEquals(
                Optional.of(Instant.EPOCH),
                new Ec2InstanceParser(described, IpFamily.AUTO).toInstance().startedAt());
    }

    private static InstanceNetworkInterface nic(
            int index, List<InstancePrivateIpAddress> ipv4, InstanceIpv6Address... ipv6) {
        return InstanceNetworkInterface.builder()
                .attachment(it -> it.deviceIndex(index))
                .privateIpAddress(ipv4.isEmpty() ? null : ipv4.getFirst().privateIpAddress())
                .privateIpAddresses(ipv4)
                .ipv6Addresses(ipv6)
                .build();
    }

    private static InstancePrivateIpAddress ipv4(String address) {
        return InstancePrivateIpAddress.builder().privateIpAddress(address).build();
    }

    private static InstanceIpv6Address ipv6(String address, boolean primary) {
        return InstanceIpv6Address.builder()
                .ipv6Address(address)
                .isPrimaryIpv6(primary)
                .build();
    }

    static Set<HostAddress> addresses(String... texts) {
        return Stream.of(texts).map(HostAddress::parse).collect(Collectors.toSet());
    }

    private io.etcdaws.model.aws.Instance read(IpFamily family) {
        return new Ec2InstanceParser(instance.build(), family).toInstance();
    }

    private void assertAddress(String expected, IpFamily family) {
        assertEquals(Optional.of(HostAddress.parse(expected)), read(family).address());
    }

    @Test
    void usesTheAddressOfThePrimaryInterface() {
        instance.privateIpAddress("10.0.0.1").privateDnsName("one.internal").publicDnsName("");
        instance.networkInterfaces(
                nic(1, List.of(ipv4("10.0.1.1"), ipv4("10.0.1.2")), ipv6("2001:db8::2", false)),
                nic(0, List.of(ipv4("10.0.0.1"), ipv4("10.0.0.9")), ipv6("2001:db8::1", false)));
        assertAddress("10.0.0.1", IpFamily.AUTO);
        assertEquals(
                addresses("10.0.0.9", "10.0.1.1", "10.0.1.2", "2001:db8::1", "2001:db8::2", "one.internal"),
                read(IpFamily.AUTO).aliases());
    }

    @Test
    void isKnownByItsPublicNamesToo() {
        var address = ipv4("10.0.0.1").toBuilder()
                .association(it -> it.publicIp("54.1.2.3").publicDnsName("one.com"));
        instance.networkInterfaces(nic(0, List.of(address.build())));
        assertEquals(addresses("54.1.2.3", "one.com"), read(IpFamily.AUTO).aliases());
    }

    @Test
    void takesIpv6IfItHasNoIpv4() {
        instance.networkInterfaces(nic(0, List.of(), ipv6("2001:db8::1", false), ipv6("2001:db8::2", true)));
        assertAddress("2001:db8::2", IpFamily.AUTO);
        assertEquals(Optional.empty(), read(IpFamily.IPV4).address());
    }

    @Test
    void takesTheFirstIpv6AddressIfNoneIsPrimary() {
        instance.networkInterfaces(
                nic(0, List.of(ipv4("10.0.0.1")), ipv6("2001:db8::5", false), ipv6("2001:db8::2", false)));
        assertAddress("2001:db8::5", IpFamily.IPV6);
        assertAddress("10.0.0.1", IpFamily.AUTO);
    }

    @Test
    void hasNoAddressOnceItIsTerminated() {
        instance.state(it -> it.name("terminated")).privateDnsName("");
        assertEquals(Optional.empty(), read(IpFamily.AUTO).address());
        assertEquals(Set.of(), read(IpFamily.AUTO).aliases());
        assertEquals(Optional.empty(), new Ec2InstanceParser(instance.build(), IpFamily.AUTO).vpc());
    }

    @ParameterizedTest
    @CsvSource({
        "pending, PENDING",
        "running, RUNNING",
        "stopping, STOPPING",
        "stopped, STOPPED",
        "shutting-down, SHUTTING_DOWN",
        "terminated, TERMINATED",
        "hibernating, RUNNING",
        "not-found, RUNNING"
    })
    void knowsTheStatesOfEc2AndTreatsOthersAsRunning(String name, InstanceState state) {
        instance.state(it -> it.name(name));
        assertEquals(state, read(IpFamily.AUTO).state());
    }
}
