package io.etcdaws.membership.rules;

import static io.etcdaws.membership.rules.Decisions.assertDecides;
import static io.etcdaws.membership.rules.Decisions.assertFile;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a new cluster forms, and with which instances. */
class FormClusterRulesTest {
    /** The stable margin is 5 s. */
    @ParameterizedTest
    @CsvSource({
        "5s, 0s, 2, write new",
        "5s, 1h, 2, write new",
        "4.999s, 0s, 2, wait for time",
        "3s, 2s, 2, wait for time",
        // A single answer may be stale.
        "0s, 10s, 1, wait for time",
        "10s, 0s, 1, wait for time"
    })
    void aGroupIsStableFromTheFirstScanToTheLastAndNotUntilNow(
            String spanned, String lastScanAgo, String scans, String kind) {
        Scene scene = Scene.of("a")
                .nodes("a not-serving")
                .set("stable-for", spanned)
                .set("scans", scans)
                .set("last-scan", lastScanAgo);
        assertDecides(kind, scene);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # A silent peer may still run etcd.
            c silent                                    | wait for others | i-0000000c at 10.0.0.3
            # A TLS error, an HTTP error or a disabled API means that etcd is running, also on a leaving instance.
            c rejected                                  | wait until safe | correct etcd.tls
            c not-serving; d rejected, Terminating:Wait | wait until safe | i-0000000d at 10.0.0.4
            # A silent leaving instance may be booting with the data of a cluster that formed seconds earlier.
            c not-serving; d silent, Terminating:Wait   | wait for others | does not answer
            # The cluster may have lost its quorum before it had tagged the group.
            c not-serving; d not-serving, Terminating   | wait until safe | may have the data of a cluster that formed shortly before
            """)
    void waitsForAPeerThatMayBelongToACluster(String peers, String decided, String reason) {
        Scene scene = Scene.of("a").desired(3).nodes("a not-serving", "b not-serving");
        assertDecides("form-new-cluster", decided, reason, scene.nodes(peers.split("; ")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # EC2 reports that the instance is shutting down. The group's answer is older.
            b not-serving; c not-serving; e unasked, InService shutting-down | 3
            # An instance in Standby will return to service, and its etcd may still be running.
            b not-serving; c not-serving, Standby                            | 2
            """)
    void aNewClusterListsExactlyTheThreeExpectedInstances(String others, int desired) {
        Scene scene = Scene.of("a").nodes("a not-serving").nodes(others.split("; "));
        assertDecides("form-new-cluster", "write new", "no etcd runs in the group", scene.desired(desired));
        assertFile("a b c", scene);
    }

    @Test
    void aNodeAtAReusedAddressTakesOnlyThePlaceOfAnInstanceWhoseEtcdNeverRan() {
        Scene scene =
                Scene.of("i-0000000d 10.0.0.2").nodes("a forming list begun").peer("10.0.0.2", "not-serving");
        scene.instances("i-0000000d 10.0.0.2 InService running").list("begun", "a never-started, b never-started");
        assertDecides("form-new-cluster", "write new", "forming a cluster with this node", scene);
        // etcd requires its own name in the list.
        assertFile("a i-0000000d=http://10.0.0.2:2380", scene);

        // That member has voted, and an etcd without its log would forget writes.
        scene.list("begun", "a never-started, b");
        assertDecides("form-new-cluster", "wait until safe", "too few of its initial members", scene);
    }

    @Test
    void anEmptyBackupChangesNothing() {
        Scene scene = Scene.of("a").nodes("a not-serving").set("backup", "none");
        Decision usual = scene.decide();
        assertInstanceOf(Decision.WritePeersFile.class, usual);
        assertEquals(usual, scene.set("wait-if-backup-exists", "true").decide());
    }

    @ParameterizedTest
    @CsvSource({"force-empty-cluster, c1, true", "wait-if-backup-exists, false, true", "force-empty-cluster, c2, false"
    })
    void aSecondClusterFormsBesideAnotherGroupsBackupIfItSaysThatItIsNew(String setting, String value, boolean forms) {
        Scene scene =
                Scene.of("a").nodes("a not-serving").set("other-backup", "c1").set("wait-if-backup-exists", "true");

        Decision decision = scene.set(setting, value).decide();

        assertEquals(forms, !(decision instanceof Decision.Wait), decision::toString);
    }

    @Test
    void itsOwnBackupDoesNotHoldBackANodeWhoseDataIsHidden() {
        Scene scene = Scene.of("a")
                .nodes("a not-serving")
                .data("unknown")
                .set("peers-file", "true")
                .set("backup", "c1")
                .set("wait-if-backup-exists", "true");
        assertEquals(Rule.START_WITH_OWN_DATA, scene.decide().reason().rule());
    }
}
