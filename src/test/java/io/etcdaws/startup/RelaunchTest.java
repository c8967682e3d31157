package io.etcdaws.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RelaunchTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            -jar a.jar         | --once                     | HOME              | true
            -Da=b -jar a.jar   | --once --config a.conf     | HOME              | true
            -jar a.jar         | --config a.conf            | HOME              | false
            -Xmx1g -jar a.jar  | --once                     | HOME              | false
            -Dcom.sun.management.jmxremote -jar a.jar | --once | HOME | false
            -jar -Xmx1g a.jar  | --once                     | HOME              | false
            -cp a.jar Main     | --once                     | HOME              | false
            -jar a.jar         | --once                     | JAVA_TOOL_OPTIONS | false
            -jar a.jar         | --once --config /dev/fd/63 | HOME              | false
            """)
    void appliesOnlyToAPlainOneShotRun(String java, String arguments, String variable, boolean expected) {
        List<String> commandLine = List.of((java + " " + arguments).split(" "));

        assertEquals(expected, Relaunch.applies(commandLine, List.of(arguments.split(" ")), Map.of(variable, "x")));
    }

    @ParameterizedTest
    @CsvSource({
        "true, true",
        "chown 64999 ., false",
        "chown 64999 a.jsa, false",
        "chmod g+w ., false",
        "chmod o+w a.jsa, false",
        "mv a.jsa b; ln -s b a.jsa, false"
    })
    void usesNoArchiveThatAnotherUserCanChange(String change, boolean used, @TempDir Path directory) throws Exception {
        ProcessBuilder shell = new ProcessBuilder("sh", "-ec", "umask 022; touch a.jsa; " + change);
        boolean allowed = shell.directory(directory.toFile()).start().waitFor() == 0; // Only root may change an owner.

        ClassArchive archive = new ClassArchive(directory.resolve("a.jar"), directory.resolve("a.jsa"));
        assertEquals(used || !allowed, !archive.options().isEmpty());
    }
}
