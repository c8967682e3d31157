package io.etcdaws.node.setup.commands;

import static io.etcdaws.node.setup.FakeHost.program;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.Machine;
import io.etcdaws.node.ProgramRunner.Result;
import io.etcdaws.node.setup.FakeHost;
import io.etcdaws.platform.ProblemIOException;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Fails or interrupts each call of {@code setup} that changes something, one in each run, and compares the machine with before. */
class SetupFaultsTest {
    enum Start {
        BLANK,
        MEMBER,
        FIRST_RELEASE
    }

    @TempDir
    Path directory;

    private String oldRelease;
    private String newRelease;
    private Map<String, Path> downloads;

    /** Also has the state of units and mounts. */
    private final class Bench {
        final SetupFixture setup = new SetupFixture(Files.createTempDirectory(directory, "machine"));
        final FakeHost host = setup.host;
        final Set<String> facts = new TreeSet<>();
        final Map<String, String> loaded = new TreeMap<>();
        final String options;
        int process;
        int changes;

        Bench(Start start) throws IOException {
            host.downloads.putAll(downloads);
            host.write("/etc/fstab", "# table\n");
            host.write("/dev/b", start == Start.BLANK ? "\0".repeat(1 << 20) : "");
            host.write("/proc/1/exe", program("amd", "etcd Version: 3.5.16"));
            host.write("/proc/2/exe", program("amd", "etcd Version: 3.6.18"));
            host.prints("date", "9999999999");
            host.on("systemctl", this::systemctl);
            host.on("mountpoint", _ -> answer(facts.contains("mounted")));
            host.on("mount ", _ -> answer(facts.add("mounted")));
            host.on("umount", _ -> answer(facts.remove("mounted")));
            host.on("/opt/etcd-aws/etcd-aws restart-etcd", _ -> answer(++process > 1));
            host.on("renew", _ -> {
                host.machine.put(
                        "/etc/etcd-aws/pki/node.pem", host.read("/etc/etcd-aws/setup.options"), Machine.Access.PUBLIC);
                return answer(true);
            });
            systemctl(List.of("systemctl", "daemon-reload"));
            if (start != Start.BLANK) {
                setup.succeeds("--tls-authority /ca " + oldRelease);
                host.write("/var/lib/etcd/member/snap/db", "data");
            }
            if (start == Start.FIRST_RELEASE) {
                Files.move(
                        host.machine.path("/etc/etcd-aws/setup.options"),
                        host.machine.path("/etc/etcd-aws/install.options"),
                        StandardCopyOption.REPLACE_EXISTING);
                host.write("/etc/systemd/system/etcd-aws.service", "old unit");
                systemctl(List.of("systemctl", "daemon-reload"));
            }
            options = "--ec2-clock --metrics --set A=b "
                    + switch (start) {
                        case BLANK ->
                            "--data-device /dev/b --tls-authority /ca --tls-client /client --signal etcd/Group "
                                    + oldRelease;
                        case MEMBER ->
                            "--again --etcd-set ETCD_A=b --set ETCD_AWS_SNAPSHOT_LOCATION=file:///b --restart-etcd 5m "
                                    + newRelease;
                        case FIRST_RELEASE -> "--again --role once";
                    };
        }

        private Result systemctl(List<String> command) throws IOException {
            List<String> words =
                    command.stream().filter(word -> !word.startsWith("-")).toList();
            String last = words.getLast();
            return switch (words.get(1)) {
                case "show" ->
                    new Result(
                            0,
                            words.contains("MainPID")
                                    ? String.valueOf(process)
                                    : loaded.containsKey(last) ? "active" : "",
                            "");
                case "is-enabled" -> answer(facts.contains(last));
                case "is-active" -> answer(process > 0);
                case "daemon-reload" -> {
                    loaded.put(
                            "units",
                            host.files().keySet().stream()
                                    .filter(name -> name.matches("etc/systemd/system/(?!(.*/)?\\.).*"))
                                    .toList()
                                    .toString());
                    yield answer(true);
                }
                default -> {
                    for (String unit : words.subList(2, words.size())) {
                        change(words.get(1), unit);
                        if (command.contains("--now")) {
                            change("stop", unit);
                        }
                    }
                    yield answer(true);
                }
            };
        }

