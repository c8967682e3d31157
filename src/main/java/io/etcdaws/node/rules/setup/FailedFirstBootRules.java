package io.etcdaws.node.rules.setup;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Decides whether a failed {@code setup} gives its instance up. Otherwise the instance holds the launch hook until that expires, and
 * delays the update that corrects the cause.
 *
 * @param isSetUp whether this run or another one has left its changes. etcd may then start at any time, or wait for a restore
 * @param hasServices whether etcd or periodic mode runs, or is starting
 * @param mayHoldData the directories and disks that are not known to be empty
 */
public record FailedFirstBootRules(boolean isSetUp, boolean hasServices, List<String> mayHoldData) {
    /** Newer versions of cloud-init run all stages in the second unit. */
    private static final Pattern USER_DATA = Pattern.compile("(?m)/cloud-(final|init-main)\\.service$");

    /**
     * Whether the user data is setting up a member. An operator who runs the command can correct it, and needs the instance for that.
     *
     * @param controlGroups those of this process, one per line
     */
    public static boolean isUnderWay(SetupOptions options, String controlGroups) {
        return options.role() == NodeRole.MEMBER && options.starts() && isUserData(controlGroups);
    }

    /** Whether cloud-init runs the process with these control groups. Nothing repeats such a command. */
    public static boolean isUserData(String controlGroups) {
        return USER_DATA.matcher(controlGroups).find();
    }

    /** Why the instance must not be given up; empty if it can have neither data nor a vote. */
    public Optional<String> whyKept() {
        if (isSetUp || hasServices) {
            return Optional.of("etcd may have started here");
        }
        return mayHoldData.stream().findFirst().map(place -> place + " may have data");
    }
}
