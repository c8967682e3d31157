package io.etcdaws.platform.aws;

import static io.etcdaws.ScriptedServer.xml;
import static io.etcdaws.platform.aws.Ec2InstanceParserTest.addresses;
import static io.etcdaws.platform.aws.TestSettings.NODE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.ScriptedServer.Answer;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.GroupRecord;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException.Kind;
import io.etcdaws.platform.aws.GroupSource.Instances;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.startup.wiring.CommandLines;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Instance n has the id i-0000000n and the address 10.0.0.n. This node is the first; by default, its group also has the second. */
@Tag("thorough")
class AwsGroupSourceTest extends AwsApiFixture {
    private static final String SELF = "DescribeAutoScalingInstances";
    private static final String GROUPS = "DescribeAutoScalingGroups";
    private static final String EC2 = "DescribeInstances";
    private static final String TYPES = "DescribeInstanceTypes";
    private static final String PEERS = tag("role", "peers");
    private static final String TAG = tag("etcd-aws:cluster-id", "cafe");

    @BeforeEach
    void answerWithTwoInstances() {
        selfIsIn("etcd", "InService");
        groupsAre(group("etcd", 2, PEERS, inService(1, 2)));
        instancesAre(running(1), running(2));
    }

    @Test
    void findsItsOwnGroupAlsoWithAnInstanceThatEc2DoesNotKnow() {
        groupsAre(group("etcd", 3, PEERS + TAG, listed(3, "Pending"), inService(1), listed(2, "Terminating:Wait")));
        List<Instance> all = List.of(found(1, "InService"), found(2, "Terminating:Wait"), notFound(3, "Pending", "c"));
        GroupRecord record = GroupRecord.in(Map.of("etcd-aws:cluster-id", "cafe", "any", "other"));
        assertEquals(new ScalingGroup("etcd", 3, all, record, Map.of(), Set.of(), false), get(scan()));
    }

    @ParameterizedTest
    @CsvSource({"units, 6, 2", "vcpu, 12, 4", "memory-mib, 24576, 8192", "vcpu, 12, ''", "memory-mib, 24576, ''"})
    void countsTheDesiredCapacityInInstances(String unit, int desired, String weight) {
        String size = element("vCpuInfo/defaultVCpus", "4") + element("memoryInfo/sizeInMiB", "8192");
        String types = element("instanceTypeSet/item", element("instanceType", "c5.xlarge"), size);
        answer(TYPES, xml(200, element(TYPES + "Response", element("requestId", "r-1"), types)));
        groupsAre(weighted(unit, desired, weight));
        AwsGroupSource source = source();

        ScalingGroup group = get(source.scan(NODE));

        assertEquals(List.of(desired, 3), List.of(group.desiredCapacity(), group.desiredInstances()));
        assertEquals(Optional.of(group), get(source.rescan(NODE, group)));
        assertEquals(weight.isEmpty() ? 1 : 0, calls(TYPES).size());
    }

    @Test
    void readsTheGroupAlsoIfItMayNotAskForInstanceTypes() {
        answer(TYPES, xml(403, element("Response/Errors/Error/Code", "UnauthorizedOperation")));
        groupsAre(weighted("vcpu", 12, ""));
        assertEquals(12, get(scan()).desiredInstances());
    }

    private static String weighted(String unit, int desired, String weight) {
        String details =
                element("InstanceType", "c5.xlarge") + (weight.isEmpty() ? "" : element("WeightedCapacity", weight));
        String instances = element("member", placement(1, "InService"), details)
                + element("member", placement(2, "InService"), details);
        return group("etcd", desired, "", instances).replace("<Tags>", element("DesiredCapacityType", unit) + "<Tags>");
    }

