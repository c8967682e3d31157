package io.etcdaws.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.cli.OutputFormat;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.reconcile.ExitCode;
import io.etcdaws.rules.doctor.Check;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DoctorCommandTest {
    @ParameterizedTest
    @CsvSource({
        "METADATA, metadata, enable the metadata service",
        "GROUP, group, attach the instance",
        "AWS, permissions, allow it in the role",
        "ETCD_REFUSED, node, see journalctl"
    })
    void explainsWhyItCannotObserveTheGroup(ExitCode code, String check, String fix) {
        List<Check> checks = List.of(DoctorCommand.failed(new CommandFailed(code, "no answer")));

        JsonObject told = JsonParser.parseString(DoctorCommand.report(checks).as(OutputFormat.JSON))
                .getAsJsonObject()
                .getAsJsonArray("checks")
                .get(0)
                .getAsJsonObject();
        assertEquals(check, told.get("name").getAsString());
        assertEquals("no answer", told.get("finding").getAsString());
        assertTrue(told.get("fix").getAsString().startsWith(fix), told::toString);
    }
}
