package io.etcdaws.model.advice;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ShellCommandTest {
    @ParameterizedTest
    @ValueSource(strings = {"etcd prod $(id)", "it's", "`id`;*", "a\\b\n\"c\"", "~", "#1", "", "{a,b}", "!!"})
    void aShellReadsAQuotedNameAsItIs(String name) throws IOException {
        Process shell = new ProcessBuilder("sh", "-c", "printf '[%s]' " + ShellCommand.quote(name)).start();
        assertEquals("[" + name + "]", new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd-prod_1", "/var/tmp/etcd.db", "c1/2026-12-17T120000Z"})
    void aPlainNameNeedsNoQuotes(String name) {
        assertEquals(name, ShellCommand.quote(name));
    }
}
