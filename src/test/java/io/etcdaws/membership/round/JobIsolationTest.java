package io.etcdaws.membership.round;

import static io.etcdaws.Samples.instance;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.OneThread;
import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.check.Finding;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.startup.wiring.FaultyJobs;
import io.etcdaws.startup.wiring.PeriodicMode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** No job delays a round, a notice or a heartbeat. All actors run on the test's thread, so one that waited for a job would hang the test. */
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class JobIsolationTest extends PeriodicFixture {
    private final CompletableFuture<RunResult> result = new CompletableFuture<>();

    /** Each job alone, and all at once. */
    static Stream<Arguments> faults() {
        return Stream.concat(FaultyJobs.names().stream().map(List::of), Stream.of(FaultyJobs.names()))
                .flatMap(names -> Stream.of(
                        Arguments.of(names, Finding.Kind.JOB_STALLED), Arguments.of(names, Finding.Kind.JOB_FAILED)));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void roundsNoticesAndHeartbeatsGoOnAlsoAcrossAReloadAndAStop(List<String> names, Finding.Kind kind) {
        try (FaultyJobs faulty = new FaultyJobs(names, kind == Finding.Kind.JOB_STALLED)) {
            ActorRef<PeriodicMode.Command> periodic = startPeriodicMode(faulty);
            firstRound(faulty, names);
            scannedAfter(last().timing().nextIn(), THREE_TAGGED);
            fileIsUnchanged();
            assertTrue(last().converged());

            if (kind == Finding.Kind.JOB_STALLED) {
                pass(Duration.ofHours(2));
                scanned(THREE_TAGGED);
                fileIsUnchanged();
            }
            names.forEach(name -> await(() -> faulty.conditions.all().stream()
                    .anyMatch(it -> it.kind() == kind && it.message().contains("'" + name + "'"))));

            faulty.caught.clear();
            periodic.tell(new PeriodicMode.Reload());
            firstRound(faulty, names);
            aNoticeStartsARoundAndHeartbeats();

            periodic.tell(new PeriodicMode.Stop());
            pass(Duration.ofMillis(2500));
            assertEquals(ExitCode.DONE, result.join().exitCode());
        }
    }

    private void firstRound(FaultyJobs faulty, List<String> names) {
        identified();
        scanned(THREE_TAGGED);
        fileIsUnchanged();
        names.forEach(name -> await(() -> faulty.caught.contains("job-" + name)));
    }

    private void aNoticeStartsARoundAndHeartbeats() {
        ScalingGroup leaving = tagged(
                2,
                instance("i-0000000a", "10.0.0.1", "Terminating:Wait", InstanceState.RUNNING),
                instance(2),
                instance(3));
        noticed(TerminationNotice.Kind.TERMINATING);
        pass(Duration.ZERO);
        scanned(leaving);
        expectChange().replyTo().tell(new ChangeOutcome.Refused("unhealthy cluster", false));
        for (int beat = 0; beat < 2; beat++) {
            pass(LifecycleHookKeeper.BETWEEN_HEARTBEATS);
            groupActions.asked("hold TERMINATING").complete("held");
        }
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(2))
                .atMost(Duration.ofMinutes(1))
                .until(condition);
    }

    private ActorRef<PeriodicMode.Command> startPeriodicMode(FaultyJobs faulty) {
        return OneThread.KIT.spawn(Behaviors.setup(context -> PeriodicMode.create(
                new PeriodicMode.Parts(
                        Optional.empty(),
                        () -> savingIn("file:///second"),
                        (settings, _, outcome) -> {
                            faulty.jobs.configure(context, faulty.parts(settings, clock));
                            return reconciler(Mode.PERIODIC, faulty.jobs, outcome);
                        },
                        faulty.jobs::stop,
                        _ -> {},
                        Runnable::run),
                savingIn("file:///first"),
                result)));
    }

    private static Settings savingIn(String location) {
        return Settings.load(Defaults.PERIODIC_MODE, Map.of("ETCD_AWS_SNAPSHOT_LOCATION", location));
    }
}
