package io.etcdaws.model.advice;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.aws.InstanceId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProblemTest {
    private static final Fix FIX = Fix.of("start etcd", ExternalCommand.START_ETCD.here())
            .then("wait a minute")
            .then(Fix.on(new InstanceId("i-00000002"), "if it exits, delete the note", ExternalCommand.delete("/a b")));

    @Test
    void printsEachCommandAloneOnItsLineAndTheRemarkBeforeTheFix() {
        assertEquals(
                """
                etcd is stopped (exit code 7). To fix: start etcd:
                  systemctl start etcd
                Wait a minute. If it exits, delete the note. Run on i-00000002:
                  rm '/a b'""",
                new Problem("etcd is stopped", FIX).withRemark("exit code 7").toString());
    }

    @Test
    void appendsNothingToTheCommandOfAQuotedProblem() {
        Problem inner = new Problem("etcd is stopped", Fix.of("start it", ExternalCommand.START_ETCD.here()));

        assertEquals(
                """
                the job failed: etcd is stopped. To fix: start it:
                  systemctl start etcd
                (exit code 7)
                To fix: correct this""",
                new Problem("the job failed: " + inner, Fix.of("correct this"))
                        .withRemark("exit code 7")
                        .toString());
    }

    @Test
    void anotherProcessReadsTheSameStepsThatWereShown() {
        assertEquals(FIX, Fix.from(FIX.shown()));
        assertEquals(
                new Fix.Shown(
                        "If it exits, delete the note",
                        "rm '/a b'",
                        List.of("rm", "/a b"),
                        "i-00000002",
                        "named",
                        true),
                FIX.shown().get(2));
    }

    @Test
    void eachCommandHasItsMachineAlsoAfterAnotherProcessHasReadIt() {
        Fix fix = Fix.of("look", EtcdAwsCommand.STATUS)
                .then("on each node, run", EtcdAwsCommand.BOOTSTRAP)
                .at(Fix.Machine.EACH)
                .then(Fix.on("the other instance", "stop it", ExternalCommand.STOP_ETCD))
                .then("wait")
                .after("first ");

        assertEquals(
                Arrays.asList("this", "each", "one", null),
                Fix.from(fix.shown()).shown().stream().map(Fix.Shown::machine).toList());
    }

    @Test
    void eachCommandSaysWhetherItLosesData() {
        Map<ShellCommand, Boolean> commands = Map.ofEntries(
                Map.entry(EtcdAwsCommand.RESTORE_LATEST, false),
                Map.entry(EtcdAwsCommand.withConfiguration(EtcdAwsCommand.RESTORE_LATEST, "/a.conf"), false),
                Map.entry(EtcdAwsCommand.asDryRun(EtcdAwsCommand.RESTORE_WHAT_IS_LEFT), false),
                Map.entry(EtcdAwsCommand.DEFRAG, false),
                Map.entry(ExternalCommand.delete("/etc/sysconfig/etcd-peers.periodic"), false),
                Map.entry(ExternalCommand.delete("/etc/sysconfig/etcd-peers.entries"), true),
                Map.entry(EtcdAwsCommand.RESTORE_WHAT_IS_LEFT, true),
                Map.entry(EtcdAwsCommand.restoreLatest(true, false), true),
                Map.entry(EtcdAwsCommand.replaceWithFile("/a.db"), true),
                Map.entry(EtcdAwsCommand.forceEmptyCluster("c1"), true),
                Map.entry(ExternalCommand.COMPACT, true),
                Map.entry(ExternalCommand.replaceInstance(new InstanceId("i-00000002")), true));

        commands.forEach((command, loses) ->
                assertEquals(loses, Fix.of("run", command).shown().getFirst().losesData(), command::line));
    }

    @Test
    void aCommandForOtherMachinesNamesEachOfThemAlsoInTheJson() {
        List<InstanceId> two = List.of(new InstanceId("i-00000002"), new InstanceId("i-00000003"));
        Fix fix = Fix.on(two, "restart it", ExternalCommand.RESTART_ETCD);

        assertEquals("restart it. Run on i-00000002 and on i-00000003:\n  systemctl restart etcd", fix.toString());
        assertEquals(
                List.of("i-00000002", "i-00000003"),
                fix.shown().stream().map(Fix.Shown::on).toList());
        assertEquals(
                "restart it. Run on that machine:",
                Fix.on(List.of(), "restart it", ExternalCommand.RESTART_ETCD)
                        .lines()
                        .getFirst());
    }
}
