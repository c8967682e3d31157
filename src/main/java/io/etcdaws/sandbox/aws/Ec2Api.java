package io.etcdaws.sandbox.aws;

import static io.etcdaws.sandbox.aws.Xml.element;
import static io.etcdaws.sandbox.aws.Xml.list;
import static io.etcdaws.sandbox.aws.Xml.text;

import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;

/** The EC2 API, version 2016-11-15, as far as etcd-aws needs it. */
record Ec2Api(Cloud cloud) {
    private static final String NAMESPACE = "http://ec2.amazonaws.com/doc/2016-11-15/";
    private static final String ITEM = "item";
    private static final DateTimeFormatter REASON = DateTimeFormatter.ofPattern(
                    "'User initiated ('uuuu-MM-dd HH:mm:ss 'GMT)'")
            .withZone(ZoneOffset.UTC);

    private static final Map<String, Function<CloudInstance, String>> FILTERS = Map.of(
            "instance-id",
            CloudInstance::id,
            "network-interface.addresses.private-ip-address",
            instance -> instance.over() ? "" : instance.address());

    String answer(QueryCall query) {
        if (!query.action().equals("DescribeInstances")) {
            throw new Refusal("InvalidAction", "The sandbox's EC2 has no action '" + query.action() + "'.");
        }
        String reservations =
                list("reservationSet", ITEM, found(query), it -> element("instancesSet", element(ITEM, instance(it))));
        return "<DescribeInstancesResponse xmlns=\"" + NAMESPACE + "\">" + text("requestId", UUID.randomUUID())
                + reservations + "</DescribeInstancesResponse>";
    }

    static String error(Refusal refusal) {
        return element(
                "Response", element("Errors", element("Error", refusal.toXml())), text("RequestID", UUID.randomUUID()));
    }

    private List<CloudInstance> found(QueryCall query) {
        List<String> ids = query.texts("InstanceId");
        requireAnswerable(ids);
        return cloud.instances().stream()
                .filter(instance -> ids.isEmpty() || ids.contains(instance.id()))
                .filter(instance -> query.structures("Filter").stream().allMatch(filter -> passes(instance, filter)))
                .toList();
    }

    /** Follows the API reference of DescribeInstances, which names no error code for a disrupted zone. */
    private void requireAnswerable(List<String> ids) {
        List<String> zones = ids.stream().map(id -> known(id).zone()).toList();
        if (cloud.disruptedZones().stream().anyMatch(zone -> ids.isEmpty() || zones.contains(zone))) {
            throw new Refusal(503, "Unavailable", "The service is unavailable.");
        }
    }

    private CloudInstance known(String id) {
        return cloud.find(id)
                .orElseThrow(
                        () -> new Refusal("InvalidInstanceID.NotFound", "The instance ID '" + id + "' does not exist"));
    }

    private static boolean passes(CloudInstance instance, QueryCall filter) {
        String name = filter.required("Name");
        Function<CloudInstance, String> value = FILTERS.get(name);
        if (value == null) {
            throw new Refusal("InvalidParameterValue", "The filter '" + name + "' is invalid");
        }
        return filter.texts("Value").contains(value.apply(instance));
    }

    private static String instance(CloudInstance instance) {
        return text("instanceId", instance.id())
                + element("instanceState", text("name", instance.state()))
                + text("reason", instance.endedAt().map(REASON::format).orElse(""))
                + text("launchTime", instance.launchedAt().truncatedTo(ChronoUnit.SECONDS))
                + element("placement", text("availabilityZone", instance.zone()))
                + (instance.over() ? "" : text("vpcId", "vpc-00000001") + text("privateIpAddress", instance.address()));
    }
}
