package io.etcdaws.sandbox.aws;

import static io.etcdaws.sandbox.aws.XmlWriter.element;
import static io.etcdaws.sandbox.aws.XmlWriter.list;
import static io.etcdaws.sandbox.aws.XmlWriter.text;

import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/** The EC2 API, version 2016-11-15, as far as etcd-aws and the service discovery of Prometheus need it. */
record Ec2Api(EmulatedGroup emulatedGroup) {
    private static final String NAMESPACE = "http://ec2.amazonaws.com/doc/2016-11-15/";
    private static final String DEVICE = "/dev/xvdf";
    private static final String ITEM = "item";
    private static final String GROUP_TAG = "aws:autoscaling:groupName";
    private static final DateTimeFormatter REASON = DateTimeFormatter.ofPattern(
                    "'User initiated ('uuuu-MM-dd HH:mm:ss 'GMT)'")
            .withZone(ZoneOffset.UTC);

    String answer(AwsQueryRequest query) {
        String content = switch (query.action()) {
            case "DescribeInstances" ->
                list("reservationSet", ITEM, found(query), it -> element("instancesSet", element(ITEM, instance(it))));
            case "DescribeVolumes" -> list("volumeSet", ITEM, leftVolumes(query), Ec2Api::leftVolume);
            case "ModifyInstanceAttribute" -> modify(query);
            default ->
                throw new AwsErrorException(
                        "InvalidAction", "The sandbox's EC2 has no action '" + query.action() + "'.");
        };
        String root = query.action() + "Response";
        return "<" + root + " xmlns=\"" + NAMESPACE + "\">" + text("requestId", UUID.randomUUID()) + content + "</"
                + root + ">";
    }

    private String modify(AwsQueryRequest query) {
        if (query.find("DryRun").equals(Optional.of("true"))) {
            throw new AwsErrorException(
                    412, "DryRunOperation", "Request would have succeeded, but DryRun flag is set.");
        }
        EmulatedInstance instance = known(query.required("InstanceId"));
        if (instance.over()
                || !query.required("BlockDeviceMapping.1.DeviceName").equals(DEVICE)) {
            throw new AwsErrorException("InvalidInstanceAttributeValue", "No device is currently mapped at that name");
        }
        if (Boolean.parseBoolean(query.required("BlockDeviceMapping.1.Ebs.DeleteOnTermination"))) {
            emulatedGroup.keepingVolume.remove(instance.id());
        } else {
            emulatedGroup.keepingVolume.add(instance.id());
        }
        return text("return", true);
    }

    /** Returns the instances that have left their volume. A request must ask for just those. */
    private List<EmulatedInstance> leftVolumes(AwsQueryRequest query) {
        Map<String, List<String>> filters = query.structures("Filter").stream()
                .collect(Collectors.toMap(it -> it.required("Name"), it -> it.texts("Value")));
        if (!filters.equals(
                Map.of("status", List.of("available"), "tag:etcd-aws:cluster", List.of(emulatedGroup.group())))) {
            throw new AwsErrorException(
                    "InvalidParameterValue", "The sandbox lists only the available volumes of its group");
        }
        return emulatedGroup.instances().stream()
                .filter(it -> it.over() && emulatedGroup.keepingVolume.contains(it.id()))
                .toList();
    }

    private static String leftVolume(EmulatedInstance of) {
        return text("volumeId", of.volume())
                + text("availabilityZone", of.zone())
                + text("status", "available")
                + text("createTime", of.launchedAt().truncatedTo(ChronoUnit.SECONDS));
    }

    private String mapping(EmulatedInstance of) {
        String ebs = text("volumeId", of.volume())
                + text("deleteOnTermination", !emulatedGroup.keepingVolume.contains(of.id()));
        return element("blockDeviceMapping", element(ITEM, text("deviceName", DEVICE), element("ebs", ebs)));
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
                + (instance.over()
                        ? ""
                        : text("vpcId", "vpc-00000001") + text("subnetId", "subnet-00000001") + mapping(instance))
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
