package io.etcdaws.backup.restore.rules;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Says who may act in a restored cluster. {@link NewestStateRules} decides.
 *
 * @param newest the newest state, or empty if none is known that is later than the data
 * @param untilStop whether the restore reads the leases and users again when it has stopped etcd
 */
public record LeasesAndUsers(Optional<RestoreCandidate> newest, boolean untilStop, Leases leases, Users users) {
    private static final int MOST_NAMES = 20;

    /** Says where the leases or the users come from. */
    public enum Origin {
        NEWEST,
        DATA,
        /** All leases end. */
        NONE
    }

    /** {@code kept} are the keys that have a lease or had one, and stay as they are now, and {@code ended} those that only the data has. */
    public record Leases(Origin from, LeasedKeySummary kept, LeasedKeySummary ended) {}

    /** {@code exist} is false if neither the data nor the newest state has a user or a role. */
    public record Users(
            Origin from,
            boolean exist,
            boolean requiresLogin,
            boolean dataRequiresLogin,
            List<UserDifference> users,
            List<UserDifference> roles) {}

    /** Returns whether the data or the newest state has a key with a lease, or a user. Most of the plan is silent otherwise. */
    public boolean exist() {
        return !leases.kept.isEmpty() || !leases.ended.isEmpty() || users.exist;
    }

    boolean takesAny() {
        return leases.from == Origin.NEWEST || users.from == Origin.NEWEST;
    }

    public LeasesAndUsers readAgainAtStop(boolean is) {
        return new LeasesAndUsers(newest, is && takesAny(), leases, users);
    }

    public LeasesAndUsers requiringLogin() {
        return new LeasesAndUsers(
                newest,
                untilStop,
                leases,
                new Users(users.from, true, true, users.dataRequiresLogin, users.users, users.roles));
    }

    /** Returns the lines of the plan. {@code isLatest} says whether the operator has asked for the group's newest data. */
    public List<String> lines(RestoreCandidate data, boolean isLatest) {
        List<String> lines = new ArrayList<>();
        if (exist() && newest.isEmpty() && !isLatest) {
            lines.add("No newer state of this data's cluster is known, so its own leases and users count");
        } else if (exist() && takesAny()) {
            lines.add(staying() + " stay as they are in " + newest.orElseThrow()
                    + (untilStop ? ", and follow the cluster until it stops" : ""));
        }
        addLeases(newest.orElse(data), lines);
        addUsers(lines);
        return lines;
    }

    private String staying() {
        if (leases.from != Origin.NEWEST) {
            return "Users, roles and authentication";
        }
        return users.from == Origin.NEWEST
                ? "Leases, their keys, users, roles and authentication"
                : "Leases and their keys";
    }

    private void addLeases(RestoreCandidate state, List<String> lines) {
        if (leases.from == Origin.NONE) {
            lines.add("All leases end. Keys with a lease that are deleted: " + leases.ended);
            return;
        }
        if (!leases.kept.isEmpty()) {
            lines.add("Keys with a lease that stay: " + leases.kept);
        }
        if (!leases.ended.isEmpty()) {
            lines.add("Keys with a lease that do not come back: " + leases.ended);
        }
        if (!leases.kept.isEmpty() && !state.isOnNode() && !untilStop) {
            lines.add("If a lock has changed hands after revision "
                    + state.version().revision() + ", two clients can hold it. To prevent that, add "
                    + RestoreOption.REVOKE_LEASES);
        }
    }

    private void addUsers(List<String> lines) {
        boolean stay = users.from == Origin.NEWEST;
        addNames("Users", users.users, lines);
        addNames("Roles", users.roles, lines);
        if (stay && users.requiresLogin != users.dataRequiresLogin) {
            lines.add(
                    users.requiresLogin
                            ? "Authentication stays on, although the restored data has it off"
                            : "Authentication stays off, although the restored data has it on");
        }
        if (!users.users.isEmpty() || !users.roles.isEmpty()) {
            lines.add(
                    stay
                            ? "To take the users and roles back, too, add " + RestoreOption.OLD_USERS
                            : "These changes of users and roles are taken back");
        }
    }

    private static void addNames(String kind, List<UserDifference> names, List<String> lines) {
        if (!names.isEmpty()) {
            lines.add(kind + " that have changed since the snapshot: "
                    + names.stream().limit(MOST_NAMES).map(Object::toString).collect(Collectors.joining(", "))
                    + (names.size() > MOST_NAMES ? ", and " + (names.size() - MOST_NAMES) + " more" : ""));
        }
    }
}