    @Test
    void valuesThatItDoesNotNeedChangeNothing() {
        ScalingGroup usual = get(scan());
        String unknown = element("NewThing/member/Depth", "+Inf");
        String ofGroup = unknown + element("SuspendedProcesses/member/ProcessName", "NewProcess");
        String tags = PEERS + tag("empty", "") + element("member/Key", "without-value") + tag("owner", "{[&lt;,=");
        String listed = element("member", placement(2, "InService"), unknown, element("WeightedCapacity", "NaN"));
        groupsAre(group("etcd", 2, tags, inService(1), listed).replace("<Tags>", ofGroup + "<Tags>"));
        String ofInstance = unknown
                + element("privateIpAddress", "10.0.0.2")
                + element("instanceType", "z99.new")
                + element("architecture", "new")
                + element("dnsName", "no name")
                + element("reason", "User initiated (2026-13-45 03:12:09 GMT)")
                + element("networkInterfaceSet/item/status", "new");
        instancesAre(running(1), instance(2, "running", ofInstance));

        assertEquals(
                usual,
                Defaults.of(get(scan()))
                        .with("record.room", usual.record().room())
                        .build());
    }

    @Test
    void asksOnlyForWhatItNeedsAndSignsIt() {
        get(scan());
        assertEquals("i-00000001", calls(SELF).getFirst().get("InstanceIds.member.1"));
        assertEquals("etcd", calls(GROUPS).get(0).get("AutoScalingGroupNames.member.1"));
        assertEquals(Set.of("instance-id=i-00000001", "instance-id=i-00000002"), ec2Filters());
        assertEquals(3, server.requests().size());
        for (ScriptedServer.Request request : server.requests()) {
            assertEquals(Optional.of(server.url().getAuthority()), request.header("Host"));
            assertTrue(request.header("Authorization").orElseThrow().contains("/eu-central-1/"));
            assertTrue(request.header("User-Agent").orElseThrow().startsWith("aws-sdk-java/2"));
        }
    }

    @Test
    void readsEveryPageAndNotifiesTheListenerOfEach() {
        answer(GROUPS, groups(group("other", 1, ""), "1"), groups(group("etcd", 2, PEERS, inService(1, 2)), ""));
        answer(EC2, instances(running(1), "1"), instances(running(2), ""));
        List<Instance> both = List.of(found(1, "InService"), found(2, "InService"));
        assertEquals(both, get(scan()).instances());
        String groups = "autoscaling:" + GROUPS + " ok";
        String ec2 = "ec2:" + EC2 + " ok";
        assertEquals(List.of("autoscaling:" + SELF + " ok", groups, groups, ec2, ec2), outcomes);
        proxyByTag("peers");
        assertEquals(both, get(scan()).instances());
    }

    @Test
    void asksForALargeGroupInBatchesThatEc2Accepts() {
        groupsAre(group("etcd", 450, "", inService(IntStream.rangeClosed(1, 450).toArray())));
        answer(
                EC2,
                query -> instances(
                        running(Integer.parseInt(
                                query.getOrElse("Filter.1.Value.1", "").substring(2), 16)),
                        ""));
        Stream<Instance> described =
                get(scan()).instances().stream().filter(it -> it.address().isPresent());
        assertEquals(
                List.of(id(1), id(201), id(401)), described.map(Instance::id).toList(), "one of each batch");
        assertEquals(450, ec2Filters().size());
        assertEquals(3, calls(EC2).size());
        calls(EC2).forEach(call -> assertFalse(call.containsKey("Filter.1.Value.201")));
    }

    @Test
    void findsAnEmptyGroupForAProxyWithOneCall() {
        settings.set("group.proxyGroup", Optional.of("other"));
        groupsAre(group("etcd", 2, ""), group("other", 3, ""));
        assertEquals(new ScalingGroup("other", 3, List.of(), Optional.empty()), get(scan()));
        assertEquals("other", calls(GROUPS).get(0).get("AutoScalingGroupNames.member.1"));
        assertEquals(1, server.requests().size());
    }

    @Test
    void saysThatThisInstanceIsInNoGroup() {
        answer(SELF, autoScalingResult(SELF, ""));
        assertFalse(assertFails(scan(), Kind.NOT_IN_GROUP, "i-00000001", "eu-central-1", "PROXY_ASG")
                .retryable());
    }

    @Test
    void takesTheConfiguredGroupOnlyIfItExistsAndHoldsThisInstance() {
        settings.set("group.name", Optional.of("etcd"));
        assertEquals("etcd", get(scan()).name());
        selfIsIn("other", "InService");
        assertFails(scan(), Kind.NOT_IN_GROUP, "'etcd' but in 'other'");
        groupsAre();
        assertFails(scan(), Kind.NOT_FOUND, "'etcd'", "autoscaling:" + GROUPS, "eu-central-1");
    }

