package io.etcdaws.model.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The messages are those of real etcd 3.4 and 3.6. */
class RepeatedErrorParserTest {
    private static final String FULL =
            warning("failed to save incoming database snapshot", "write snap/tmp1: no space left on device");
    private static final String FULL_TEXT =
            "failed to save incoming database snapshot: write snap/tmp1: no space left on device";
    private static final String REFUSED =
            warning("prober detected unhealthy status", "dial tcp 10.0.0.1:2380: connect: connection refused");

    private static String warning(String message, String error) {
        return "{\"level\":\"warn\",\"ts\":\"2027-01-04T14:24:02.265271Z\",\"msg\":\"" + message + "\",\"error\":\""
                + error + "\"}";
    }

    private static Optional<String> in(String... lines) {
        return RepeatedErrorParser.in(RepeatedErrorParser.current(List.of(lines)));
    }

    @Test
    void anErrorCountsFromItsSecondTimeWhateverItsNumbers() {
        assertEquals(Optional.empty(), in(FULL));
        assertEquals(Optional.of(FULL_TEXT), in(FULL.replace("tmp1", "tmp22"), FULL));
    }

    @Test
    void anErrorFromBeforeTheRestartCountsOnlyIfItHasComeBack() {
        String start = "{\"level\":\"info\",\"msg\":\"Running: \",\"args\":[\"etcd\"]}";
        String exit = warning("failed to verify flags", "invalid value for ETCD_SNAPSHOT_COUNT");

        assertEquals(Optional.empty(), in(REFUSED, REFUSED, start, exit));
        assertEquals(Optional.empty(), in(REFUSED, REFUSED, start));
        assertEquals(Optional.of(FULL_TEXT), in(start, FULL, exit, start, FULL, exit, start));
    }

    @Test
    void symptomsAndPeersThatAreDownDoNotHideTheCause() {
        String symptom = warning("failed to publish local member to cluster through raft", "context deadline exceeded");
        String stranger = warning("rejected connection on peer endpoint", "remote error: tls: bad certificate");
        List<String> noise = Stream.of(symptom, stranger, REFUSED)
                .flatMap(line -> Collections.nCopies(9, line).stream())
                .toList();

        assertEquals(
                Optional.of(FULL_TEXT),
                RepeatedErrorParser.in(
                        Stream.concat(Stream.of(FULL, FULL), noise.stream()).toList()));
        assertEquals(in(REFUSED, REFUSED), RepeatedErrorParser.in(noise));
        assertEquals(Optional.empty(), in(symptom, symptom));
        String bare = "{\"level\":\"warn\",\"msg\":\"prober detected unhealthy status\"}";
        assertEquals(in(REFUSED, REFUSED), in(bare, bare, bare, REFUSED, REFUSED));
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " => ", textBlock = """
            2027-01-04 14:23:59.972741 W | rafthttp: health check for peer 21 could not connect: remote error: tls: bad certificate => health check for peer 21 could not connect: remote error: tls: bad certificate
            /usr/local/bin/start-etcd: line 3: /opt/etcd: Permission denied => /usr/local/bin/start-etcd: line 3: /opt/etcd: Permission denied
            2027-01-04 14:23:59.972741 W | auth: simple token is not cryptographically signed =>\s
            2027-01-04 14:23:59.972741 E | etcdserver: publish error: etcdserver: request timed out =>\s
            {"level":"error","msg":"setting up serving from embedded etcd failed.","error":"accept tcp 10.0.0.1:2380: use of closed network connection"} =>\s
            {"level":"info","msg":"failed to detect default host","error":"could not find default route"} =>\s
            {"level":"warn","msg":"Running http and grpc server on single port. This is not recommended for production."} =>\s
            {"level":"fatal","msg":"discovery failed","error":"open a.pem: no such file or directory"} =>\s
            """)
    void hintsAndTheErrorThatEndsEtcdAreLeftOut(String line, String expected) {
        assertEquals(Optional.ofNullable(expected), in(line, line));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2027-01-04 14:24:02.888725 W | etcdserver: failed to apply request \"header:<ID:7 > put:<key:\\\"/secret\\\" lease:4660 >\" with response \"\" took (8.162µs) to execute, err is lease not found",
                "size:1 >> success:<request_put:<key:\\\"/secret\\\" lease:4660 >> > failure:<request_range:<key:\\\"/secret",
                "secret\\\" lease:4660 >\" with response \"\" took (8.162µs) to execute, err is lease not found",
                "2027-01-04 14:24:02.254356 E | etcdserver: invalid authentication request to user secret was issued",
                "{\"level\":\"warn\",\"msg\":\"failed to apply request\",\"request\":\"put:<key:\\\"ready to serve client requests\\\" >\",\"response\":\"\",\"error\":\"lease not found\"}",
                "{\"level\":\"warn\",\"msg\":\"invalid authentication was requested\",\"user\":\"secret\",\"error\":\"auth: authentication failed, invalid user ID or password\"}"
            })
    void aLineAboutAClientsRequestIsNeverQuotedAndHidesNoCause(String line) {
        assertEquals(Optional.empty(), in(line, line));
        assertEquals(Optional.of(FULL_TEXT), in(FULL, FULL, line, line, line));
    }

    @Test
    void aPeersRequestIsStillQuoted() {
        String line = "2027-01-04 14:23:59.972741 E | rafthttp: request cluster ID mismatch (got a1 want b2)";

        assertEquals(Optional.of("request cluster ID mismatch (got a1 want b2)"), in(line, line));
    }

    @Test
    void anErrorThatIsOverIsLeftOut() {
        String served = "{\"level\":\"info\",\"msg\":\"ready to serve client requests\"}";

        assertEquals(Optional.empty(), in(FULL, FULL, served));
        assertEquals(Optional.empty(), in(FULL, FULL, REFUSED.replace("14:24:02", "14:25:03")));
        assertEquals(Optional.of(FULL_TEXT), in(FULL, FULL, REFUSED.replace("14:24:02", "14:25:02")));
    }

    @Test
    void theQuoteIsShortAndHasNeitherControlCharactersNorPasswords() {
        String line = "error \u001b[2J\u202e at http://user:secret@proxy " + "x".repeat(5000);

        String quote = in(line, line).orElseThrow();

        assertEquals("error  [2J  at http://***@proxy xxx", quote.substring(0, 35));
        assertEquals(303, quote.length());
    }
}
