package io.etcdaws.node.certificates;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.platform.ProblemIOException;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class CompletedStepsTest {
    @Test
    void namesTheEarlierStepsBeforeTheFixSoThatItsCommandStandsAlone() {
        Fix fix = Fix.of("get one", EtcdAwsCommand.RENEW_CERTIFICATES);
        IOException failure = assertThrows(
                IOException.class,
                () -> new CompletedSteps(List.of("write a file")).then(() -> {
                    throw new ProblemIOException(new Problem(ProblemText.unchanged("no certificate"), fix));
                }));
        assertEquals(new Problem("no certificate. Already done: write a file", fix), FileErrors.problem(failure));
    }

    @Test
    void listsNestedStepsOnceAndLeavesQuotedTextAlone() {
        String quoted = "cannot read 'a; nothing was changed. Already done: b'";
        IOException failure = assertThrows(
                IOException.class,
                () -> new CompletedSteps(List.of("first"))
                        .then(() -> new CompletedSteps(List.of("second")).then(() -> {
                            throw new ProblemIOException(ProblemText.unchanged(quoted));
                        })));
        assertEquals(quoted + ". Already done: first, second", failure.getMessage());
    }
}
