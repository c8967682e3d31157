package io.etcdaws.membership.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.rules.decision.Decision;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DecisionJsonTest {
    @Test
    void eachKindOfDecisionHasAName() {
        assertEquals(
                Stream.of(Decision.class.getDeclaredClasses())
                        .filter(Class::isRecord)
                        .collect(Collectors.toSet()),
                DecisionJson.KINDS.keySet());
    }
}
