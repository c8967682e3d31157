package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.WholeProgramTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("hand-work")
class SuspendedLaunchIT extends WholeProgramTest {
    @Test
    void doctorNamesTheSuspendedProcessAndTheCommandThatResumesIt() {
        LabGroup group = groupOf(3).serving();
        group.cloud().suspendLaunch();
        group.node(2).terminate();
        group.cloud().advance();
        assertEquals(2, group.cloud().inGroup().size());

        String doctor = group.node(0).run("doctor").stdout();

        assertTrue(doctor.contains("has 2 of 3 instances, and the process Launch is suspended"), doctor);
        assertFalse(doctor.contains("wait until AWS has launched"), doctor);
        group.runAdvised("resume-processes", doctor);
        group.cloud().advance();
        assertEquals(3, group.cloud().inGroup().size());
    }
}
