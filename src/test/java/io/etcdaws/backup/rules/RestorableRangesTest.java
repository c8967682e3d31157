package io.etcdaws.backup.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.Samples;
import io.etcdaws.model.etcd.SnapshotId;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Revision N is made at second N. */
class RestorableRangesTest {
    private static Instant at(long second) {
        return Samples.T0.plusSeconds(second);
    }

    /** Such as {@code 3-5}, or {@code 3!5} for a gap. */
    private static ChangeFileName file(String text) {
        String[] ends = text.split("[-!]", 2);
        long last = Long.parseLong(ends[1]);
        return new ChangeFileName(Long.parseLong(ends[0]), last, at(last), 0, text.contains("!"));
    }

    private static Stream<String> words(@Nullable String text) {
        return text == null ? Stream.empty() : Stream.of(text.split(" "));
    }

    private static RestorableRanges of(@Nullable String snapshots, RecordedRevisions recorded) {
        List<SnapshotPosition> points = words(snapshots)
                .map(Long::parseLong)
                .map(it -> new SnapshotPosition(new SnapshotId(Samples.CLUSTER, at(it)), at(it), it))
                .toList();
        return RestorableRanges.of(points, recorded);
    }

    private static RecordedRevisions listed(@Nullable String files) {
        RecordedRevisions recorded = new RecordedRevisions();
        words(files).map(RestorableRangesTest::file).forEach(recorded::add);
        return recorded;
    }

    private static String drawn(RestorableRanges restorable) {
        return restorable.spans().stream()
                        .map(it -> it.firstRevision() + "-" + it.lastRevision())
                        .collect(Collectors.joining(" gap "))
                + (restorable.endsInGap() ? " gap" : "");
    }

    @Test
    void showsOnlyTheSuspectRevisionsThatAReplayCanMeet() {
        assertEquals(
                List.of(file("9-11")),
                of("10", listed("11-20"))
                        .withSuspect(List.of(file("5-10"), file("9-11")))
                        .suspect());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            no snapshot                        |             | 2-5                    | ''
            no files                           | 10 20       |                        | 20-20
            files that continue                | 10          | 11-15 16-20            | 10-20
            a file that began before           | 10          | 5-15                   | 10-15
            several snapshots in one span      | 10 17 20    | 11-15 16-20 21-22      | 10-22
            two recorders                      | 10          | 14-15 11-18 16-20      | 10-20
            snapshots whose changes expired    | 2 5 10      | 11-20                  | 10-20
            a snapshot ahead of the recorder   | 10 25       | 11-20                  | 10-20
            a gap that a snapshot ends         | 10 30       | 11-20 21!30 31-40      | 10-20 gap 30-40
            a gap without a snapshot yet       | 10          | 11-20 21!30 31-40      | 10-20 gap
            a snapshot beyond the files ends it | 10 35      | 11-20 21!30            | 10-20 gap 35-35
            snapshots inside a gap             | 10 24 27 30 | 11-20 21!30 31-40      | 10-20 gap 30-40
            a gap right after the first one    | 10 30       | 11!30 31-40            | 10-10 gap 30-40
            a missing file                     | 10 35       | 11-20 31-40            | 10-20 gap 35-40
            a gap that another recorder fills  | 10          | 11-20 21!30 21-31      | 10-31
            all snapshots before the files     | 2 5         | 11-20                  | 5-5 gap
            """)
    void findsTheSpans(String name, @Nullable String snapshots, @Nullable String files, String expected) {
        assertEquals(expected, drawn(of(snapshots, listed(files))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            11-20 | 31-40       | 10-40
                  | 31-40       | 10-40
            11-20 | 15-18       | 10-20
            11-20 | 26!30 41-50 | 10-25 gap
            """)
    void extendsTheLastSpanWithWhatTheRecorderReports(@Nullable String files, String reported, String expected) {
        RecordedRevisions recorded = listed(files);
        words(reported).forEach(it -> recorded.addReported(file(it), 10));

        assertEquals(expected, drawn(of("10", recorded)));
    }

    @Test
    void describesAndCountsEveryGap() {
        RestorableRanges restorable = of("10 30", listed("11-20 21!30 31-40 41!45"));

        assertEquals(2, restorable.gaps());
        assertEquals(
                "restorable from " + at(10) + " to " + at(20) + " (revisions 10 to 20), and after a gap from " + at(30)
                        + " to " + at(40) + " (revisions 30 to 40), but not in the gap since then",
                restorable.toString());
    }
}
