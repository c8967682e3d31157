package io.etcdaws.model.advice;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.ScalingProcess;
import io.etcdaws.model.etcd.MemberId;
import java.util.List;

/** The commands of other programs that messages advise. */
public final class ExternalCommand {
    public static final ServiceCommand START_ETCD = new ServiceCommand("systemctl start etcd");
    public static final ServiceCommand STOP_ETCD = new ServiceCommand("systemctl stop etcd");
    public static final ServiceCommand RESTART_ETCD = new ServiceCommand("systemctl restart etcd");
    public static final ShellCommand RELOAD_UNITS = PlainShellCommand.of("systemctl daemon-reload");
    public static final ServiceCommand START_PERIODIC_MODE = new ServiceCommand("systemctl start etcd-aws");
    public static final ServiceCommand STOP_PERIODIC_MODE = new ServiceCommand("systemctl stop etcd-aws");
    public static final ServiceCommand RESTART_PERIODIC_MODE = new ServiceCommand("systemctl restart etcd-aws");

    public static final ShellCommand EDIT_PERIODIC_MODE = PlainShellCommand.of("systemctl edit etcd-aws");
    public static final ServiceCommand STOP_BOTH = new ServiceCommand("systemctl stop etcd-aws etcd");
    public static final ShellCommand REFRESH_CERTIFICATES =
            PlainShellCommand.of("systemctl start etcd-aws-certificates");
    public static final ShellCommand STATE_OF_ETCD = PlainShellCommand.of("systemctl status etcd");
    public static final ShellCommand STATE_OF_PERIODIC_MODE = PlainShellCommand.of("systemctl status etcd-aws");

    public static final ShellCommand RESTART_PROXY = PlainShellCommand.of("systemctl restart etcd-aws-proxy");
    public static final ShellCommand START_TIME_SERVICE = PlainShellCommand.of("timedatectl set-ntp true");

    public static final ShellCommand LOG_OF_ETCD = PlainShellCommand.of("journalctl -u etcd");
    public static final ShellCommand LOG_OF_PERIODIC_MODE = PlainShellCommand.of("journalctl -u etcd-aws");
    public static final ShellCommand END_OF_ALL_LOGS = PlainShellCommand.of("journalctl -e");
    public static final ShellCommand BOTH_LOGS = PlainShellCommand.of("journalctl -u etcd -u etcd-aws");

    public static final ShellCommand DISARM_ALARMS = PlainShellCommand.of("etcdctl alarm disarm");

    /** Deletes the history of all keys, up to the revision that etcd has when the command runs. */
    public static final ShellCommand COMPACT = new Script(
            "etcdctl compact $(etcdctl endpoint status -w fields | awk '/\"Revision\"/ { print $3; exit }') --physical");

    private ExternalCommand() {}

    /** A line that needs a shell. */
    private record Script(String line) implements ShellCommand {
        @Override
        public List<String> words() {
            return List.of("sh", "-c", line);
        }
    }

    public static ShellCommand removeMember(MemberId member) {
        return PlainShellCommand.of("etcdctl member remove", member);
    }

    /** etcdctl asks for the password of root. */
    public static ShellCommand grantRootRole(String user) {
        return PlainShellCommand.of("etcdctl --user root user grant-role", user, "root");
    }

    public static ShellCommand setPeerUrl(MemberId member, String url) {
        return PlainShellCommand.of("etcdctl member update", member, "--peer-urls=" + url);
    }

    /** The operator must replace MEMBER_ID. */
    public static ShellCommand setPeerUrl(String url) {
        return PlainShellCommand.of("etcdctl member update MEMBER_ID", "--peer-urls=" + url);
    }

    public static ShellCommand awaitDeletionOfNamespace(String name) {
        return PlainShellCommand.of("kubectl wait --for=delete", "namespace/" + name);
    }

    public static ShellCommand describeNamespace(String name) {
        return PlainShellCommand.of("kubectl describe namespace", name);
    }

    public static ShellCommand deleteNamespace(String name) {
        return PlainShellCommand.of("kubectl delete namespace", name);
    }

    public static ShellCommand disable(String unit) {
        return PlainShellCommand.of("systemctl disable --now", unit);
    }

    public static ShellCommand logOf(String unit) {
        return PlainShellCommand.of("journalctl -u", unit);
    }

    public static ShellCommand move(String from, String to) {
        return PlainShellCommand.of("mv", from, to);
    }

    public static ShellCommand copyContent(String fromDirectory, String toDirectory) {
        return PlainShellCommand.of("cp -a", fromDirectory + "/.", toDirectory);
    }

    public static ShellCommand delete(String file) {
        return PlainShellCommand.of("rm", file);
    }

    public static ShellCommand closeFile(String file) {
        return new Script("chgrp etcd " + ShellCommand.quote(file) + " && chmod 0640 " + ShellCommand.quote(file));
    }

    public static ShellCommand deleteVolume(String id) {
        return PlainShellCommand.of("aws ec2 delete-volume --volume-id", id);
    }

    public static ShellCommand startInstances(List<InstanceId> instances) {
        return PlainShellCommand.of("aws ec2 start-instances --instance-ids", instances.toArray());
    }

    public static ShellCommand replaceInstance(InstanceId instance) {
        return PlainShellCommand.of("aws autoscaling terminate-instance-in-auto-scaling-group --instance-id", instance)
                .and("--no-should-decrement-desired-capacity");
    }

    public static ShellCommand attachInstances(String group, List<InstanceId> instances) {
        return ofGroup("attach-instances", group).and("--instance-ids").and(instances.toArray());
    }

    public static ShellCommand setMaximumSize(String group, int size) {
        return ofGroup("update-auto-scaling-group", group).and("--max-size", size);
    }

    public static ShellCommand exitStandby(String group, InstanceId instance) {
        return ofGroup("exit-standby", group).and("--instance-ids", instance);
    }

    public static ShellCommand resumeProcesses(String group, List<ScalingProcess> processes) {
        return ofGroup("resume-processes", group).and("--scaling-processes").and(processes.toArray());
    }

    public static ShellCommand setCapacity(String group, int capacity) {
        return ofGroup("set-desired-capacity", group).and("--desired-capacity", capacity);
    }

    /** The operator must replace each SUBNET. */
    public static ShellCommand setSubnets(String group) {
        return ofGroup("update-auto-scaling-group", group).and("--vpc-zone-identifier", "SUBNET,SUBNET,SUBNET");
    }

    public static ShellCommand showActivities(String group) {
        return ofGroup("describe-scaling-activities", group);
    }

    public static ShellCommand addHook(String group, String hook, LifecycleTransition transition) {
        return ofGroup("put-lifecycle-hook", group)
                .and("--lifecycle-hook-name", hook)
                .and("--lifecycle-transition", "autoscaling:EC2_INSTANCE_" + transition)
                .and("--heartbeat-timeout", transition == LifecycleTransition.LAUNCHING ? 1200 : 300);
    }

    public static ShellCommand enableVersioning(String bucket) {
        return PlainShellCommand.of("aws s3api put-bucket-versioning --bucket", bucket)
                .and("--versioning-configuration", "Status=Enabled");
    }

    private static PlainShellCommand ofGroup(String action, String group) {
        return PlainShellCommand.of("aws autoscaling " + action + " --auto-scaling-group-name", group);
    }

    public static ShellCommand logIn(String instance) {
        return PlainShellCommand.of("aws ssm start-session --target", instance);
    }
}
