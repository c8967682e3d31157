package io.etcdaws.node.setup.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.node.setup.FakeHost;
import io.etcdaws.startup.wiring.CommandLines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Runs {@code setup} on a {@link FakeHost}. */
final class SetupFixture {
    static final String READING =
            "setpriv |grep |nproc|id |uname |findmnt |mountpoint |blkid |lsblk |date |curl |fetch |systemctl (show|cat|-q is-)|.* (--)?version|.* haproxy -v";

    final SurveyedGroup group = new SurveyedGroup();
    final FakeHost host;
    final CommandLines lines;

    SetupFixture(Path directory) throws IOException {
        FakeHost fake = new FakeHost(directory);
        host = fake;
        lines = new CommandLines(() -> List.of(new SetupCommand(fake, (_, _, _) -> fake.cluster.orElse(group))));
    }

    /** Returns what it has said, and forgets the calls of earlier runs. */
    String succeeds(String options) {
        host.calls.clear();
        assertEquals(0, host.clock.run(() -> lines.run("setup " + options)).code(), lines.errors());
        return lines.errors();
    }

    void fails(String options, int code, String reason) {
        host.calls.clear();
        assertEquals(
                code,
                host.clock
                        .run(() -> lines.run("setup --output json " + options))
                        .code(),
                lines.results());
        assertTrue((lines.results() + lines.errors()).contains(reason), lines.results() + lines.errors());
    }

    void refuses(String options, int code, String reason) throws IOException {
        Map<String, String> before = host.files();
        fails(options, code, reason);
        assertUnchanged(before);
    }

    void assertUnchanged(Map<String, String> before) throws IOException {
        assertEquals(before, host.files());
        assertEquals(
                List.of(),
                host.calls.stream()
                        .filter(call -> !call.matches("(" + READING + ").*"))
                        .toList());
    }
}
