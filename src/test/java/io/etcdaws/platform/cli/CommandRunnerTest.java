package io.etcdaws.platform.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.startup.wiring.CommandLines;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandRunnerTest {
    private record Failing(Kind kind) implements Command {
        @Override
        public CommandUsage usage() {
            return CommandUsage.of("ask", "Ask etcd.").withOptions(CommonOptions.OUTPUT);
        }

        @Override
        public CommandReport run(CommandSession session) {
            throw new EtcdException(kind, "POST http://10.0.0.1:2379/v3/kv/range");
        }
    }

    @ParameterizedTest
    @CsvSource({"CONNECTION_REFUSED, true", "BROKEN, true", "TIMED_OUT, true", "INVALID, false"})
    void advisesStatusIfAMemberDoesNotAnswer(Kind kind, boolean isAdvised) {
        CommandLines lines = new CommandLines(() -> List.of(new Failing(kind)));

        assertEquals(ExitCode.ETCD_REFUSED, lines.run("ask --output json"), lines.errors());
        assertEquals(isAdvised, lines.results().contains("etcd-aws status"), lines.results());
    }
}
