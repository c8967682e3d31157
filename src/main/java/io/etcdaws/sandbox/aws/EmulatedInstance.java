package io.etcdaws.sandbox.aws;

import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An emulated instance.
 *
 * @param number counts all launched instances
 * @param lifecycle empty after it has left the group
 * @param state its state in EC2, such as {@code running}
 * @param since when it reached its lifecycle state
 * @param endedAt when its stop or termination began in EC2
 */
public record EmulatedInstance(
        int number,
        String address,
        String zone,
        String lifecycle,
        String state,
        Instant since,
        Instant launchedAt,
        Optional<Instant> endedAt) {
    static final String PENDING = "Pending";
    static final String PENDING_WAIT = "Pending:Wait";
    static final String IN_SERVICE = "InService";
    static final String STANDBY = "Standby";
    static final String TERMINATING = "Terminating";
    static final String TERMINATING_WAIT = "Terminating:Wait";
    static final String TERMINATING_PROCEED = "Terminating:Proceed";
    static final String RETURNING_WAIT = "Warmed:Pending:Wait";
    static final String WARMED = "Warmed:Running";
    static final String RUNNING = "running";
    static final String STOPPED = "stopped";
    static final String SHUTTING_DOWN = "shutting-down";
    static final String TERMINATED = "terminated";

    private static final Pattern ID = Pattern.compile("\\bi-(\\p{XDigit}{8})\\b");

    public EmulatedInstance(int number, String address, String zone, String lifecycle, String state, Instant since) {
        this(number, address, zone, lifecycle, state, since, since, Optional.empty());
    }

    public String id() {
        return String.format("i-%08x", number);
    }

    public String volume() {
        return String.format("vol-%08x", number);
    }

    /** Returns the text with the short names of the nodes in place of their instance ids. */
    public static String withNodeNames(String text) {
        return ID.matcher(text).replaceAll(id -> "node " + Long.parseLong(id.group(1), 16));
    }

    /** The address in a subnet with IPv6. It ends with the digits of the IPv4 address, as in {@code fd00::77:0:1}. */
    public String ipv6Address() {
        return "fd00::" + address.substring(address.indexOf('.') + 1).replace('.', ':');
    }

    boolean runs() {
        return state.equals(RUNNING);
    }

    /** Also while it shuts down. */
    public boolean isOn() {
        return runs() || state.equals(SHUTTING_DOWN);
    }

    public boolean inGroup() {
        return !lifecycle.isEmpty();
    }

    public boolean inService() {
        return runs() && lifecycle.equals(IN_SERVICE);
    }

    boolean inWarmPool() {
        return lifecycle.startsWith("Warmed:");
    }

    /** Whether it is or will be in service. */
    boolean counts() {
        return !over() && target().equals(IN_SERVICE);
    }

    boolean over() {
        return isOver(state);
    }

    private static boolean isOver(String state) {
        return state.equals(SHUTTING_DOWN) || state.equals(TERMINATED);
    }

    /** The target lifecycle state. */
    String target() {
        if (inWarmPool()) {
            return WARMED;
        }
        if (lifecycle.equals(STANDBY)) {
            return STANDBY;
        }
        return lifecycle.isEmpty() || lifecycle.startsWith(TERMINATING) ? "Terminated" : IN_SERVICE;
    }

    EmulatedInstance moved(String newLifecycle, String newState, Instant now) {
        Instant began = over() || newState.equals(state) ? endedAt.orElse(now) : now;
        Optional<Instant> ended = isOver(newState) || newState.equals(STOPPED) ? Optional.of(began) : Optional.empty();
        return new EmulatedInstance(number, address, zone, newLifecycle, newState, now, launchedAt, ended);
    }
}
