package io.etcdaws.platform.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.startup.wiring.CommandLines;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    private record Refusing(String name) implements MutatingCommand<String> {
        @Override
        public CommandUsage usage() {
            return CommandUsage.of(name, "Refuse.");
        }

        @Override
        public String plan(CommandSession session) throws CommandFailedException {
            throw new CommandFailedException(
                    ExitCode.REFUSED,
                    "no",
                    Fix.of("change", EtcdAwsCommand.DEFRAG)
                            .then("preview", EtcdAwsCommand.RESTART_ETCD_DRY_RUN)
                            .then("read", () -> List.of("etcd-aws", "ask"))
                            .then("of another program", () -> List.of("etcdctl", "defrag")));
        }

        @Override
        public CommandReport describe(String plan) {
            return CommandReport.NOTHING;
        }

        @Override
        public CommandReport apply(String plan, CommandSession session) {
            return CommandReport.NOTHING;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --dry-run"})
    void onlyADryRunAdvisesDryRuns(String option) {
        CommandLines lines = new CommandLines(
                () -> List.of(new Refusing("defrag"), new Refusing("restart-etcd"), new Failing(Kind.INVALID)));

        assertEquals(ExitCode.REFUSED, lines.run("restart-etcd --output json" + option), lines.errors());

        assertEquals(
                List.of(
                        "etcd-aws defrag" + option,
                        "etcd-aws restart-etcd --dry-run",
                        "etcd-aws ask",
                        "etcdctl defrag"),
                lines.json().getAsJsonObject().getAsJsonArray("advice").asList().stream()
                        .map(step -> step.getAsJsonObject().get("command").getAsString())
                        .toList());
    }
}
