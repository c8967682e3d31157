package io.etcdaws.membership.rules;

import static io.etcdaws.Samples.M0;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.Samples;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.aws.TerminationNotice;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a round does without an answer about its group. A missing group is confirmed after 10 s. */
class AwsOutageRulesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # notice    | earlier answer | unlisted for seconds | periodic | next
                        | true           |                      | false    | FAIL
            TERMINATING | true           |                      | true     | FAIL
            INTERRUPTED | true           |                      | true     | USE_LAST_ANSWER
            INTERRUPTED | true           | 0                    | false    | USE_LAST_ANSWER
            INTERRUPTED | false          |                      | true     | FAIL
                        | false          | 9                    | false    | ASK_AGAIN
                        | false          | 10                   | false    | FAIL
                        | true           | 0                    | true     | FAIL
            """)
    void onlyAnInterruptedInstanceDecidesWithoutAws(
            TerminationNotice.Kind notice,
            boolean earlier,
            Long unlistedFor,
            boolean periodic,
            AwsOutageRules.Next next) {
        var outage = new AwsOutageRules(
                Optional.ofNullable(notice).map(kind -> new TerminationNotice(kind, "a notice")),
                earlier,
                Optional.ofNullable(unlistedFor).map(Duration::ofSeconds).map(M0::minus),
                periodic);
        assertEquals(next, outage.next(M0, Samples.policy(DecisionPolicy.Role.MEMBER, periodic)));
    }
}
