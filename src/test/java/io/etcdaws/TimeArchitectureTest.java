package io.etcdaws;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaAccess;
import io.etcdaws.platform.os.Threads;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Enforces that the program tells the time and sleeps only through {@link Threads}, so that tests can replace the time. */
@Tag("thorough")
class TimeArchitectureTest {

    @Test
    void onlyThreadsReadsTheWallClock() {
        assertEquals(
                Set.of("Threads$Scheduler"),
                usersOf("java.time.*[.]now\\(.*|java.time.(Clock|InstantSource).(system|tick).*"
                        + "|java.lang.System.currentTimeMillis.*|java.util.Date.<init>\\(\\)"));
    }

    @Test
    void onlyThreadsReadsTheMonotonicClock() {
        assertEquals(Set.of("Threads$OfMachine"), usersOf("java.lang.System.nanoTime.*"));
    }

    @Test
    void onlyThreadsSleeps() {
        assertEquals(
                Set.of("ChildProcess"), // It waits for the end of a real process, even in a cancelled thread.
                usersOf("java.*[.]((Thread|TimeUnit).sleep|LockSupport.park).*"));
    }

    @Test
    void fewClassesBypassTheTimeOfATest() {
        assertEquals(
                Set.of(
                        "Threads",
                        "ActorAssembly", // The wiring gives it to actors and jobs. Tests pass in another one.
                        "PeriodicAssembly",
                        "RunCommand",
                        "ChildProcess", // A real process takes real time.
                        "UserTime"), // It keeps one time for the whole process.
                usersOf(".*[.]Threads.REAL"));
    }

    /** Finds calls, method references, and uses of a field. Leaves out the sandbox, which uses the program only from outside. */
    private static Set<String> usersOf(String member) {
        Predicate<String> isMeant = Pattern.compile(member).asMatchPredicate();
        return ArchitectureTest.PROGRAM.stream()
                .filter(type -> !type.getPackageName().startsWith("io.etcdaws.sandbox"))
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(access -> isMeant.test(access.getTarget().getFullName()))
                .map(JavaAccess::getOriginOwner)
                .map(type -> type.getName().substring(type.getPackageName().length() + 1))
                .collect(Collectors.toSet());
    }
}
