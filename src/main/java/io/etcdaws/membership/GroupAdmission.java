package io.etcdaws.membership;

import io.etcdaws.membership.Decision.Refuse;
import io.etcdaws.membership.Decision.Wait;
import java.util.List;
import java.util.Optional;

/** Whether the group allows this node to become a member. */
final class GroupAdmission {
    private GroupAdmission() {}

    /** Empty if it does. */
    static Optional<Decision> ofSelf(Observation observation, Rule rule) {
        InstanceId id = observation.self().id();
        Optional<Instance> self = observation.group().find(id);
        String group = observation.group().name();
        if (self.isEmpty()) {
            return Optional.of(Wait.forOthers(
                    "group " + group + " to list this instance",
                    new Reason(Rule.IDENTIFY_NODE, "AWS does not list " + id + " in its group", List.of())));
        }
        Optional<Notice> ending = observation.continuity().notice().filter(Notice::isCertain);
        if (ending.isPresent()) {
            return Optional.of(refusal(new Reason(
                    rule, "this instance is terminating", List.of(ending.get().evidence()))));
        }
        if (self.get().expected()) {
            return Optional.empty();
        }
        List<String> evidence = List.of(Describe.instance(self.get()));
        boolean warm = self.get()
                .lifecycle()
                .filter(state -> state.standing() == LifecycleState.Standing.NOT_YET)
                .isPresent();
        return Optional.of(
                warm
                        ? Wait.forOthers(
                                "this instance to leave the warm pool",
                                new Reason(rule, "this instance is in the warm pool of group " + group, evidence))
                        : refusal(new Reason(
                                rule, "group " + group + " is terminating or detaching this instance", evidence)));
    }

    private static Refuse refusal(Reason reason) {
        return new Refuse("nothing to do: the replacement of this instance will join", reason);
    }
}
