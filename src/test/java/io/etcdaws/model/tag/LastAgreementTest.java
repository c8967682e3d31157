package io.etcdaws.model.tag;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.etcd.MemberId;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LastAgreementTest {
    private static LastAgreement of(String text) {
        return LastAgreement.parse(text).orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(strings = {"c1 0.1", "c1 0.1 1 2 3", "c1 2.7 disputed=2 1+a1b2c3 2=copy ffffffff=outvoted"})
    void readsAndWritesTheSameText(String text) {
        assertEquals(text, of(text).toString());
        assertEquals(of(text), of(text + " later=word"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "c1", "c1 1", "junk 0.1 1", "c1 99999999999.1 1"})
    void otherTextIsNoRecord(String text) {
        assertEquals(Optional.empty(), LastAgreement.parse(text));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            c1 0.1 1 2                 | c1 0.2 1 3                 | c1 0.2 1 3
            c1 0.1 1 2=copy            | c1 0.1 1=copy 2            | c1 0.1 1=copy 2=copy
            c1 1.1 disputed=2 1 2      | c1 0.5 1 3                 | c1 1.1 disputed=2 1 2
            c1 1.1 disputed=2 1 2      | c1 1.2 1 2                 | c1 1.2 1 2
            c1 1.1 disputed=2 1 2=copy | c1 1.1 disputed=3 1 2      | c1 1.1 disputed=3 1 2=copy
            c1 1.9 1 2                 | c1 2.3 disputed=2 1 2      | c1 2.3 disputed=2 1 2
            """)
    void twoNodesThatWriteAtOnceEndWithTheSameRecord(String one, String other, String both) {
        assertEquals(of(both), of(one).merged(of(other)));
        assertEquals(of(both), of(other).merged(of(one)));
        assertEquals(of(both), of(both).merged(of(one)));
    }

    @Test
    void theRecordOfAnyClusterFitsIntoATag() {
        Map<MemberId, LastAgreement.Standing> voters = LongStream.range(-20, 0)
                .boxed()
                .collect(Collectors.toMap(MemberId::new, _ -> LastAgreement.Standing.OUTVOTED));

        String text = of("ffffffffffffffff 999999999.999999999 disputed=11")
                .with(voters)
                .toString();

        assertTrue(text.length() <= 256, text);
    }
}
