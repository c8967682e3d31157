package io.etcdaws.model.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecommendedEtcdReleasesTest {
    @Test
    void theManualRecommendsTheSameReleases() throws IOException {
        String advice = RecommendedEtcdReleases.TEXT.replaceFirst(
                "(.+), (.+), (.+), or a later patch release",
                "**Use $3 or a later patch release for a new cluster.** In an existing one, use at least $1 or $2.");

        assertTrue(Files.readString(Path.of("docs/start/requirements.md")).contains(advice), advice);
    }

    @ParameterizedTest
    @CsvSource({"3.4.99, false", "3.5.36, false", "3.5.37, true", "3.6.5, false", "3.7.6, true", "3.8.0, true"})
    void includeEachLaterPatchReleaseAndEachLaterVersion(String version, boolean included) {
        assertEquals(included, RecommendedEtcdReleases.include(version));
    }
}
