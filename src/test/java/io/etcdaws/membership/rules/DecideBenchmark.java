package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import java.io.File;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Measures the time and allocations of a decision. {@code scripts/benchmark} runs it. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class DecideBenchmark {
    /** Scenarios with five instances. */
    @Param({"no-change-needed.five-converged", "remove-dead-member.five-replaces"})
    public String scenario = "";

    private DecisionPolicy policy = Scene.of("a").policy();
    private Observation observation = Scene.of("a").observation();

    /** Reads the scenario. */
    @Setup
    public void read() {
        Scene scene = Scenario.read(new File("src/test/resources/scenarios/" + scenario + ".conf"))
                .scene();
        observation = scene.observation();
        policy = scene.policy();
    }

    /** Finds the cluster, and decides. */
    @Benchmark
    public Decision decide() {
        return Decider.decide(observation.with(observation.peers()), policy);
    }
}
