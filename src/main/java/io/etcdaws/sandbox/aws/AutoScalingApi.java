package io.etcdaws.sandbox.aws;

import static io.etcdaws.sandbox.aws.Xml.element;
import static io.etcdaws.sandbox.aws.Xml.list;
import static io.etcdaws.sandbox.aws.Xml.text;

import java.util.List;
import java.util.UUID;

/** The Auto Scaling API, version 2011-01-01, as far as etcd-aws calls it or tells operators to. */
record AutoScalingApi(Cloud cloud) {
    static final String VERSION = "2011-01-01";
    private static final String NAMESPACE = "http://autoscaling.amazonaws.com/doc/2011-01-01/";
    private static final String MEMBER = "member";

    String answer(QueryCall query) {
        String action = query.action();
        String result = element(action + "Result", result(query));
        return "<" + action + "Response xmlns=\"" + NAMESPACE + "\">" + result
                + element("ResponseMetadata", text("RequestId", UUID.randomUUID())) + "</" + action + "Response>";
    }

    static String error(Refusal refusal) {
        return "<ErrorResponse xmlns=\"" + NAMESPACE + "\">"
                + element("Error", text("Type", "Sender"), refusal.toXml())
                + text("RequestId", UUID.randomUUID()) + "</ErrorResponse>";
    }

    private String result(QueryCall query) {
        switch (query.action()) {
            case "DescribeAutoScalingGroups" -> {
                List<String> names = query.texts("AutoScalingGroupNames.member");
                boolean asked = names.isEmpty() || names.contains(cloud.group());
                return list("AutoScalingGroups", MEMBER, asked ? List.of(cloud) : List.of(), this::group);
            }
            case "DescribeAutoScalingInstances" -> {
                List<String> ids = query.texts("InstanceIds.member");
                List<CloudInstance> instances = cloud.inGroup().stream()
                        .filter(instance -> ids.isEmpty() || ids.contains(instance.id()))
                        .toList();
                String group = text("AutoScalingGroupName", cloud.group());
                return list("AutoScalingInstances", MEMBER, instances, instance -> group + instance(instance));
            }
            case "DescribeLifecycleHooks" -> {
                checkGroup(query.required("AutoScalingGroupName"));
                return list(
                        "LifecycleHooks",
                        MEMBER,
                        cloud.hooks(),
                        hook -> text("LifecycleHookName", hook) + text("DefaultResult", "ABANDON"));
            }
            case "CreateOrUpdateTags" -> query.structures("Tags.member").forEach(this::setTag);
            case "CompleteLifecycleAction" ->
                cloud.complete(
                        hookName(query),
                        query.required("InstanceId"),
                        proceeds(query.required("LifecycleActionResult")));
            case "RecordLifecycleActionHeartbeat" -> cloud.heartbeat(hookName(query), query.required("InstanceId"));
            case "SetDesiredCapacity" -> {
                checkGroup(query.required("AutoScalingGroupName"));
                cloud.setDesired(-Math.floorDiv(-Integer.parseInt(query.required("DesiredCapacity")), cloud.weight()));
            }
            case "TerminateInstanceInAutoScalingGroup" -> {
                cloud.retire(query.required("InstanceId"));
                if (query.required("ShouldDecrementDesiredCapacity").equals("true")) {
                    cloud.setDesired(cloud.desired() - 1);
                }
            }
            default ->
                throw new Refusal(
                        "InvalidAction", "The sandbox's Auto Scaling has no action '" + query.action() + "'.");
        }
        return "";
    }

    private static boolean proceeds(String result) {
        if (!List.of("CONTINUE", "ABANDON").contains(result)) {
            throw Refusal.validation("Lifecycle action result " + result + " is invalid");
        }
        return result.equals("CONTINUE");
    }

    private void setTag(QueryCall tag) {
        checkGroup(tag.required("ResourceId"));
        cloud.tag(tag.required("Key"), tag.find("Value").orElse(""));
    }

    private String hookName(QueryCall query) {
        checkGroup(query.required("AutoScalingGroupName"));
        return query.required("LifecycleHookName");
    }

    private void checkGroup(String name) {
        if (!name.equals(cloud.group())) {
            throw Refusal.validation("AutoScalingGroup name not found - null");
        }
    }

    private String group(Cloud of) {
        var tags = List.copyOf(of.tags().entrySet());
        List<CloudInstance> instances =
                of.inGroup().stream().filter(it -> !it.inWarmPool()).toList();
        return text("AutoScalingGroupName", of.group())
                + text("DesiredCapacity", of.desired() * of.weight())
                + list("Instances", MEMBER, instances, this::instance)
                + list("Tags", MEMBER, tags, tag -> text("Key", tag.getKey()) + text("Value", tag.getValue()));
    }

    private String instance(CloudInstance instance) {
        return text("InstanceId", instance.id())
                + text("AvailabilityZone", instance.zone())
                + text("LifecycleState", instance.lifecycle())
                + (cloud.weight() == 1 ? "" : text("WeightedCapacity", cloud.weight()));
    }
}
