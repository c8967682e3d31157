package io.etcdaws.startup.wiring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.round.RunResult;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.jobs.OpenConditions;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StaleFileWatcherTest {
    @Test
    void endsPeriodicModeOnlyIfTheCodeThatFailsToLoadWasReplaced(@TempDir Path directory) throws IOException {
        File jar = Files.createFile(directory.resolve("etcd-aws.jar")).toFile();
        List<PeriodicMode.Command> told = new ArrayList<>();
        StaleFileWatcher watcher = new StaleFileWatcher(told::add, new OpenConditions(), List.of(jar));
        RunResult stopped = new RunResult(ExitCode.DONE, "stopped");

        watcher.codeFailedToLoad();
        assertTrue(jar.setLastModified(1000));
        assertEquals(List.of(), told);
        assertEquals(stopped, watcher.resultOf(stopped));

        watcher.codeFailedToLoad();
        assertEquals(List.of(new PeriodicMode.Stop()), told);
        assertEquals(ExitCode.FAILED, watcher.resultOf(stopped).exitCode());
    }
}