    @Test
    void showsThisInstanceInTheWarmPoolAndDoesNotReuseThatScan() {
        selfIsIn("etcd", "Warmed:Pending");
        groupsAre(group("etcd", 1, "", inService(2)));
        ScalingGroup group = get(scan());
        assertEquals(Optional.of(found(1, "Warmed:Pending")), group.find(id(1)));
        assertFalse(group.find(id(1)).orElseThrow().expected());
        assertEquals(Optional.empty(), rescan(group));
    }

    @Test
    void findsTheGroupByTagForAProxyIfExactlyOneHasIt() {
        proxyByTag("peers");
        ScalingGroup known = get(scan());
        assertEquals("etcd", known.name());
        assertEquals(Optional.of(known), rescan(known));
        for (Map<String, String> call : calls(GROUPS)) {
            assertEquals("tag-value", call.get("Filters.member.1.Name"));
            assertEquals("peers", call.get("Filters.member.1.Values.member.1"));
        }
        groupsAre(group("etcd", 2, PEERS, inService(1, 2)), group("etcd-old", 3, tag("Name", "peers")));
        assertFails(scan(), Kind.AMBIGUOUS, "etcd, etcd-old");
        assertEquals(Optional.empty(), rescan(known));
        proxyByTag("nobody");
        assertFails(scan(), Kind.NOT_FOUND, "'nobody'");
    }

    @Test
    void looksInstancesUpByIdAndAddress() {
        String nic = element(
                "networkInterfaceSet/item",
                element("privateIpAddressesSet/item/privateIpAddress", "10.0.0.33"),
                element("ipv6AddressesSet/item/ipv6Address", "2001:db8::3"));
        instancesAre(running(1), running(2), instance(3, "stopped", nic));
        Instances found = lookUp(Set.of(id(2), id(9)), "10.0.0.33", "2001:db8:0:0::3", "host-3", "10.9.9.9");
        assertEquals(Map.of(id(2), found(2, ""), id(9), notFound(9, "", "")), found.byId());
        assertEquals(
                addresses("10.0.0.33", "2001:db8::3", "host-3"),
                found.byAddress().keySet());
        found.byAddress().values().forEach(instance -> assertEquals(id(3), instance.id()));
        assertEquals(
                Set.of(
                        "instance-id=i-00000001",
                        "instance-id=i-00000002",
                        "instance-id=i-00000009",
                        "network-interface.addresses.private-ip-address=10.0.0.33",
                        "network-interface.addresses.private-ip-address=10.9.9.9",
                        "network-interface.ipv6-addresses.ipv6-address=2001:db8::3",
                        "private-dns-name=host-3"),
                ec2Filters());
    }

    @ParameterizedTest
    @CsvSource({"2001:db8::1", "2001:0:0:1::1", "2001:db8::1:0:0:1", "::1", "1::", "::"})
    @CsvSource({"2600:1f18:22ba:8c00:ba86:a05e:a5ba:15a6", "2001:db8:0:1:1:1:1:1", "10:0:1:1:1:1:1:1"})
    void spellsIpv6AsAwsDoes(String text) {
        assertEquals(text, InstanceSearch.spell(HostAddress.parse(text)));
    }

    @Test
    void whileAZoneIsDisruptedOnlyItsInstancesAndAddressesStayWithoutAnAnswer() {
        groupsAre(group("etcd", 3, "", inService(1, 2, 3)));
        answer(EC2, query -> switch (query.getOrElse("InstanceId.1", "")) {
            case "i-00000001" -> instances(running(1), "");
            case "i-00000003" -> xml(400, element("Response/Errors/Error/Code", "InvalidInstanceID.NotFound"));
            default -> xml(503, element("Response/Errors/Error/Code", "Unavailable"));
        });

        assertEquals(
                List.of(InstanceState.RUNNING, InstanceState.UNDESCRIBED, InstanceState.NOT_FOUND),
                get(scan()).instances().stream().map(Instance::state).toList());
        assertEquals(
                new Instances(Map.of(id(2), Instance.undescribed(id(2))), Map.of(), addresses("10.0.0.9")),
                lookUp(Set.of(id(2)), "10.0.0.9"));
    }

