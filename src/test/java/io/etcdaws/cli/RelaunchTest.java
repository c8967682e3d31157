package io.etcdaws.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RelaunchTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            -jar a.jar         | --once                     | HOME              | true
            -Da=b -jar a.jar   | --once --config a.conf     | HOME              | true
            -jar a.jar         | --config a.conf            | HOME              | false
            -Xmx1g -jar a.jar  | --once                     | HOME              | false
            -jar -Xmx1g a.jar  | --once                     | HOME              | false
            -cp a.jar Main     | --once                     | HOME              | false
            -jar a.jar         | --once                     | JAVA_TOOL_OPTIONS | false
            -jar a.jar         | --once --config /dev/fd/63 | HOME              | false
            """)
    void appliesOnlyToAPlainOneShotRun(String java, String arguments, String variable, boolean expected) {
        List<String> commandLine = List.of((java + " " + arguments).split(" "));

        assertEquals(expected, Relaunch.applies(commandLine, List.of(arguments.split(" ")), Map.of(variable, "x")));
    }
}
