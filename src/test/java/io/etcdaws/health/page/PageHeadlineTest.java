package io.etcdaws.health.page;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PageHeadlineTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 | 0 | 0 | false | BUSY | No cluster yet
            2 | 2 | 3 | false | BUSY | Incomplete: 2 of 3 voters have joined, none can fail
            1 | 1 | 0 | false | BUSY | Serving, with a warning: 1 of 1 voter, none can fail
            2 | 2 | 0 | false | BUSY | Serving, with a warning: 2 of 2 voters, none can fail
            3 | 3 | 0 | false | GOOD | Healthy: 3 of 3 voters, one can fail
            5 | 5 | 0 | false | GOOD | Healthy: 5 of 5 voters, two can fail
            3 | 2 | 0 | false | BUSY | Degraded: 2 of 3 voters healthy, none can fail
            5 | 4 | 0 | false | BUSY | Degraded: 4 of 5 voters healthy, one can fail
            3 | 1 | 0 | false | BAD  | No quorum: etcd needs 2 of its 3 voters
            3 | 1 | 0 | true  | BAD  | No quorum: etcd needs 2 of its 3 voters
            3 | 3 | 0 | true  | BAD  | Read-only: the database is full
            """)
    void saysWhetherTheClusterIsFine(
            int voters, int healthy, int wanted, boolean full, Severity severity, String text) {
        assertEquals(new PageHeadline(severity, text), PageHeadline.of(voters, healthy, wanted, full, false));
    }
}
