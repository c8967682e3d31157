package io.etcdaws.membership.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterTag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when the rules go on without the group's tag. */
class TagFailuresTest {
    @ParameterizedTest
    @CsvSource({
        "TAG_GROUP, 1, false, true",
        "TAG_GROUP, 3, true, false",
        "TAG_GROUP, 4, true, true",
        "RESTORE_SNAPSHOT, 1, false, true",
        "RESTORE_SNAPSHOT, 9, true, false"
    })
    void anErrorThatMayPassIsARefusalOnlyIfItKeepsBlockingOtherRules(
            Rule rule, int attempts, boolean mayPass, boolean refusal) {
        var write = new Decision.WriteTag(ClusterTag.parse("c1"), rule.because("a reason"));
        TagFailures failures = TagFailures.NONE;
        for (int attempt = 0; attempt < attempts; attempt++) {
            failures = failures.after(write);
        }
        assertEquals(refusal, failures.isRefusal(write, mayPass));
    }
}
