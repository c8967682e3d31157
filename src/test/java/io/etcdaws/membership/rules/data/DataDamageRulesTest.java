package io.etcdaws.membership.rules.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.StoppedEtcdExamination.Flaw;
import io.etcdaws.model.StoppedMemberData;
import io.etcdaws.model.TrialStartResult;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataDamageRulesTest {
    private static final Identity OWN = new Identity(new MemberId(1), new ClusterId(2));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3.6.0 | false | invalid database                  |       | FAILS
            3.0.0 | false | invalid database                  |       | FAILS
            ''    | false | invalid database                  |       | FAILS
            3.7.0 | false | invalid database                  |       | UNKNOWN
            3.6.0 | true  | snapshot file does not exist      |       | UNKNOWN
            3.6.0 | false | invalid database                  | panic | UNKNOWN
            3.6.0 | false | write db: no space left on device |       | UNKNOWN
            3.6.0 | false | bind: address already in use      |       | UNKNOWN
            """)
    void aTrialOnlyFailsBecauseOfTheData(
            String version,
            boolean mayLackMount,
            String error,
            @Nullable String withoutData,
            TrialStartResult.Outcome outcome) {
        StoppedMemberData data = new StoppedMemberData(OWN, 9, 9, version, mayLackMount, Optional.empty());
        assertEquals(
                outcome,
                DataDamageRules.judge(data, "3.6.17", error, Optional.ofNullable(withoutData))
                        .outcome());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            9  | tocommit(12) is out of range [lastIndex(7)] |
            9  | tocommit(12) is out of range [lastIndex(9)] | LOST_ENTRIES
            10 | address already in use                      | SHORT_LOG
            10 | tocommit(12) is out of range [lastIndex(7)] | SHORT_LOG
            10 | tocommit(12) is out of range [lastIndex(9)] | LOST_ENTRIES
            """)
    void entriesAreOnlyLostIfEtcdSaysSoAboutThisLog(long applied, String error, Flaw.@Nullable Kind kind) {
        StoppedMemberData data = new StoppedMemberData(OWN, 9, applied, "", false, Optional.empty());
        assertEquals(
                Optional.ofNullable(kind),
                DataDamageRules.find(data, Optional.empty(), Optional.of(error)).map(Flaw::kind));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            9  | 8  |
            9  | 9  |
            9  | 10 | the write-ahead log ends at entry 9, but this member had entry 10 before, so its volume may have been rolled back
            10 | 11 | the write-ahead log ends at entry 9, but the database has entry 10
            """)
    void aLogThatEndsBeforeTheNotedEntryIsShort(long applied, long noted, @Nullable String evidence) {
        StoppedMemberData data = new StoppedMemberData(
                OWN, 9, applied, "", false, Optional.of(new StoppedMemberData.Noted(noted, Optional.empty())));

        assertEquals(
                Optional.ofNullable(evidence).map(it -> new Flaw(Flaw.Kind.SHORT_LOG, OWN, List.of(it))),
                DataDamageRules.find(data, Optional.empty(), Optional.empty()));
    }
}
