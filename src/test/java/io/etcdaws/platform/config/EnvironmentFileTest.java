package io.etcdaws.platform.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class EnvironmentFileTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "A=1\nB=x y\n",
                "A=1\nB=x y",
                "\ufeffA=1\nB=x y\n",
                "A=1\r\nB=x y\r\n",
                "A=1\rB=x y\r",
                "  A=1\n\tB=x y \t\n",
                "A = 1\nB\t=\tx y\n",
                "export A=1\nexport  B='x y'\n",
                "A='1'\nB=\"x y\"\n",
                "# it's \"one\nA=1\n\n ; B=2\nB=x y\n",
                "A=1\nB=x \\\ny\n",
                "A=1\nB=\"x \\\ny\"\n",
                "A=1\nB=x\\ y\n",
                "A=1\nB='x ' \"y\"\n",
                "A=1\nexport A\nB=x y\n",
                "A=1\n\ufeffB=x y\n",
                "# comment \\\nA=1\nB=x y\n"
            })
    void readsEachFormLikeTheCleanOne(String text) {
        EnvironmentFile file = parse(text);
        assertEquals(List.of("A=1", "B=x y"), lines(file));
        assertEquals(List.of(), file.warnings());
    }

    @Test
    void readsACommentInAnotherEncodingAndRefusesUtf16(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("env"), "# gr\u00f6\u00dfe\nA=1", StandardCharsets.ISO_8859_1);
        assertEquals(List.of("A=1"), lines(EnvironmentFile.read(file)));
        for (String start : List.of("", "\ufeff", "# a\r\n", "\ufeff# a\r\n")) {
            for (Charset charset : List.of(StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
                Files.writeString(file, start + "A=1\r\n", charset);
                String message =
                        String.valueOf(assertThrows(ConfigurationException.class, () -> EnvironmentFile.read(file))
                                .getMessage());
                assertTrue(message.startsWith(file.toString()) && message.endsWith("Save the file as UTF-8"), message);
            }
        }
    }

    /** The expected values are those of systemd 252. */
    @Test
    void expandsNothingAndKeepsWhatSystemdKeeps() {
        assertEquals(
                List.of(
                        "A=$HOME `id`",
                        "B=a \"b\" 'c'",
                        "C=\\n \" $ \\",
                        "D=\\\"",
                        "E=",
                        "F=a#b=c",
                        "G=one\ntwo",
                        "H=a ",
                        "no_proxy=*"),
                lines(
                        parse(
                                "A=$HOME `id`\nB=a \"b\" 'c'\nC=\"\\n \\\" \\$ \\\\\"\nD='\\\"'\nE=\nF=a#b=c\nG='one\ntwo'\nH=a\\  \nno_proxy=*")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"B=secret # comment", "B=secret C=2", "secret", "[Service]", "B-C=secret", "B=secret\\\nC=2"})
    void warnsOfADoubtfulLineAndReadsTheOthers(String line) {
        EnvironmentFile file = parse("A=1\r\n" + line + "\nZ=2");
        assertEquals(1, file.warnings().size());
        assertTrue(
                file.warnings().getFirst().startsWith("env, line 2 ")
                        && !file.warnings().getFirst().contains("secret"),
                file::toString);
        assertTrue(lines(file).containsAll(List.of("A=1", "Z=2")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "B=\"secret",
                "B=secret\\\r\n more",
                "B=secret\0",
                "B=secret\ufffd",
                "ETCD_AWS_GROUP_NAME secret",
                "ETCD_AWS_GROUP_NAME: secret",
                "set ETCD_AWS_GROUP_NAME=secret",
                "Environment=ETCD_AWS_GROUP_NAME=secret",
                "ETCD_AWS_GROUP_NAME=\"secret\" # comment",
                "B=secret\\\nETCD_AWS_GROUP_NAME=a",
                "B=\"secret\nETCD_AWS_GROUP_NAME=\"a\""
            })
    void refusesByLineWhatWouldLoseOrChangeASetting(String line) {
        String message =
                String.valueOf(assertThrows(ConfigurationException.class, () -> parse("A=1\n\n" + line + "\nZ=2"))
                        .getMessage());
        assertTrue(message.startsWith("env, line 3 ") && !message.contains("secret"), message);
    }

    @Test
    void refusesAnEndlessFile() {
        String message = String.valueOf(
                assertThrows(ConfigurationException.class, () -> EnvironmentFile.read(Path.of("/dev/zero")))
                        .getMessage());
        assertTrue(message.contains("/dev/zero: larger than the limit of 64 KiB"), message);
    }

    private static EnvironmentFile parse(String text) {
        return EnvironmentFile.parse("env", text);
    }

    private static List<String> lines(EnvironmentFile file) {
        return file.assignments().stream()
                .map(it -> it.name() + "=" + it.value())
                .toList();
    }
}
