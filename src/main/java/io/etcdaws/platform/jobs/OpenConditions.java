package io.etcdaws.platform.jobs;

import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.Condition;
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
    private static final Set<Condition.Kind> REPEATED =
            Set.of(Condition.Kind.RECORDING_BEHIND, Condition.Kind.JOB_FAILED);

    /** Must not block. */
    public interface Listener {
        void changed(List<Condition> begun, List<Condition> ended);
    }

    private final Map<String, List<Condition>> bySource = new LinkedHashMap<>(Map.of(OF_ROUNDS, List.of()));
    private final List<Listener> listeners = new ArrayList<>();
    private volatile List<Condition> all = List.of();

    private final Logger log;
    private final Function<Condition, Optional<Problem>> shown;

    public OpenConditions() {
        this(it -> Optional.of(it.problem()));
    }

    /** The function gives the warning for a condition, or empty if the log needs none. */
    public OpenConditions(Function<Condition, Optional<Problem>> shown) {
        this(LoggerFactory.getLogger(OpenConditions.class), shown);
    }

    private OpenConditions(Logger log, Function<Condition, Optional<Problem>> shown) {
        this.log = log;
        this.shown = shown;
    }

    /** For a command that prints them itself. */
    public static OpenConditions unlogged() {
        return new OpenConditions(NOPLogger.NOP_LOGGER, _ -> Optional.empty());
    }

    /** The one to begin with comes first. One that another one explains refers to it, in place of its own fix. */
    public List<Condition> all() {
        return all;
    }

    public synchronized void listen(Listener listener) {
        listeners.add(listener);
    }

    /** Replaces all conditions of the rounds, or of one job. */
    public synchronized void set(String source, List<Condition> found) {
        List<Condition> before = bySource.getOrDefault(source, List.of());
        if (before.equals(found)) {
            return;
        }
        bySource.put(source, List.copyOf(found));
        List<Condition> earlier = all;
        all = FindingCauses.relateConditions(
                bySource.values().stream().flatMap(List::stream).toList());
        List<Condition> added = without(found, before);
        List<Condition> begun = all.stream()
                .filter(it -> added.stream().anyMatch(other -> saysTheSame(it, other)) || hasLostItsCause(it, earlier))
                .toList();
        List<Condition> ended = without(before, found);
        begun.forEach(it -> shown.apply(it)
                .ifPresent(problem -> log.warn(
                        "{}", problem.withRemark("condition " + it.kind().label()))));
        ended.forEach(it -> log.info("resolved: {}", it.message()));
        listeners.forEach(listener -> listener.changed(begun, ended));
    }

    /** Its own fix applies from now on, and the log may not have it yet. */
    private static boolean hasLostItsCause(Condition open, List<Condition> earlier) {
        return open.rank() != Condition.Rank.CONSEQUENCE
                && earlier.stream().anyMatch(it -> it.rank() == Condition.Rank.CONSEQUENCE && saysTheSame(it, open));
    }

    private static boolean saysTheSame(Condition one, Condition other) {
        return one.kind() == other.kind() && one.message().equals(other.message());
    }

    private static List<Condition> without(List<Condition> some, List<Condition> others) {
        return some.stream()
                .filter(one -> others.stream().noneMatch(other -> isSame(one, other)))
                .toList();
    }

    private static boolean isSame(Condition one, Condition other) {
        return REPEATED.contains(one.kind()) ? one.kind() == other.kind() : one.equals(other);
    }
}
