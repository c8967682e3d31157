package io.etcdaws.node.setup;

import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Installs the agent of Session Manager on an image of Debian. Amazon Linux has it. */
record SessionManagerAgent(SetupHost host) {
    boolean isDue(SetupOptions options) throws IOException {
        return options.wantsSessionManager()
                && !host.programs().succeeds("systemctl", "cat", "amazon-ssm-agent.service");
    }

    /** The node also works without the agent. The list gets what stays. */
    void install(List<String> lasting) {
        host.say("installing the Session Manager agent");
        try {
            String region = host.cloud().region();
            String domain = region.startsWith("cn-") ? "amazonaws.com.cn" : "amazonaws.com";
            String processor = host.programs().require("dpkg", "--print-architecture");
            Path file = host.work().resolve("amazon-ssm-agent.deb");
            String directory =
                    "https://s3." + region + "." + domain + "/amazon-ssm-" + region + "/latest/debian_" + processor;
            host.cloud().fetch(directory + "/amazon-ssm-agent.deb", file);
            lasting.add("the Session Manager agent");
            // At its first boot a system updates itself, and holds the lock.
            host.programs()
                    .require("apt-get", "-qq", "-y", "-o", "DPkg::Lock::Timeout=300", "install", file.toString());
        } catch (IOException | AwsCallException e) {
            host.say(FileErrors.describe(e));
            host.say("the agent could not be installed: you cannot connect to this node with Session Manager");
        }
    }
}
