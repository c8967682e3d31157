package io.etcdaws.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcdaws.platform.os.ChildProcess;
import io.etcdaws.platform.os.HangingProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("thorough")
class ChildProcessRunnerTest {
    @Test
    void killsAProgramThatHangs(@TempDir Path directory) throws IOException {
        HangingProgram program = HangingProgram.withChild(directory.resolve("mount"));
        ProgramRunner programs = new ChildProcessRunner(Map.of(), _ -> Duration.ofSeconds(1));
        String name = program.file().toString();

        assertThrows(ChildProcess.TimedOut.class, () -> programs.run(name));
        program.awaitEnd();
        assertThrows(ChildProcess.TimedOut.class, () -> programs.show(List.of(name), _ -> {}));
        program.awaitEnd();
    }

    @Test
    void showsEveryLine() throws IOException {
        List<String> lines = new ArrayList<>();

        ProgramRunner.Result result =
                new ChildProcessRunner(Map.of()).show(List.of("sh", "-c", "echo a; echo >&2; printf b"), lines::add);

        assertEquals(List.of("a", "", "b"), lines);
        assertEquals(new ProgramRunner.Result(0, "a\n\nb", ""), result);
    }

    @ParameterizedTest
    @CsvSource({
        "uname -m, PT10M",
        "systemctl start etcd, PT2H",
        "/usr/local/bin/etcd-aws snapshot save, PT2H",
        "timeout 5h systemctl start etcd, P7D"
    })
    void slowWorkGetsMoreTime(String command, Duration limit) {
        assertEquals(limit, ChildProcessRunner.limitOf(List.of(command.split(" "))));
    }
}
