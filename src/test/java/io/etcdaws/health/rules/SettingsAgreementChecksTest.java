package io.etcdaws.health.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.Observation;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdOption;
import io.etcdaws.model.etcd.EtcdOptions;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.model.tag.ComparedSettings;
import io.etcdaws.model.tag.MemberMark;
import io.etcdaws.model.tag.MemberSettings;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.config.Settings;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class SettingsAgreementChecksTest {
    private static final ClusterId CLUSTER = new ClusterId(0xc1);
    private static final Instant STARTED = Scene.NOW.minusSeconds(600);
    private static final Map<String, String> LONG = Map.of("ETCD_AWS_CHANGES_RETENTION", "72h");
    private static final Map<String, String> QUOTA = Map.of("ETCD_QUOTA_BACKEND_BYTES", "8000000000");

    private Scene scene = Scene.running("a", "a leader", "b voter", "c voter");
    private Instant started = STARTED;
    private int marked;

    private static NextEtcdStart etcd(Map<String, String> next, Map<String, String> running) {
        return NextEtcdStart.of(EtcdOptions.of(List.of(), next, true), 0)
                .beside(Optional.of(new NextEtcdStart.Running(EtcdOption.ofProcess(List.of(), running), STARTED)));
    }

    private static MemberSettings settings(Map<String, String> variables, NextEtcdStart etcd) {
        return MemberSettings.of(
                Settings.load(Defaults.PERIODIC_MODE, variables).process().compared(), etcd, Set.of(), CLUSTER);
    }

    private void mark(Map<String, String> variables, NextEtcdStart etcd) {
        marked++;
        scene.mark("abc".substring(marked - 1, marked), "c1 " + marked + " 100 periodic " + settings(variables, etcd));
    }

    private void mark(Map<String, String> variables) {
        mark(variables, NextEtcdStart.UNKNOWN);
    }

    private List<String> findings() {
        return findings(scene.observation());
    }

    private List<String> findings(Observation seen) {
        Map<MemberId, Instant> starts =
                Map.of(new MemberId(1), started, new MemberId(2), started, new MemberId(3), started);
        HealthCheckInput input = new HealthCheckInput(
                seen,
                scene.policy(),
                Diagnoses.facts().with("metrics.started", starts).build());
        return Diagnoses.on(HealthCheckName.SETTINGS, Diagnosis.of(input)).stream()
                .map(Finding::toString)
                .toList();
    }

    @Test
    void itNamesTheSettingAndTheNodes() {
        mark(LONG);
        mark(LONG);
        mark(Map.of());

        String found = String.join("", findings());

        assertTrue(
                found.matches(
                        "(?s)the nodes disagree about ETCD_AWS_CHANGES_RETENTION, which has one value on i-\\w+a and i-\\w+b, and the default on i-\\w+c. The launch template may lack it.*"
                                + "--group etcd setup --again --set ETCD_AWS_CHANGES_RETENTION=VALUE"),
                found);
    }

    @Test
    void anotherSpellingAndAnotherPathAreNoDifference() {
        mark(Map.of(
                "ETCD_AWS_CHANGES_RETENTION",
                "1d",
                "ETCD_AWS_RECOVERY_AUTOMATIC",
                "on",
                "ETCD_AWS_SNAPSHOT_LOCATION",
                "s3://b/p/"));
        mark(Map.of(
                "ETCD_AWS_RECOVERY_AUTOMATIC",
                "True",
                "ETCD_AWS_SNAPSHOT_LOCATION",
                "s3://b/p",
                "ETCD_AWS_ETCD_DATA_DIR",
                "/data"));

        assertEquals(List.of(), findings());
    }

    @Test
    void aRollingUpdateIsNoWarningUntilItHasStopped() {
        mark(LONG);
        mark(LONG);
        mark(Map.of());
        Observation seen = scene.observation();
        Function<Instant, Observation> launchedAt = at -> Defaults.of(seen)
                .with("group.mixesLaunchTemplates", true)
                .with(
                        "group.instances",
                        seen.group().instances().stream()
                                .map(it -> Defaults.of(it)
                                        .with("startedAt", Optional.of(at))
                                        .build())
                                .toList())
                .build();

        assertEquals(List.of(), findings(launchedAt.apply(STARTED)));
        assertEquals(1, findings(launchedAt.apply(STARTED.minusSeconds(3600))).size());
        assertEquals(List.of(), findings(scene.nodes("d learner").observation()));
    }

    @Test
    void aPendingRestartIsNamedUntilEtcdHasRestarted() {
        mark(Map.of(), etcd(QUOTA, QUOTA));
        mark(Map.of(), etcd(QUOTA, Map.of()));
        mark(Map.of(), etcd(QUOTA, QUOTA));

        assertTrue(
                String.join("", findings())
                        .matches("(?s)etcd on i-\\w+b has not restarted.*Run on i-\\w+b:\n  etcd-aws restart-etcd"),
                findings().toString());
        started = STARTED.plusSeconds(60);
        assertEquals(List.of(), findings());
    }

    @Test
    void thisNodeNeedsNoMarkToKnowOfItsRestart() {
        scene.with(etcd(QUOTA, Map.of()));

        assertTrue(
                String.join("", findings()).contains("lacks the new ETCD_QUOTA_BACKEND_BYTES"),
                findings().toString());
    }

    @Test
    void aSecretIsComparedAndNeverShownOrStored() {
        Map<String, String> secret = Map.of("HTTPS_PROXY", "http://me:hunter2@proxy:3128");
        mark(secret);
        mark(Map.of("HTTPS_PROXY", "http://me:hunter3@proxy:3128"));

        String found = String.join("", findings());

        assertTrue(found.contains("HTTPS_PROXY") && !found.contains("hunter"), found);
        assertTrue(settings(secret, NextEtcdStart.UNKNOWN).own().hashes().values().stream()
                .allMatch(it -> it < 1024));
    }

    @Test
    void allSettingsFitIntoATagAndADifferenceAmongTheLastOnesIsFound() {
        Map<String, String> all =
                ComparedSettings.FLAGS.stream().collect(Collectors.toMap(ComparedSettings::variableOf, _ -> "1"));
        Map<String, String> other = new HashMap<>(all);
        other.put("ETCD_SNAPSHOT_COUNT", "2");
        mark(Map.of(), etcd(all, all));
        mark(Map.of(), etcd(other, other));
        MemberMark longest = new MemberMark(
                        new InstanceId("i-0123456789abcdef0"),
                        new ClusterId(-1),
                        Optional.of(new MemberId(-1)),
                        999_999_999_999L,
                        true)
                .with(MemberSettings.of(
                        ComparedSettings.OWN.stream().collect(Collectors.toMap(it -> it, _ -> "1")),
                        etcd(all, Map.of()),
                        Set.of(MemberSettings.Trait.values()),
                        CLUSTER));

        assertTrue(
                String.join("", findings()).startsWith("the nodes disagree about a setting of etcd"),
                findings().toString());
        assertTrue(longest.toString().length() <= 256, longest.toString());
        assertEquals(Optional.of(longest), MemberMark.parse(longest.toString()));
    }
}