    @ParameterizedTest
    @CsvSource({"Unavailable, OTHER, 2", "RequestLimitExceeded, THROTTLED, 1"})
    void doesNotAskForEachInstanceIfEc2FailsAsAWhole(String code, Kind kind, int calls) {
        answer(EC2, xml(503, element("Response/Errors/Error/Code", code)));

        assertTrue(assertFails(scan(), kind, code).retryable());
        assertEquals(calls, calls(EC2).size());
    }

    @Test
    void endpointsListsTheInstancesInServiceFromOutsideTheGroup() {
        CommandLines commandLines = new CommandLines();
        commandLines.environment.put("AWS_REGION", "eu-central-1");
        groupsAre(group("etcd", 3, "", inService(2, 1), listed(3, "Terminating:Wait")));
        instancesAre(running(1), running(2), running(3));
        assertEquals(ExitCode.DONE, commandLines.run("endpoints --group etcd --scheme https"));
        assertEquals("https://10.0.0.1:2379\nhttps://10.0.0.2:2379\n", commandLines.results());

        answer(EC2, query -> switch (query.getOrElse("InstanceId.1", "")) {
            case "i-00000000" -> xml(400, element("Response/Errors/Error/Code", "InvalidInstanceID.NotFound"));
            case "i-00000001" -> instances(running(1), "");
            default -> xml(503, element("Response/Errors/Error/Code", "Unavailable"));
        });
        assertEquals(ExitCode.DONE, commandLines.run("endpoints --group etcd"));
        assertEquals("http://10.0.0.1:2379\n", commandLines.results());
        assertTrue(commandLines.errors().contains("skipping i-00000002"), commandLines.errors());

        groupsAre(group("etcd", 0, ""));
        assertEquals(ExitCode.FAILED, commandLines.run("endpoints --group etcd --output json"));
        assertTrue(commandLines.results().contains("group etcd has no instance in service"), commandLines.results());
        answer(GROUPS, autoScalingError(403, "AccessDenied", "not allowed"));
        assertEquals(ExitCode.FAILED, commandLines.run("endpoints --group etcd --output json"));
        assertTrue(commandLines.results().contains("cannot read the group etcd"), commandLines.results());
    }

    @Test
    void ignoresInstancesOfAnotherVpc() {
        instancesAre(running(1), running(3).replace("vpc-1", "vpc-2"));
        assertEquals(Map.of(), lookUp(Set.of(), "10.0.0.3").byAddress());
    }

    @Test
    void looksNothingUpWhenNothingIsAskedFor() {
        assertEquals(new Instances(Map.of(), Map.of()), lookUp(Set.of()));
        assertEquals(List.of(), server.requests());
    }

    @Test
    void rescansWithOneCall() {
        ScalingGroup known = get(scan());
        groupsAre(group("etcd", 3, TAG, inService(1), listed(2, "Terminating:Wait")));
        List<Instance> all = List.of(found(1, "InService"), found(2, "Terminating:Wait"));
        assertEquals(
                Optional.of(new ScalingGroup("etcd", 3, all, Optional.of(ClusterTag.parse("cafe")))), rescan(known));
        assertEquals(3 + 1, server.requests().size());
        assertEquals("etcd", calls(GROUPS).get(1).get("AutoScalingGroupNames.member.1"));
    }

    @Test
    void stopsARescanIfTheInstancesChangedOrTheGroupIsGone() {
        ScalingGroup known = get(scan());
        for (String instances : List.of(inService(1), inService(1, 3), inService(1, 2, 3), inService(2), "")) {
            groupsAre(group("etcd", 2, "", instances));
            assertEquals(Optional.empty(), rescan(known), instances);
        }
        groupsAre();
        assertEquals(Optional.empty(), rescan(known));
    }

    @ParameterizedTest
    @CsvSource({"pending, true", "stopping, true", "stopped, true", "shutting-down, true", "terminated, true"})
    @CsvSource({"running, false"})
    void doesNotReuseWhatEc2SaidOfAnInstanceThatDidNotRunOrHadNoAddress(String state, boolean hasAddress) {
        instancesAre(running(1), instance(2, state, hasAddress ? element("privateIpAddress", "10.0.0.2") : ""));
        assertEquals(Optional.empty(), rescan(get(scan())));
    }

