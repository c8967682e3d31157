package io.etcdaws.platform.jobs;

import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.FindingCauses;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLogger;

/** The conditions that the rounds and the jobs have found. Logs the beginning and the end of each. Thread-safe. */
public final class OpenConditions {
    public static final String OF_ROUNDS = "rounds";

    /** Their reason may differ in every attempt, which is no news. */
    private static final Set<Finding.Kind> REPEATED = Set.of(Finding.Kind.RECORDING_BEHIND, Finding.Kind.JOB_FAILED);

    /** Must not block. */
    public interface Listener {
        void changed(List<Finding> begun, List<Finding> ended);
    }

    private final Map<String, List<Finding>> bySource = new LinkedHashMap<>(Map.of(OF_ROUNDS, List.of()));
    private final List<Listener> listeners = new ArrayList<>();
    private volatile List<Finding> all = List.of();

    private final Logger log;
    private final Function<Finding, Optional<Problem>> shown;

    public OpenConditions() {
        this(it -> Optional.of(it.problem()));
    }

    /** The function gives the warning for a condition, or empty if the log needs none. */
    public OpenConditions(Function<Finding, Optional<Problem>> shown) {
        this(LoggerFactory.getLogger(OpenConditions.class), shown);
    }

    private OpenConditions(Logger log, Function<Finding, Optional<Problem>> shown) {
        this.log = log;
        this.shown = shown;
    }

    /** For a command that prints them itself. */
    public static OpenConditions unlogged() {
        return new OpenConditions(NOPLogger.NOP_LOGGER, _ -> Optional.empty());
    }

    /** The one to begin with comes first. One that another one explains refers to it, in place of its own fix. */
    public List<Finding> all() {
        return all;
    }

    public synchronized void listen(Listener listener) {
        listeners.add(listener);
    }

    /** Replaces all conditions of the rounds, or of one job. */
    public synchronized void set(String source, List<Finding> found) {
        List<Finding> before = bySource.getOrDefault(source, List.of());
        if (before.equals(found)) {
            return;
        }
        bySource.put(source, List.copyOf(found));
        List<Finding> earlier = all;
        all = FindingCauses.relateConditions(
                bySource.values().stream().flatMap(List::stream).toList());
        List<Finding> added = without(found, before);
        List<Finding> begun = all.stream()
                .filter(it -> added.stream().anyMatch(other -> saysTheSame(it, other)) || hasLostItsCause(it, earlier))
                .toList();
        List<Finding> ended = without(before, found);
        begun.forEach(it -> shown.apply(it)
                .ifPresent(problem -> log.warn(
                        "{}", problem.withRemark("condition " + it.kind().label()))));
        ended.forEach(it -> log.info("resolved: {}", it.message()));
        listeners.forEach(listener -> listener.changed(begun, ended));
    }

    /** Its own fix applies from now on, and the log may not have it yet. */
    private static boolean hasLostItsCause(Finding open, List<Finding> earlier) {
        return open.rank() != Finding.Rank.CONSEQUENCE
                && earlier.stream().anyMatch(it -> it.rank() == Finding.Rank.CONSEQUENCE && saysTheSame(it, open));
    }

    private static boolean saysTheSame(Finding one, Finding other) {
        return one.kind() == other.kind() && one.message().equals(other.message());
    }

    private static List<Finding> without(List<Finding> some, List<Finding> others) {
        return some.stream()
                .filter(one -> others.stream().noneMatch(other -> isSame(one, other)))
                .toList();
    }

    private static boolean isSame(Finding one, Finding other) {
        return REPEATED.contains(one.kind()) ? one.kind() == other.kind() : one.equals(other);
    }
}
