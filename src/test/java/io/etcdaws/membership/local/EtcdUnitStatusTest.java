package io.etcdaws.membership.local;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.etcd.LocalEtcdEvidence.End;
import io.etcdaws.model.etcd.LocalEtcdEvidence.Unit;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The texts are those of systemd 252. */
class EtcdUnitStatusTest {
    private static final String NEXT_START =
            "ActiveState=activating\nSubState=start-pre\nResult=success\nExecMainCode=0\n";

    private static String ended(String how, String result) {
        return """
                etcd.service: Main process exited, %s
                etcd.service: Failed with result '%s'.
                etcd.service: Scheduled restart job, restart counter is at 1.
                Starting etcd.service...
                """.formatted(how, result);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            code=killed, status=9/KILL   | signal    | KILLED        | 9/KILL
            code=killed, status=9/KILL   | oom-kill  | OUT_OF_MEMORY | 9/KILL
            code=dumped, status=4/ILL    | core-dump | SIGNAL        | 4/ILL
            code=exited, status=203/EXEC | exit-code | EXIT_CODE     | 203/EXEC
            """)
    void theJournalKnowsTheEndThatTheUnitHasForgotten(String how, String result, End.Kind kind, String status) {
        String logged = ended("code=exited, status=1/FAILURE", "exit-code")
                + ended(how, result).repeat(2)
                + "etcd.service: Control process exited, code=exited, status=7/NOTRUNNING\n";

        assertEquals(Optional.of(new End(kind, status, 2)), new EtcdUnitStatus(NEXT_START, logged).lastEnd());
    }

    @Test
    void aStopEndsASeriesOfFailures() {
        String logged = ended("code=killed, status=9/KILL", "signal") + "etcd.service: Deactivated successfully.\n";

        assertEquals(
                End.Kind.CLEAN,
                new EtcdUnitStatus(NEXT_START, logged).lastEnd().orElseThrow().kind());
    }

    @Test
    void withoutTheJournalOnlyTheUnitTells() {
        String failed = "Result=oom-kill\nExecMainCode=2\nExecMainStatus=9\n";

        assertEquals(Optional.of(new End(End.Kind.OUT_OF_MEMORY, "9", 1)), new EtcdUnitStatus(failed, "").lastEnd());
        assertEquals(Optional.empty(), new EtcdUnitStatus(NEXT_START, "").lastEnd());
    }

    @Test
    void infinityIsNoLimit() {
        assertEquals(
                new Unit("activating", "start-pre", OptionalLong.of(104_857_600)),
                new EtcdUnitStatus(NEXT_START + "MemoryMax=104857600\nMemoryLimit=infinity\n", "").unit());
        assertEquals(
                OptionalLong.empty(),
                new EtcdUnitStatus("MemoryMax=infinity\n", "").unit().memoryLimitBytes());
    }
}