        private void change(String verb, String unit) throws IOException {
            String settings = host.machine.read("/etc/etcd-aws/etcd-aws.env").orElse("");
            switch (verb) {
                case "enable" -> facts.add(unit);
                case "disable" -> facts.remove(unit);
                case "stop" -> loaded.remove(unit);
                case "start" -> loaded.putIfAbsent(unit, settings);
                case "restart" -> loaded.put(unit, settings);
                default -> loaded.replace(unit, settings);
            }
            process = Math.max(process, loaded.containsKey("etcd.service") ? 1 : 0);
        }

        List<Object> state() throws IOException {
            return List.of(files(), Set.copyOf(facts), Map.copyOf(loaded), process);
        }

        Map<String, String> files() throws IOException {
            Map<String, String> files = host.files();
            files.keySet().removeIf(name -> name.startsWith("dev/"));
            return files;
        }

        /** A call that fails has no effect, and one that is interrupted has it all. */
        void breakCall(int number, boolean interrupts) {
            host.fault = real -> command -> {
                if (Threads.isCancelled()) {
                    throw Threads.cancelled();
                }
                if (String.join(" ", command).matches("(" + SetupFixture.READING + ").*") || ++changes != number) {
                    return real.to(command);
                }
                if (!interrupts) {
                    throw new ProblemIOException(ProblemText.unchanged("it broke"));
                }
                real.to(command);
                throw Threads.cancelled();
            };
        }
    }

    private static Result answer(boolean yes) {
        return new Result(yes ? 0 : 1, "", "");
    }

    @BeforeEach
    void packReleases() throws IOException {
        FakeHost packer = new FakeHost(directory);
        oldRelease = packer.release("/old", program("amd", "etcd Version: 3.5.16"));
        newRelease = packer.release("/new", program("amd", "etcd Version: 3.6.18"));
        downloads = packer.downloads;
    }

    /** Only the last calls, which come when etcd may have started with the changes, leave them in place. */
    @ParameterizedTest
    @CsvSource({
        "BLANK, false, 4",
        "BLANK, true, 4",
        "MEMBER, false, 0",
        "MEMBER, true, 1",
        "FIRST_RELEASE, false, 0",
        "FIRST_RELEASE, true, 0"
    })
    @Tag("slow")
    void aNodeChangesWhollyOrNotAtAllAndTheRunCanBeRepeated(Start start, boolean interrupts, int lastCalls)
            throws IOException {
        Bench whole = new Bench(start);
        whole.breakCall(0, false);
        whole.setup.succeeds(whole.options);
        assertTrue(whole.changes > 15, whole.host.calls::toString);

        Bench bench = new Bench(start);
        List<Object> before = bench.state();
        for (int call = 1; call <= whole.changes - lastCalls; call++) {
            bench.changes = 0;
            bench.breakCall(call, interrupts);
            bench.setup.fails(bench.options, 1, "This node is as it was before");
            assertEquals(before, bench.state(), bench.host.calls::toString);
            assertFalse(bench.setup.lines.results().contains("was changed"));
            assertFalse(bench.setup.lines.results().contains("the directory"));
        }
        bench.setup.succeeds(bench.options);
        assertEquals(whole.state(), bench.state());

        for (int call = whole.changes - lastCalls + 1; call <= whole.changes; call++) {
            Bench late = new Bench(start);
            late.breakCall(call, interrupts);
            late.setup.fails(late.options, 1, "The changes stay: ");
            assertTrue(late.files().entrySet().containsAll(whole.files().entrySet()));
            late.setup.succeeds(late.options);
            assertEquals(whole.loaded, late.loaded);
        }
    }

    @Test
    void aWayBackThatFailsIsNamedAndTheRestIsUndone() throws IOException {
        Bench bench = new Bench(Start.MEMBER);
        List<Object> before = bench.state();
        bench.host.exits("systemctl daemon-reload", 1);

        bench.setup.fails(bench.options, 1, "Going back has partly failed: systemctl daemon-reload failed");
        assertEquals(before, bench.state());
    }

    @Test
    void anEtcdThatStartsDuringTheRunKeepsItsNewProgram() throws IOException {
        Bench bench = new Bench(Start.MEMBER);
        bench.host.on("renew", _ -> answer(++bench.process == 0));

        bench.setup.fails(bench.options, 1, "etcd has started meanwhile");
        assertEquals(program("amd", "etcd Version: 3.6.18"), bench.host.read("/usr/local/bin/etcd"));
    }
}
