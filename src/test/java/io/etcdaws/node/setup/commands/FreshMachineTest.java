package io.etcdaws.node.setup.commands;

import io.etcdaws.node.setup.FakeHost;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a machine on which {@code setup} has not run yet. */
abstract class FreshMachineTest {
    SetupFixture setup;
    FakeHost host;

    @BeforeEach
    final void createMachine(@TempDir Path directory) throws IOException {
        setup = new SetupFixture(directory);
        host = setup.host;
    }
}
