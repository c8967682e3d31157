package io.etcdaws.sandbox.aws;

import static io.etcdaws.sandbox.aws.XmlWriter.element;
import static io.etcdaws.sandbox.aws.XmlWriter.list;
import static io.etcdaws.sandbox.aws.XmlWriter.text;

import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.UUID;

/** The EC2 API, version 2016-11-15, as far as etcd-aws and the service discovery of Prometheus need it. */
record Ec2Api(EmulatedGroup emulatedGroup) {
    private static final String NAMESPACE = "http://ec2.amazonaws.com/doc/2016-11-15/";
    private static final String ITEM = "item";
    private static final String GROUP_TAG = "aws:autoscaling:groupName";
    private static final DateTimeFormatter REASON = DateTimeFormatter.ofPattern(
                    "'User initiated ('uuuu-MM-dd HH:mm:ss 'GMT)'")
            .withZone(ZoneOffset.UTC);

    String answer(AwsQueryRequest query) {
        if (!query.action().equals("DescribeInstances")) {
            throw new AwsErrorException("InvalidAction", "The sandbox's EC2 has no action '" + query.action() + "'.");
        }
        String reservations =
                list("reservationSet", ITEM, found(query), it -> element("instancesSet", element(ITEM, instance(it))));
        return "<DescribeInstancesResponse xmlns=\"" + NAMESPACE + "\">" + text("requestId", UUID.randomUUID())
                + reservations + "</DescribeInstancesResponse>";
    }

    static String error(AwsErrorException awsErrorException) {
        return element(
                "Response",
                element("Errors", element("Error", awsErrorException.toXml())),
                text("RequestID", UUID.randomUUID()));
    }

    private List<EmulatedInstance> found(AwsQueryRequest query) {
        List<String> ids = query.texts("InstanceId");
        requireAnswerable(ids);
        return emulatedGroup.instances().stream()
                .filter(instance -> ids.isEmpty() || ids.contains(instance.id()))
                .filter(instance -> query.structures("Filter").stream().allMatch(filter -> passes(instance, filter)))
                .toList();
    }

    /** Follows the API reference of DescribeInstances, which names no error code for a disrupted zone. */
    private void requireAnswerable(List<String> ids) {
        List<String> zones = ids.stream().map(id -> known(id).zone()).toList();
        if (emulatedGroup.disruptedZones().stream().anyMatch(zone -> ids.isEmpty() || zones.contains(zone))) {
            throw new AwsErrorException(503, "Unavailable", "The service is unavailable.");
        }
    }

    private EmulatedInstance known(String id) {
        return emulatedGroup
                .find(id)
                .orElseThrow(() -> new AwsErrorException(
                        "InvalidInstanceID.NotFound", "The instance ID '" + id + "' does not exist"));
    }

    private boolean passes(EmulatedInstance instance, AwsQueryRequest filter) {
        String name = filter.required("Name");
        String value = switch (name) {
            case "instance-id" -> instance.id();
            case "instance-state-name" -> instance.state();
            case "tag:" + GROUP_TAG -> instance.inGroup() ? emulatedGroup.group() : "";
            case "network-interface.addresses.private-ip-address" -> hasIpv4(instance) ? instance.address() : "";
            case "network-interface.ipv6-addresses.ipv6-address" -> hasIpv6(instance) ? instance.ipv6Address() : "";
            default -> throw new AwsErrorException("InvalidParameterValue", "The filter '" + name + "' is invalid");
        };
        return filter.texts("Value").contains(value);
    }

    private boolean hasIpv4(EmulatedInstance instance) {
        return !instance.over() && emulatedGroup.subnet().hasIpv4();
    }

    private boolean hasIpv6(EmulatedInstance instance) {
        return !instance.over() && emulatedGroup.subnet().hasIpv6();
    }

    private String instance(EmulatedInstance instance) {
        return text("instanceId", instance.id())
                + text("imageId", "ami-00000001")
                + text("instanceType", "t3.medium")
                + element("instanceState", text("name", instance.state()))
                + text("reason", instance.endedAt().map(REASON::format).orElse(""))
                + text("launchTime", instance.launchedAt().truncatedTo(ChronoUnit.SECONDS))
                + element("placement", text("availabilityZone", instance.zone()))
                + (instance.over() ? "" : text("vpcId", "vpc-00000001") + text("subnetId", "subnet-00000001"))
                + (instance.inGroup() ? groupTag() : "")
                + privateIpv4(instance)
                + (hasIpv6(instance) ? element("networkInterfaceSet", element(ITEM, ipv6Interface(instance))) : "");
    }

    private String groupTag() {
        return element("tagSet", element(ITEM, text("key", GROUP_TAG), text("value", emulatedGroup.group())));
    }

    private String privateIpv4(EmulatedInstance instance) {
        return hasIpv4(instance) ? text("privateIpAddress", instance.address()) : "";
    }

    private String ipv6Interface(EmulatedInstance instance) {
        return element("attachment", text("deviceIndex", 0))
                + privateIpv4(instance)
                + element("ipv6AddressesSet", element(ITEM, text("ipv6Address", instance.ipv6Address())));
    }
}
