package io.etcdaws.backup.restore.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.startup.wiring.CommandLines;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestoreSourceOptionsTest {
    @Test
    void anAdvisedRevisionKeepsItsClusterOnTheCommandLine() {
        PointInTime advised = PointInTime.atRevision(12, Samples.CLUSTER);

        assertEquals(
                Optional.of(advised),
                CommandLines.parse("snapshot restore latest" + advised.asOption())
                        .value(RestoreSourceOptions.REVISION));
    }

    @Test
    void aSuggestedCommandHasTheExactTimeThatARelativeOneMeant() {
        String suggested = CommandLines.parse("snapshot restore file --at '2 hours ago'")
                .repeatedWith(List.of("latest"))
                .line();

        assertTrue(suggested.matches("etcd-aws snapshot restore latest --at '?[0-9-]+T[0-9:.]+Z'?"), suggested);
    }
}
