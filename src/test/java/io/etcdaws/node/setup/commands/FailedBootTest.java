package io.etcdaws.node.setup.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.StoredSetupOptions;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a failed {@code setup} gives its instance up. */
class FailedBootTest extends FreshMachineTest {
    private static final String WRONG = "--set ETCD_AWS_CHANGES_RETENTION=72";
    private static final String REFUSED = "ETCD_AWS_CHANGES_RETENTION";

    @BeforeEach
    void runInUserData() throws IOException {
        setup.host.write("/proc/self/cgroup", "0::/system.slice/cloud-final.service\n");
    }

    private List<String> callsOfAws() {
        return setup.host.calls("aws ").stream().map(it -> it.split(" ", 3)[1]).toList();
    }

    @ParameterizedTest
    @CsvSource({
        WRONG + ", log abandon",
        "--settings ETCD_NAME=a, log abandon",
        WRONG + " --signal etcd/Group, log signal abandon"
    })
    void aWrongSettingIsLoggedOnceBeforeTheLaunchIsAbandoned(String options, String calls) {
        setup.fails(options + " --audit-log /log", 2, "abandoning the launch");
        assertEquals(calls, String.join(" ", callsOfAws()));
    }

    @Test
    void aDiskThatThisRunHasFormattedHasNoData() throws IOException {
        setup.host.write("/dev/xvdf", "\0".repeat(1 << 20));
        setup.host.on("mkfs.ext4", _ -> {
            setup.host.exits("blkid -p", 0);
            return new ProgramRunner.Result(0, "", "");
        });
        setup.host.exits("systemctl -q enable", 1);

        setup.fails("--data-device /dev/xvdf", 1, "the formatting of /dev/xvdf");
        assertEquals(List.of("abandon"), callsOfAws());

        setup.fails("--data-device /dev/xvdf " + WRONG, 2, "/dev/xvdf may have data");
        assertEquals(List.of(), callsOfAws());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/var/lib/etcd/member/snap/db", "/var/lib/etcd/member.old-1/snap/db", StoredSetupOptions.FILE})
    void anInstanceWithDataOrAnEarlierSetupStays(String file) throws IOException {
        setup.host.write(file, "");
        setup.fails(WRONG, 2, "keeping this instance");
        assertEquals(List.of(), callsOfAws());
    }

    @ParameterizedTest
    @CsvSource({"/dev/zram0, abandoning the launch", "/dev/xvdf, /dev/xvdf may have data"})
    void anUnreadableDiskKeepsTheInstanceUnlessItIsInMemory(String disk, String outcome) throws IOException {
        setup.host.write(disk, "");
        setup.host.prints("lsblk", disk + " disk 0   \n");
        setup.fails(WRONG, 2, outcome);
    }

    @Test
    void anInstanceWhoseEtcdWaitsForItsStartStays() {
        setup.host.prints("systemctl show --value -p ActiveState etcd.service", "activating");
        setup.fails(WRONG, 2, "etcd may have started here");
        assertEquals(List.of(), callsOfAws());
    }

    @Test
    void anInstanceThatIsSetUpButNotReadyStays() {
        setup.host.exits("curl", 22);
        setup.fails("--signal etcd/Group", 1, "not ready after");
        assertEquals(List.of("signal"), callsOfAws());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--dry-run", "--no-start", "--role once", "--role proxy --group etcd"})
    void onlyAMemberThatShouldStartGivesUp(String options) {
        setup.fails(WRONG + " " + options, 2, REFUSED);
        assertEquals(List.of(), callsOfAws());
    }

    @Test
    void theMistakeOfAnOperatorCostsNoInstance() throws IOException {
        setup.host.write("/proc/self/cgroup", "0::/system.slice/amazon-ssm-agent.service\n");
        setup.fails(WRONG, 2, REFUSED);
        assertEquals(List.of(), callsOfAws());
    }
}
