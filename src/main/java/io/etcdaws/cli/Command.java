package io.etcdaws.cli;

import picocli.CommandLine.Model.CommandSpec;

/** The commands of the command line. {@link Main} runs them. */
enum Command {
    /** No command is given: one-shot or periodic mode. */
    RUN("Runs an etcd cluster on an AWS auto scaling group."),
    SETUP("Configure and start etcd and etcd-aws on this machine. See etcd-aws setup --help."),
    PLAN("Show what this node would do next and why. Changes nothing."),
    DOCTOR("Check this node and its cluster, and show how to fix each problem. Changes nothing."),
    SNAPSHOT("Save and restore snapshots of etcd's data."),
    SAVE("Save a snapshot of this node's etcd now."),
    LIST("List the group's snapshots, the newest first."),
    VERIFY("Prove that a snapshot can be restored: start etcd with it on this machine, isolated from the"
            + " cluster, and compare its keys with the cluster's."),
    PRUNE("Delete the group's snapshots that are no longer needed: all but those of the last"
            + " 24 hours, one a day for 7 days, one a week for 4 weeks, and the newest three."),
    RESTORE("Restore a snapshot on this node as a new cluster. The other nodes then join by"
            + " themselves. Data that is replaced is set aside, never deleted."),
    DEFRAG("Defragment the members' databases, one member at a time. Periodic mode does this by itself."),
    RESTART_ETCD("Restart etcd on this node, for example to use a new version, when all members are"
            + " healthy. You can run it on all nodes at the same time."),
    SANDBOX(
            "Try etcd-aws on this machine, with real etcd processes and an emulated AWS. Leaves no files or processes.");

    private final String description;

    Command(String description) {
        this.description = description;
    }

    CommandSpec spec(Option... options) {
        CommandSpec spec = CommandSpec.wrapWithoutInspection(this).name(SettingsReader.spelling(this));
        spec.usageMessage().description(description);
        for (Option option : options) {
            spec.addOption(option.spec().build());
        }
        return spec;
    }
}
