package io.etcdaws.model;

import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.aws.ScalingProcess;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Suspended processes of a group that an operator must resume. */
public record SuspendedProcesses(String group, List<ScalingProcess> processes) {
    /** Returns those that keep the group from its desired capacity now, or empty if none does. */
    public static Optional<SuspendedProcesses> blocking(ScalingGroup group) {
        List<ScalingProcess> blocking = Stream.of(ScalingProcess.values())
                .filter(process -> group.suspended().contains(process) && isNeeded(process, group))
                .toList();
        return blocking.isEmpty() ? Optional.empty() : Optional.of(new SuspendedProcesses(group.name(), blocking));
    }

    /** A group launches no replacement for a terminated instance until it has found that instance unhealthy, and has removed it. */
    private static boolean isNeeded(ScalingProcess process, ScalingGroup group) {
        boolean mustReplace = group.lacksInstances()
                && group.instances().stream()
                        .filter(it -> it.state().terminal())
                        .flatMap(it -> it.lifecycle().stream())
                        .anyMatch(LifecycleState::isInService);
        return switch (process) {
            case LAUNCH -> group.lacksInstances();
            case TERMINATE -> mustReplace || group.fillingCapacity().size() > group.desiredInstances();
            case HEALTH_CHECK, REPLACE_UNHEALTHY -> mustReplace;
        };
    }

    public String describe() {
        String names = processes.stream().map(String::valueOf).collect(Collectors.joining(", "));
        return processes.size() == 1
                ? "the process " + names + " is suspended"
                : "the processes " + names + " are suspended";
    }

    public Fix toResume() {
        return Fix.of(
                "resume the group's suspended " + (processes.size() == 1 ? "process" : "processes"),
                ExternalCommand.resumeProcesses(group, processes));
    }
}
