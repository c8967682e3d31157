package io.etcdaws.node.rules.reports;

import static io.etcdaws.node.rules.reports.IamStatement.allow;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The least that a node must be allowed for each task. The templates have the same policies.
 *
 * @param group the name of the auto scaling group or of the stack. Like the region and the account, it may be {@code *}
 */
public record IamPermissions(String partition, String region, String account, String group) {
    private static final String ALL = "*";

    public List<IamStatement> member(boolean completesHooks, boolean tagsGroup) {
        List<IamStatement> statements = new ArrayList<>(once(false));
        if (completesHooks) {
            statements.add(allow("SeeTheHooks", ALL, "autoscaling:DescribeLifecycleHooks"));
            statements.add(allow(
                    "CompleteHooks",
                    groupArn(),
                    "autoscaling:CompleteLifecycleAction",
                    "autoscaling:RecordLifecycleActionHeartbeat"));
            statements.add(allow("SeeLeftVolumes", ALL, "ec2:DescribeVolumes"));
            // Only AWS can set that tag. A request changes one attribute, and AWS's documents spell its name in both
            // cases.
            statements.add(allow("KeepTheVolume", arn("ec2", "instance/*"), "ec2:ModifyInstanceAttribute")
                    .onlyIf("StringLike", "aws:ResourceTag/aws:autoscaling:groupName", group)
                    .onlyIf("StringEqualsIgnoreCase", "ec2:Attribute", "blockDeviceMapping"));
        }
        if (tagsGroup) {
            statements.add(tag(
                    "etcd-aws:cluster-id",
                    "etcd-aws:founders*",
                    "etcd-aws:pause",
                    "etcd-aws:pause-seen",
                    "etcd-aws:backup"));
        }
        return List.copyOf(statements);
    }

    public List<IamStatement> once(boolean tagsGroup) {
        IamStatement see = allow(
                "SeeTheGroup",
                ALL,
                "autoscaling:DescribeAutoScalingInstances",
                "autoscaling:DescribeAutoScalingGroups",
                "ec2:DescribeInstances");
        return tagsGroup ? List.of(see, tag("etcd-aws:cluster-id", "etcd-aws:founders*")) : List.of(see);
    }

    private IamStatement tag(String... keys) {
        return allow("TagTheGroup", groupArn(), "autoscaling:CreateOrUpdateTags")
                .onlyIf("ForAllValues:StringLike", "aws:TagKeys", keys)
                .onlyIf("Null", "aws:TagKeys", "false");
    }

    private String groupArn() {
        return arn("autoscaling", "autoScalingGroup:*:autoScalingGroupName/" + group);
    }

    public List<IamStatement> proxy() {
        return List.of(allow("SeeTheGroup", ALL, "autoscaling:DescribeAutoScalingGroups", "ec2:DescribeInstances"));
    }

    /** Returns what an operator needs for {@code --group}. Only AWS can set the tag with the name of the group. */
    public List<IamStatement> operator() {
        return List.of(
                allow(
                        "SeeTheGroup",
                        ALL,
                        "autoscaling:DescribeAutoScalingGroups",
                        "ec2:DescribeInstances",
                        "ssm:DescribeInstanceInformation"),
                allow("RunCommandsOnTheGroup", arn("ec2", "instance/*"), "ssm:SendCommand")
                        .onlyIf("StringEquals", "ssm:resourceTag/aws:autoscaling:groupName", group),
                allow(
                        "RunShellScripts",
                        "arn:" + partition + ":ssm:" + region + "::document/AWS-RunShellScript",
                        "ssm:SendCommand"),
                allow("ReadTheOutput", ALL, "ssm:GetCommandInvocation"));
    }

    /** AWS's managed policy for the agent would also allow reading all parameters of the account. */
    public List<IamStatement> agent() {
        return List.of(allow(
                "ConnectTheAgent",
                ALL,
                "ssm:UpdateInstanceInformation",
                "ssmmessages:CreateControlChannel",
                "ssmmessages:CreateDataChannel",
                "ssmmessages:OpenControlChannel",
                "ssmmessages:OpenDataChannel"));
    }

    public List<IamStatement> install() {
        return List.of(
                allow("TellTheStack", arn("cloudformation", "stack/" + group + "/*"), "cloudformation:SignalResource"));
    }

    public List<IamStatement> metrics() {
        return List.of(allow("SendMetrics", ALL, "cloudwatch:PutMetricData")
                .onlyIf("StringEquals", "cloudwatch:namespace", "etcd-aws"));
    }

    public List<IamStatement> audit() {
        String log = arn("logs", "log-group:/etcd-aws/" + group);
        return List.of(
                allow("SendAuditLines", log + ":log-stream:audit", "logs:CreateLogStream", "logs:PutLogEvents"),
                new IamStatement(
                        "SendFailuresAndCopies",
                        List.of("logs:CreateLogStream", "logs:PutLogEvents"),
                        List.of(log + ":log-stream:setup/*", log + "/*:log-stream:*"),
                        List.of()));
    }

    /** The location is a bucket with an optional prefix. */
    public List<IamStatement> snapshots(String location, Optional<String> kmsKeyArn) {
        String path = location.replaceAll("/+$", "");
        String s3 = "arn:" + partition + ":s3:::";
        String bucket = s3 + path.split("/", 2)[0];
        String files = s3 + path + "/*";
        List<IamStatement> statements = new ArrayList<>();
        statements.add(allow(
                "ListSnapshots",
                bucket,
                "s3:ListBucket",
                "s3:ListBucketVersions",
                "s3:GetBucketVersioning",
                "s3:GetEncryptionConfiguration"));
        statements.add(allow(
                "KeepSnapshots",
                files,
                "s3:GetObject",
                "s3:GetObjectVersion",
                "s3:PutObject",
                "s3:DeleteObject",
                "s3:AbortMultipartUpload"));
        kmsKeyArn.ifPresent(
                key -> statements.add(allow("EncryptSnapshots", key, "kms:GenerateDataKey", "kms:Decrypt")));
        // A file keeps its key when the bucket gets another one, or none. With a bucket key, the context is the bucket.
        statements.add(allow("DecryptSnapshots", "arn:" + partition + ":kms:*:*:key/*", "kms:Decrypt")
                .onlyIf("StringLike", "kms:ViaService", "s3.*")
                .onlyIf("StringLike", "kms:EncryptionContext:aws:s3:arn", bucket, files));
        return List.copyOf(statements);
    }

    private String arn(String service, String resource) {
        return String.join(":", "arn", partition, service, region, account, resource);
    }
}
