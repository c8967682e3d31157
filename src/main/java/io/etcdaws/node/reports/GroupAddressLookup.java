package io.etcdaws.node.reports;

import io.etcdaws.platform.os.ChildProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Asks the AWS CLI for the addresses of a group. Operators do this on their own machines, where only the CLI knows every kind of login. */
public record GroupAddressLookup(Map<String, String> environment) {
    /** The private addresses of the instances that are in service. */
    public List<String> of(String group) throws IOException {
        List<String> ids = ask(
                List.of("autoscaling", "describe-auto-scaling-groups", "--auto-scaling-group-names", group),
                "AutoScalingGroups[].Instances[?LifecycleState=='InService'].InstanceId");
        if (ids.isEmpty()) {
            return List.of(); // Without ids, EC2 would describe all instances.
        }
        try {
            return addressesOf(ids);
        } catch (Refused e) {
            return addressesOfEach(ids, e);
        }
    }

    /** One instance in a disrupted zone, or one that EC2 does not know, fails a call for all. The CLI prints each failure. */
    private List<String> addressesOfEach(List<String> ids, Refused ofAll) throws IOException {
        List<String> addresses = new ArrayList<>();
        for (String id : ids) {
            try {
                addresses.addAll(addressesOf(List.of(id)));
            } catch (Refused e) {
                ofAll.addSuppressed(e);
            }
        }
        if (addresses.isEmpty()) {
            throw ofAll;
        }
        return addresses;
    }

    private List<String> addressesOf(List<String> ids) throws IOException {
        List<String> call = new ArrayList<>(List.of("ec2", "describe-instances", "--instance-ids"));
        call.addAll(ids);
        return ask(call, "Reservations[].Instances[].PrivateIpAddress");
    }

    private List<String> ask(List<String> call, String query) throws IOException {
        ProcessBuilder command = ProgramLocator.command(environment, "aws", call);
        command.command().addAll(List.of("--query", query, "--output", "text"));
        // The CLI may ask for an MFA code.
        command.inheritIO().redirectOutput(ProcessBuilder.Redirect.PIPE);
        ChildProcess.Ended aws = ChildProcess.run(command, Duration.ofMinutes(10), "Check the network and your login");
        if (aws.exitCode() != 0) {
            throw new Refused("aws " + call.get(0) + " " + call.get(1) + " failed; the reason is above");
        }
        return Stream.of(aws.output().split("\\s+"))
                .filter(word -> !word.isEmpty() && !word.equals("None"))
                .toList();
    }

    /** The CLI has run, and has reported an error. */
    private static final class Refused extends IOException {
        Refused(String message) {
            super(message);
        }
    }
}