    @Test
    void rescansForAProxyThatIsInNoGroup() {
        settings.set("group.proxyGroup", Optional.of("etcd"));
        groupsAre(group("etcd", 1, "", inService(2)));
        ScalingGroup known = get(scan());
        assertEquals(Optional.of(known), rescan(known));
        assertEquals(3, server.requests().size());
    }

    @Test
    void reportsAFailedRescan() {
        ScalingGroup known = get(scan());
        answer(GROUPS, autoScalingError(400, "Throttling", "Rate exceeded"));
        assertFails(source().rescan(NODE, known), Kind.THROTTLED);
    }

    @ParameterizedTest
    @CsvSource({
        "400, Throttling, THROTTLED, throttled, true",
        "503, RequestLimitExceeded, THROTTLED, throttled, true",
        "400, RequestLimitExceeded, THROTTLED, throttled, true",
        "403, AccessDenied, DENIED, denied, false",
        "403, UnauthorizedOperation, DENIED, denied, false",
        "401, OptInRequired, DENIED, denied, false",
        "403, ExpiredToken, NO_CREDENTIALS, no-credentials, true",
        "403, InvalidClientTokenId, NO_CREDENTIALS, no-credentials, true",
        "401, AuthFailure, NO_CREDENTIALS, no-credentials, true",
        "403, RequestTimeTooSkewed, OTHER, failed, true",
        "500, InternalFailure, OTHER, failed, true",
        "503, ServiceUnavailable, OTHER, failed, true",
        "400, ValidationError, OTHER, failed, false"
    })
    void classifiesFailures(int status, String code, Kind kind, String outcome, boolean retryable) {
        answer(GROUPS, autoScalingError(status, code, "it says no"));
        AwsCallException failure = assertFails(scan(), kind, "autoscaling:" + GROUPS, code, "it says no");
        assertEquals(retryable, failure.retryable());
        assertEquals(List.of("autoscaling:" + SELF + " ok", "autoscaling:" + GROUPS + " " + outcome), outcomes);
        assertEquals(1, calls(GROUPS).size(), "the SDK must not try again by itself");
    }

    @Test
    void namesThePermissionThatIsMissing() {
        String error = element("Code", "UnauthorizedOperation") + element("Message", "You are not authorized");
        answer(EC2, xml(403, element("Response/Errors/Error", error)));
        assertFails(scan(), Kind.DENIED, "Allow the action ec2:DescribeInstances", "You are not authorized");
    }

    @Test
    void survivesAnErrorThatIsNoXml() {
        answer(EC2, ScriptedServer.text(502, "<html>Bad Gateway"));
        assertTrue(assertFails(scan(), Kind.OTHER, "502").retryable());
    }

    @ParameterizedTest
    @ValueSource(strings = {"<html>login</html>", "garbage", "", "<DescribeInstancesResponse/>"})
    void doesNotTreatAnInvalidAnswerAsEmpty(String body) {
        answer(EC2, xml(200, body));
        assertFails(scan(), Kind.OTHER, "ec2:DescribeInstances failed: ");
        answer(SELF, xml(200, body));
        outcomes.clear();
        assertFails(scan(), Kind.OTHER, SELF + " failed: ");
        assertEquals(List.of("autoscaling:" + SELF + " failed"), outcomes);
    }

    @Test
    void namesTheEndpointThatTimedOut() {
        settings.set("calls.timeout", Duration.ofSeconds(1));
        answer(SELF, ScriptedServer.HANG);
        String reason = "no answer from " + server.url() + " within 1000 ms";
        assertTrue(assertFails(scan(), Kind.UNREACHABLE, SELF, reason, "VPC endpoint")
                .retryable());
    }

    @Test
    void namesTheEndpointThatResetTheConnection() {
        answer(EC2, ScriptedServer.RESET);
        assertFails(scan(), Kind.UNREACHABLE, "ec2:DescribeInstances", "no answer from " + server.url() + ": ");
        assertEquals(1, calls(EC2).size());
        assertEquals(List.of("ec2:DescribeInstances unreachable"), outcomes.subList(2, outcomes.size()));
    }

