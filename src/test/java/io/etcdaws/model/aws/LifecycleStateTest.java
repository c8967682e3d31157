package io.etcdaws.model.aws;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.rules.Lines;
import io.etcdaws.model.aws.LifecycleState.Standing;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every state of the Auto Scaling API counts as expected, leaving or in the warm pool. */
class LifecycleStateTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            EXPECTED  | Pending Pending:Wait Pending:Proceed
            EXPECTED  | InService Quarantined EnteringStandby Standby
            EXPECTED  | ReplacingRootVolume ReplacingRootVolume:Wait ReplacingRootVolume:Proceed RootVolumeReplaced
            EXPECTED  | SomethingOfTheFuture
            LEAVING   | Terminating Terminating:Wait Terminating:Proceed Terminating:Retained Terminated
            LEAVING   | Detaching Detached
            WARM_POOL | Warmed:Pending Warmed:Pending:Wait Warmed:Pending:Proceed Warmed:Pending:Retained
            WARM_POOL | Warmed:Terminating Warmed:Terminating:Wait Warmed:Terminating:Proceed
            WARM_POOL | Warmed:Terminating:Retained Warmed:Terminated
            WARM_POOL | Warmed:Stopped Warmed:Running Warmed:Hibernated
            """)
    void classifiesEveryState(Standing standing, String states) {
        for (String state : states.split(" ", -1)) {
            assertEquals(standing, new LifecycleState(state).standing(), state);
        }
    }

    @ParameterizedTest
    @CsvSource({"stopped, true", "shutting-down, false", "terminated, false"})
    void anInstanceIsExpectedUntilItIsTerminated(String state, boolean expected) {
        assertEquals(expected, Lines.instance("a InService " + state).expected());
    }
}
