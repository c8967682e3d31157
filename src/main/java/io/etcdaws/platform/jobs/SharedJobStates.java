package io.etcdaws.platform.jobs;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;

/** The latest state of each job, for the other jobs and the rounds. Thread-safe. */
public final class SharedJobStates {
    private final Map<ActorRef<JobRunner.Command>, Predicate<Object>> followers = new LinkedHashMap<>();
    private volatile Map<Class<?>, Object> states = Map.of();

    public Map<Class<?>, Object> all() {
        return states;
    }

    synchronized void follow(ActorRef<JobRunner.Command> runner, Predicate<Object> follows) {
        followers.put(runner, follows);
    }

    /** Returns whether the state is new. If so, it wakes the jobs that follow it. */
    public synchronized boolean publish(Object state) {
        if (state.equals(states.get(state.getClass()))) {
            return false;
        }
        Map<Class<?>, Object> next = new HashMap<>(states);
        next.put(state.getClass(), state);
        states = Collections.unmodifiableMap(next);
        followers.forEach((runner, follows) -> {
            if (follows.test(state)) {
                runner.tell(new JobRunner.Wake());
            }
        });
        return true;
    }
}
