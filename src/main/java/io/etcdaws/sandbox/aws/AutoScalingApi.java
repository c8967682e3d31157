package io.etcdaws.sandbox.aws;

import static io.etcdaws.sandbox.aws.XmlWriter.element;
import static io.etcdaws.sandbox.aws.XmlWriter.list;
import static io.etcdaws.sandbox.aws.XmlWriter.text;

import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The Auto Scaling API, version 2011-01-01, as far as etcd-aws calls it or tells operators to. */
record AutoScalingApi(EmulatedGroup emulatedGroup) {
    private static final int MOST_TAGS = 50;

    static final String VERSION = "2011-01-01";
    private static final String NAMESPACE = "http://autoscaling.amazonaws.com/doc/2011-01-01/";
    private static final String MEMBER = "member";

    String answer(AwsQueryRequest query) {
        String action = query.action();
        String result = element(action + "Result", result(query));
        return "<" + action + "Response xmlns=\"" + NAMESPACE + "\">" + result
                + element("ResponseMetadata", text("RequestId", UUID.randomUUID())) + "</" + action + "Response>";
    }

    static String error(AwsErrorException awsErrorException) {
        return "<ErrorResponse xmlns=\"" + NAMESPACE + "\">"
                + element("Error", text("Type", "Sender"), awsErrorException.toXml())
                + text("RequestId", UUID.randomUUID()) + "</ErrorResponse>";
    }

    private String result(AwsQueryRequest query) {
        switch (query.action()) {
            case "DescribeAutoScalingGroups" -> {
                List<String> names = query.texts("AutoScalingGroupNames.member");
                boolean asked = names.isEmpty() || names.contains(emulatedGroup.group());
                return list("AutoScalingGroups", MEMBER, asked ? List.of(emulatedGroup) : List.of(), this::group);
            }
            case "DescribeAutoScalingInstances" -> {
                List<String> ids = query.texts("InstanceIds.member");
                List<EmulatedInstance> instances = emulatedGroup.inGroup().stream()
                        .filter(instance -> ids.isEmpty() || ids.contains(instance.id()))
                        .toList();
                String group = text("AutoScalingGroupName", emulatedGroup.group());
                return list("AutoScalingInstances", MEMBER, instances, instance -> group + instance(instance));
            }
            case "DescribeLifecycleHooks" -> {
                checkGroup(query.required("AutoScalingGroupName"));
                return list(
                        "LifecycleHooks",
                        MEMBER,
                        emulatedGroup.hooks(),
                        hook -> text("LifecycleHookName", hook) + text("DefaultResult", "ABANDON"));
            }
            case "CreateOrUpdateTags" -> query.structures("Tags.member").forEach(this::setTag);
            case "CompleteLifecycleAction" ->
                emulatedGroup.complete(
                        hookName(query),
                        query.required("InstanceId"),
                        proceeds(query.required("LifecycleActionResult")));
            case "RecordLifecycleActionHeartbeat" ->
                emulatedGroup.heartbeat(hookName(query), query.required("InstanceId"));
            case "SetDesiredCapacity" -> {
                checkGroup(query.required("AutoScalingGroupName"));
                emulatedGroup.setDesired(
                        -Math.floorDiv(-Integer.parseInt(query.required("DesiredCapacity")), emulatedGroup.weight()));
            }
            case "UpdateAutoScalingGroup" -> {
                checkGroup(query.required("AutoScalingGroupName"));
                emulatedGroup.setMaxSize(Integer.parseInt(query.required("MaxSize")) / emulatedGroup.weight());
            }
            case "AttachInstances" -> {
                checkGroup(query.required("AutoScalingGroupName"));
                emulatedGroup.attach(query.texts("InstanceIds.member"));
            }
            case "ExitStandby" -> {
                checkGroup(query.required("AutoScalingGroupName"));
                query.texts("InstanceIds.member").forEach(emulatedGroup::exitStandby);
            }
            case "ResumeProcesses" -> {
                checkGroup(query.required("AutoScalingGroupName"));
                emulatedGroup.resumeProcesses(query.texts("ScalingProcesses.member"));
            }
            case "TerminateInstanceInAutoScalingGroup" -> {
                emulatedGroup.retire(query.required("InstanceId"));
                if (query.required("ShouldDecrementDesiredCapacity").equals("true")) {
                    emulatedGroup.setDesired(emulatedGroup.desired() - 1);
                }
            }
            default ->
                throw new AwsErrorException(
                        "InvalidAction", "The sandbox's Auto Scaling has no action '" + query.action() + "'.");
        }
        return "";
    }

    private static boolean proceeds(String result) {
        if (!List.of("CONTINUE", "ABANDON").contains(result)) {
            throw AwsErrorException.validation("Lifecycle action result " + result + " is invalid");
        }
        return result.equals("CONTINUE");
    }

    private void setTag(AwsQueryRequest tag) {
        checkGroup(tag.required("ResourceId"));
        Map<String, String> tags = emulatedGroup.tags();
        if (tags.size() >= MOST_TAGS && !tags.containsKey(tag.required("Key"))) {
            throw new AwsErrorException("LimitExceeded", "A group can have at most " + MOST_TAGS + " tags.");
        }
        emulatedGroup.tag(tag.required("Key"), tag.find("Value").orElse(""));
    }

    private String hookName(AwsQueryRequest query) {
        checkGroup(query.required("AutoScalingGroupName"));
        return query.required("LifecycleHookName");
    }

    private void checkGroup(String name) {
        if (!name.equals(emulatedGroup.group())) {
            throw AwsErrorException.validation("AutoScalingGroup name not found - null");
        }
    }

    private String group(EmulatedGroup of) {
        var tags = List.copyOf(of.tags().entrySet());
        List<EmulatedInstance> instances =
                of.inGroup().stream().filter(it -> !it.inWarmPool()).toList();
        return text("AutoScalingGroupName", of.group())
                + text("DesiredCapacity", of.desired() * of.weight())
                + list("Instances", MEMBER, instances, this::instance)
                + list("SuspendedProcesses", MEMBER, of.suspendedProcesses(), name -> text("ProcessName", name))
                + list("Tags", MEMBER, tags, tag -> text("Key", tag.getKey()) + text("Value", tag.getValue()));
    }

    private String instance(EmulatedInstance instance) {
        return text("InstanceId", instance.id())
                + text("AvailabilityZone", instance.zone())
                + text("LifecycleState", instance.lifecycle())
                + (emulatedGroup.weight() == 1 ? "" : text("WeightedCapacity", emulatedGroup.weight()));
    }
}
