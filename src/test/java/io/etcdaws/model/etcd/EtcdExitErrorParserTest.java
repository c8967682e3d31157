package io.etcdaws.model.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The lines are those of real releases, without their stack traces. */
class EtcdExitErrorParserTest {
    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '`', textBlock = """
            flag provided but not defined: -nope => flag provided but not defined: -nope
            fatal error: fault => fatal error: fault
            2026-12-26 13:22:01.123456 C | etcdmain: listen tcp :2379: bind: address already in use => listen tcp :2379: bind: address already in use
            2026-12-26 13:22:01.123456 E | etcdmain: error verifying flags, too short => error verifying flags, too short
            {"level":"warn","ts":"2026-12-26","msg":"failed to verify flags","error":"too short"} => failed to verify flags: too short
            {"level":"fatal","ts":"2026-12-26","msg":"discovery failed","error":"no \\"space\\" left","stacktrace":"x"} => discovery failed: no "space" left
            """)
    void findsTheErrorWithoutItsTime(String line, String error) {
        assertEquals(
                Optional.of(error),
                EtcdExitErrorParser.in(List.of("panic: an earlier start", line, "goroutine 1 [running]:")));
    }

    @Test
    void keepsTheCauseOfAPanicThatIsPrintedTwice() {
        List<String> lines = List.of(
                "{\"level\":\"panic\",\"msg\":\"failed to open database\",\"error\":\"invalid database\"}",
                "panic: failed to open database");

        assertEquals(Optional.of("failed to open database: invalid database"), EtcdExitErrorParser.in(lines));
    }

    @Test
    void anErrorBeforeEtcdLastServedIsNoReason() {
        String served = "{\"level\":\"info\",\"msg\":\"ready to serve client requests\"}";

        assertEquals(Optional.empty(), EtcdExitErrorParser.in(List.of("panic: corrected", served)));
        assertEquals(
                Optional.of("panic: new"), EtcdExitErrorParser.in(List.of("panic: corrected", served, "panic: new")));
    }

    @Test
    void anErrorThatEtcdSurvivesIsNoReason() {
        List<String> lines = List.of(
                "{\"level\":\"error\",\"msg\":\"failed to dial\"}",
                "2026-12-26 13:22:01.123456 E | rafthttp: failed to dial");

        assertEquals(Optional.empty(), EtcdExitErrorParser.in(lines));
    }
}
