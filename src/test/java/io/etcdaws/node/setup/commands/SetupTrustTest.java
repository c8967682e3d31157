package io.etcdaws.node.setup.commands;

import static io.etcdaws.node.setup.FakeHost.program;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.node.ProgramRunner.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What etcd's user could have put where {@code setup} reads, writes or runs something. */
@Tag("root")
class SetupTrustTest extends FreshMachineTest {
    private static final int ETCD = 65534;

    @BeforeEach
    void createMember() throws IOException {
        host.prints("id --user etcd", String.valueOf(ETCD));
        host.write("/opt/etcd-aws/etcd-aws", "");
        host.write("/etc/etcd-aws/pki/ca.pem", "");
        setup.succeeds("--ec2-clock " + host.release("/etcd", program("amd", "")));
    }

    @Test
    void aFileOrDirectoryOfThatUserIsNotObeyedRunOrWrittenTo() throws IOException {
        host.prints("systemctl show --value -p MainPID", "7");
        host.prints("date", "1");
        for (String name : List.of(
                "/etc/etcd-aws",
                "/etc/etcd-aws/setup.options",
                "/etc/etcd-aws/pki",
                "/etc/sysconfig",
                "/etc/systemd/system/etcd.service.d",
                "/opt/etcd-aws",
                "/opt/etcd-aws/etcd-aws",
                "/opt/etcd-aws/systemd/etcd.service",
                "/usr/local",
                "/usr/local/bin/etcd")) {
            Path path = Files.setAttribute(host.machine.path(name), "unix:uid", ETCD);
            setup.refuses("--again --restart-etcd 5m", 1, "user can write to " + path + ",");
            assertTrue(host.calls.stream().noneMatch(call -> call.endsWith("--version")), name);
            Files.setAttribute(path, "unix:uid", 0);
        }
    }

    @Test
    void aLinkOfThatUserAtAnyPathIsRefusedOrReplacedAndItsTargetIsNeitherShownNorChanged() throws IOException {
        Path precious = Files.setAttribute(host.write("/precious", "HUNTER=2\n"), "unix:mode", 0b100_000_000);
        String before = host.files().get("precious");
        host.write("/var/lib/etcd-aws/etcd-peers", "");
        host.write("/var/lib/etcd/before-upgrade-1.db", "");
        host.on("chown", command -> {
            assertNotEquals(precious, Path.of(command.get(2)).toRealPath());
            return new Result(0, "", "");
        });
        for (String name : host.files().keySet().stream()
                .filter(it -> it.matches("(etc|opt|run|usr|var)/.*"))
                .toList()) {
            Path path = host.machine.path(name);
            Path aside = Files.move(path, host.machine.path("/aside"));
            Files.setAttribute(Files.createSymbolicLink(path, precious), "unix:uid", ETCD, LinkOption.NOFOLLOW_LINKS);

            assertTrue(
                    host.clock
                                    .run(() -> setup.lines.run("setup --again --output json"))
                                    .code()
                            <= 1,
                    name);

            Map<String, String> after = host.files();
            assertEquals(before, after.remove("precious"), name);
            assertFalse((setup.lines.results() + setup.lines.errors() + after).contains("HUNTER"), name);
            Files.move(aside, path, StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
