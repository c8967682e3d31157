package io.etcdaws.backup.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.Samples;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class S3ObjectVersionTest {
    @ParameterizedTest
    @CsvSource({"first, false", "other, true"})
    void aFileIsLostOnlyIfOtherContentOverwritesIt(String content, boolean lost) {
        Instant later = Samples.T0.plusSeconds(60);
        List<S3ObjectVersion> versions = List.of(
                new S3ObjectVersion("file", "1", Samples.T0, Optional.of(later), true, 5, "first"),
                new S3ObjectVersion("file", "2", later, Optional.empty(), false, 5, content));

        List<S3ObjectVersion> originals =
                S3ObjectVersion.originals(versions, (one, other) -> one.etag().equals(other.etag()));

        assertEquals(
                List.of(lost),
                originals.stream().map(it -> it.ended().isPresent()).toList());
    }
}