    @Test
    void usesTheGeneralEndpointUnlessTheServicesHaveTheirOwn() {
        URI nowhere = ScriptedServer.nowhere();
        setProperty("aws.endpointUrl", nowhere);
        assertFails(scan(), Kind.UNREACHABLE, "no answer from " + nowhere + ": connection refused", "AWS_ENDPOINT_URL");
        setProperty("aws.endpointUrlAutoScaling", server.url());
        setProperty("aws.endpointUrlEc2", server.url());
        assertEquals("etcd", get(scan()).name());
    }

    private CompletionStage<ScalingGroup> scan() {
        return source().scan(NODE);
    }

    private Optional<ScalingGroup> rescan(ScalingGroup known) {
        return get(source().rescan(NODE, known));
    }

    private Instances lookUp(Set<InstanceId> ids, String... hosts) {
        return get(source().lookUp(NODE, ids, addresses(hosts)));
    }

    private void proxyByTag(String value) {
        settings.set("group.proxyGroup", Optional.of(value));
        settings.set("group.byTag", true);
    }

    /** Everything that EC2 was asked for, as {@code filter=value}. */
    private Set<String> ec2Filters() {
        return calls(EC2).stream()
                .flatMap(call -> call.keySet().stream()
                        .filter(key -> key.startsWith("Filter.1.Value."))
                        .map(key -> call.get("Filter.1.Name") + "=" + call.get(key)))
                .collect(Collectors.toSet());
    }

    private static InstanceId id(int n) {
        return new InstanceId("i-%08x".formatted(n));
    }

    private static Instance found(int n, String state) {
        Optional<HostAddress> address = Optional.of(HostAddress.parse("10.0.0." + n));
        return new Instance(id(n), lifecycle(state), InstanceState.RUNNING, address, addresses("host-" + n), "b");
    }

    private static Instance notFound(int n, String state, String zone) {
        return new Instance(id(n), lifecycle(state), InstanceState.NOT_FOUND, Optional.empty(), Set.of(), zone);
    }

    private static Optional<LifecycleState> lifecycle(String state) {
        return state.isEmpty() ? Optional.empty() : Optional.of(new LifecycleState(state));
    }

    private void selfIsIn(String group, String state) {
        String self = element("AutoScalingGroupName", group) + placement(1, state);
        answer(SELF, autoScalingResult(SELF, element("AutoScalingInstances/member", self)));
    }

    private void groupsAre(String... groups) {
        answer(GROUPS, groups(String.join("", groups), ""));
    }

    private void instancesAre(String... instances) {
        answer(EC2, instances(String.join("", instances), ""));
    }

    private static Answer groups(String groups, String nextToken) {
        return autoScalingResult(GROUPS, element("AutoScalingGroups", groups) + element("NextToken", nextToken));
    }

    private static String group(String name, int desired, String tags, String... instances) {
        String head = element("AutoScalingGroupName", name) + element("DesiredCapacity", "" + desired);
        return element("member", head, element("Tags", tags), element("Instances", instances));
    }

    private static String tag(String key, String value) {
        return element("member", element("Key", key), element("Value", value));
    }

    private static String inService(int... numbers) {
        return IntStream.of(numbers).mapToObj(n -> listed(n, "InService")).collect(Collectors.joining());
    }

    private static String listed(int n, String state) {
        return element("member", placement(n, state));
    }

    private static String placement(int n, String state) {
        return element("InstanceId", "" + id(n)) + element("LifecycleState", state) + element("AvailabilityZone", "c");
    }

    private static Answer instances(String instances, String nextToken) {
        String page = element("reservationSet", instances) + element("nextToken", nextToken);
        return xml(200, element(EC2 + "Response", element("requestId", "r-1"), page));
    }

    private static String running(int n) {
        return instance(n, "running", element("privateIpAddress", "10.0." + n / 250 + "." + n % 250));
    }

    private static String instance(int n, String state, String addresses) {
        return element(
                "item/instancesSet/item",
                element("instanceId", id(n).value()),
                element("instanceState/name", state),
                element("privateDnsName", "host-" + n),
                element("vpcId", "vpc-1"),
                element("placement/availabilityZone", "b"),
                addresses);
    }
}
