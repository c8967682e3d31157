package io.etcdaws.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.Recorder.Transition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Base class for tests of periodic mode that share one live group. Each test starts and finishes with a converged
 * group. They share it because forming a group takes longer than most tests.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class SharedGroupTest {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    public static Path directory = Path.of("unset");

    private @Nullable LiveGroup live;
    private boolean whole;
    private int before;

    /** The group of all tests of this class. */
    public LiveGroup live() {
        return Objects.requireNonNull(live);
    }

    /** How the member list has changed since this test began. */
    public List<Transition> transitions() {
        List<Transition> all = live().recorder().transitions();
        return all.subList(before, all.size());
    }

    public abstract LiveGroup make() throws IOException;

    @BeforeAll
    void form() throws IOException {
        live = make();
        live.formed().enableHooks();
        whole = true;
    }

    @BeforeEach
    void begin() {
        assertTrue(whole, "an earlier test has left the group in disorder");
        whole = false;
        before = live().recorder().transitions().size();
    }

    @AfterEach
    void leaveItWhole() {
        live().awaitConverged();
        assertEquals(List.of(), live().violations());
        whole = true;
    }

    @AfterAll
    void end() {
        try {
            live().verify();
        } finally {
            live().close();
        }
    }
}
