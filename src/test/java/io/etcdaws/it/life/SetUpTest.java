package io.etcdaws.it.life;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SetUpTest {
    @Test
    void eachPairOfValuesOccursIfTheManualAllowsIt() {
        List<SetUp> all = SetUp.all();
        List<Enum<?>> columns = all.getFirst().values();
        List<String> wrong = new ArrayList<>();
        for (int left = 0; left < columns.size(); left++) {
            for (int right = left + 1; right < columns.size(); right++) {
                for (Enum<?> first : columns.get(left).getDeclaringClass().getEnumConstants()) {
                    for (Enum<?> second : columns.get(right).getDeclaringClass().getEnumConstants()) {
                        boolean occurs = all.stream().anyMatch(it -> it.values().containsAll(List.of(first, second)));
                        if (occurs != SetUp.allows(first, second)) {
                            wrong.add(name(first) + (occurs ? " occurs with " : " is missing with ") + name(second));
                        }
                    }
                }
            }
        }
        assertEquals(List.of(), wrong);
    }

    private static String name(Enum<?> value) {
        return value.getDeclaringClass().getSimpleName() + " " + value;
    }
}
