package io.etcdaws.node.setup.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.model.PeerState;
import io.etcdaws.node.StoredSetupOptions;
import io.etcdaws.node.setup.MemberDatabase;
import io.etcdaws.platform.aws.AwsCallException;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TlsChoiceTest extends FreshMachineTest {
    private SurveyedGroup group;

    @BeforeEach
    void removeTag() {
        group = setup.group;
        group.tag = Optional.empty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--dry-run", "--role once", "--no-start"})
    void aNewClusterNeedsAChoice(String options) throws IOException {
        setup.refuses(options, 1, "Choose whether the cluster uses TLS");
        for (String command : List.of("setup --tls-authority secretsmanager:SECRET", "setup --no-tls")) {
            assertTrue(setup.lines.results().contains(command), setup.lines.results());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--no-tls",
                "--no-tls --no-start",
                "--tls-authority /ca",
                "--set ETCD_AWS_ETCD_CLIENT_SCHEME=http",
                "--set ETCD_CLIENT_SCHEME=https",
                "--role proxy --group etcd --forwarder none"
            })
    void aChoiceNeedsNoAnswerOfAwsAndLastsForLaterRuns(String options) throws IOException {
        group.failures.add(AwsCallException.of(AwsCallException.Kind.DENIED, "it was denied"));
        setup.succeeds(options);
        setup.succeeds("--again --ec2-clock");
        assertFalse(setup.host.read(StoredSetupOptions.FILE).contains("--no-tls"), "an earlier release reads them");
    }

    @Test
    void bothChoicesAtOnceAreAMistake() throws IOException {
        setup.refuses("--no-tls --tls-authority /ca", 2, "--no-tls cannot be used with");
    }

    @Test
    void aReplacementInATaggedGroupKeepsItsOptions() {
        group.tag = SurveyedGroup.TAG;
        setup.succeeds("--no-start");
        setup.succeeds("");
    }

    @Test
    void withoutATagSilenceProvesNothingAndAMemberWithoutQuorumShowsACluster() throws IOException {
        group.other = new PeerState.Silent("timeout");
        setup.refuses("--dry-run", 1, "cannot tell whether the group has a cluster");
        group.other = new PeerState.HoldsData(Samples.CLUSTER, List.of(Samples.B), "3.6.0");
        setup.succeeds("");
    }

    @Test
    void aMemberWithDataNeedsNoAnswerOfAws() throws IOException {
        MemberDatabase.write(
                setup.host.write("/var/lib/etcd/member/snap/db", ""), "http://10.0.0.1:2380", "http://10.0.0.1:2379");
        setup.succeeds("");
        assertEquals(0, group.surveys);
    }

    @Test
    void theUserDataOfAReplacementOutlastsHoursInWhichAwsFails() throws IOException {
        host.write("/proc/self/cgroup", "0::/system.slice/cloud-final.service\n");
        group.tag = SurveyedGroup.TAG;
        group.failures.add(AwsCallException.of(AwsCallException.Kind.DENIED, "it was denied"));
        group.failures.add(AwsCallException.of(AwsCallException.Kind.NOT_IN_GROUP, "no group lists it"));
        group.failures.addAll(Collections.nCopies(
                1000, new AwsCallException(AwsCallException.Kind.THROTTLED, "slow down", true, null)));

        String said = setup.succeeds("");

        assertEquals(List.of(), List.copyOf(group.failures));
        assertEquals(
                3, said.lines().filter(it -> it.contains("Waiting, because")).count(), said);
    }

    @Test
    void anyOtherRunGivesUpAfterTwoMinutesAndCanBeRepeated() throws IOException {
        group.tag = SurveyedGroup.TAG;
        group.failures.addAll(
                Collections.nCopies(20, AwsCallException.of(AwsCallException.Kind.DENIED, "it was denied")));

        setup.refuses("", 1, "cannot tell whether the group has a cluster: it was denied");

        assertEquals(13, group.surveys);
        setup.succeeds("");
    }

    @Test
    void aFailureOfAwsLetsNoNewClusterPass() throws IOException {
        AwsCallException denied = AwsCallException.of(AwsCallException.Kind.DENIED, "it was denied");
        group.failures.add(denied);
        setup.refuses("", 1, "the group has no cluster yet");
        group.failures.add(denied);
        setup.refuses("--no-start", 1, "cannot tell whether the group has a cluster: it was denied");
    }
}
