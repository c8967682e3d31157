package io.etcdaws.backup.restore.rules;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Says who may act in a restored cluster. {@link NewestStateRules} decides.
 *
 * @param newest the newest state, or empty if none is known that is later than the data
 * @param replaced the state of the replaced cluster, if the users are from there
 * @param untilStop whether the restore reads the leases and users again when it has stopped etcd
 */
public record LeasesAndUsers(
        Optional<RestoreCandidate> newest,
        Optional<RestoreCandidate> replaced,
        boolean untilStop,
        Leases leases,
        Users users) {
    private static final int MOST_NAMES = 20;

    /** Says where the leases or the users come from. */
    public enum Origin {
        NEWEST,
        DATA,
        /** The data is foreign and has no users, so those of the replaced cluster stay. */
        REPLACED,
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
        return leases.from == Origin.NEWEST || users.from != Origin.DATA;
    }

    /** Returns the state whose cluster may still change what the restored cluster gets. */
    public Optional<RestoreCandidate> followed() {
        return replaced.or(() -> newest);
    }

    /** Returns the state that the users are from, or empty if they are the data's own. */
    public Optional<RestoreCandidate> sourceOfUsers() {
        return followed().filter(_ -> users.from != Origin.DATA);
    }

    public LeasesAndUsers withReplacedUsers(RestoreCandidate state, Users ofState) {
        return new LeasesAndUsers(newest, Optional.of(state), untilStop, leases, ofState);
    }

    public LeasesAndUsers readAgainAtStop(boolean is) {
        return new LeasesAndUsers(newest, replaced, is && takesAny(), leases, users);
    }

    public LeasesAndUsers requiringLogin() {
        return new LeasesAndUsers(
                newest,
                replaced,
                untilStop,
                leases,
                new Users(users.from, true, true, users.dataRequiresLogin, users.users, users.roles));
    }

    /** Returns the lines of the plan. {@code isLatest} says whether the operator has asked for the group's newest data. */
    public List<String> lines(RestoreCandidate data, boolean isLatest) {
        List<String> lines = new ArrayList<>();
        if (replaced.isPresent()) {
            newest.filter(_ -> leases.from == Origin.NEWEST)
                    .ifPresent(it -> lines.add("Leases and their keys stay as they are in " + it));
            addLeases(newest.orElse(data), lines);
            addReplacedUsers(replaced.get(), lines);
            return lines;
        }
        if (exist() && newest.isEmpty() && !isLatest) {
            lines.add("No newer state of this data's cluster is known, so its own leases and users count");
        } else if (exist() && takesAny()) {
            lines.add(staying() + " stay as they are in " + newest.orElseThrow() + following());
        }
        addLeases(newest.orElse(data), lines);
        addUsers(lines);
        return lines;
    }

    private String following() {
        return untilStop ? ", and follow the cluster until it stops" : "";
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
        if (!leases.kept.isEmpty() && !state.isOnNode() && (!untilStop || replaced.isPresent())) {
            lines.add("If a lock has changed hands after revision "
                    + state.version().revision() + ", two clients can hold it. To prevent that, add "
                    + RestoreOption.REVOKE_LEASES);
        }
    }

    private void addReplacedUsers(RestoreCandidate state, List<String> lines) {
        lines.add(
                "The data has no users, so users, roles and authentication stay as they are in " + state + following());
        addNames(
                "Users that stay",
                users.users.stream().map(UserDifference::name).toList(),
                lines);
        addNames(
                "Roles of the data that are given up",
                users.roles.stream()
                        .filter(it -> it.change() != UserDifference.Change.ADDED)
                        .map(UserDifference::name)
                        .toList(),
                lines);
        lines.add("To give up this cluster's users and roles, add " + RestoreOption.OLD_USERS);
    }

    private void addUsers(List<String> lines) {
        boolean stay = users.from == Origin.NEWEST;
        addNames("Users that have changed since the snapshot", users.users, lines);
        addNames("Roles that have changed since the snapshot", users.roles, lines);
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

    private static void addNames(String heading, List<?> names, List<String> lines) {
        if (!names.isEmpty()) {
            lines.add(heading + ": "
                    + names.stream().limit(MOST_NAMES).map(Object::toString).collect(Collectors.joining(", "))
                    + (names.size() > MOST_NAMES ? ", and " + (names.size() - MOST_NAMES) + " more" : ""));
        }
    }
}
