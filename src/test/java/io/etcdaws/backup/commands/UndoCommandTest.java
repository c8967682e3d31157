package io.etcdaws.backup.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.platform.ExitCode;
import io.etcdaws.startup.wiring.CommandLines;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is refused before anything is asked. {@code UndoIT} has the rest. */
final class UndoCommandTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "history | name a key, or several with --prefix",
                "undo --except /a --revision 2 | name a key, or several with --prefix",
                "undo --prefix '' --revision 2 | a prefix cannot be empty",
                "undo '' --revision 2 | KEY: a key cannot be empty",
                "undo 'a\\n' --revision 2 | KEY: a backslash must begin a byte",
                "undo key | either --at or --revision",
                "undo key --at now --revision 2 | either --at or --revision",
                "undo --namespace '*' | is not the name of a namespace",
                "undo --namespace '' | is not the name of a namespace",
                "history --namespace shop --except /a | cannot be combined",
                "undo key --namespace shop | cannot be combined",
                "undo --namespace shop --values | shows no values",
                "undo --namespace shop --at now --revision 2 | either --at or --revision",
                "undo key --revision 0 | '0' is not a revision",
                "undo key --at 2200-01-01T00:00:00Z | future"
            })
    void refusesAnUnclearCommandLine(String line, String words) {
        CommandLines program = new CommandLines();
        program.environment.put("ETCD_AWS_METADATA_ENDPOINT", "not a URL, so that nothing can be asked");

        assertEquals(ExitCode.CONFIGURATION, program.run(line));
        assertTrue(program.errors().contains(words), program.errors());
    }
}
