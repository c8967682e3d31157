package io.etcdaws.platform.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tries the spellings of each kind of value on all keys of that kind. */
@Tag("thorough")
final class EveryKeyTest {
    private static final SettingsSources SOURCES = new SettingsSources();
    private static final SettingsReader DEFAULTS = SOURCES.read(Defaults.PERIODIC_MODE, Map.of());

    static Stream<String> keys() {
        return SOURCES.keys().stream();
    }

    static Stream<String> durations() {
        return keys().filter(key ->
                DEFAULTS.optionalText(key).flatMap(Durations::parse).isPresent());
    }

    private static Settings load(String key, String value) {
        Map<String, String> variables =
                new HashMap<>(Map.of("ETCD_AWS_MEMBERSHIP_CONFIRM_AFTER", "1d", "ETCD_AWS_ONCE_TIMEOUT", "1d"));
        variables.put(EnvironmentVariables.nameOf(key), value);
        return Settings.load(Defaults.PERIODIC_MODE, variables);
    }

    private static void assertRefused(String key, String value) {
        String message = String.valueOf(assertThrows(ConfigurationException.class, () -> load(key, value), value)
                .getMessage());
        assertTrue(message.contains(key + " is '" + value + "'"), message);
    }

    @ParameterizedTest
    @MethodSource("keys")
    void spaceAroundAValueAndTheCaseOfAWordChangeNothing(String key) {
        String value = DEFAULTS.optionalText(key).orElse("");
        assertEquals(load(key, value), load(key, " " + value + "\t\r"));
        if (value.matches("[a-z]+\\d?|\\d+")) {
            assertEquals(load(key, value), load(key, "'" + value.toUpperCase(Locale.ROOT) + "'"));
            assertRefused(key, value + " x");
        }
    }

    @ParameterizedTest
    @MethodSource("durations")
    void aDurationIsReadWhollyOrRefused(String key) {
        for (String typed : List.of("1h30m", "1H30M", "1.5 hours", "PT90M", "'90 min'")) {
            assertEquals(load(key, "5400s"), load(key, typed), typed);
        }
        Stream.of("90", "1h30", "1,5h", "1 month", "P1M", "5m # five").forEach(typed -> assertRefused(key, typed));
    }

    @ParameterizedTest
    @MethodSource("durations")
    void whatMayMeanAMonthGivesAWarningAndLetsEtcdStart(String key) {
        Settings settings = load(key, "1M");

        assertEquals(1, settings.warnings().size());
        assertTrue(
                settings.warnings().getFirst().matches(".*" + key + " is '1M'.*minutes or months.*"),
                settings.warnings()::toString);
        assertEquals(
                key.equals("changes.retention"),
                settings.backup().changes().retention().isEmpty());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /mnt/backup          | file:///mnt/backup       | 0
            //mnt/backup/        | file:///mnt/backup       | 0
            /mnt/a b%20?         | file:///mnt/a%20b%2520%3F | 0
            FILE:///mnt/a b      | file:///mnt/a%20b        | 0
            file://localhost/mnt | file:///mnt              | 0
            S3://b/Etcd          | s3://b/Etcd              | 0
            arn:aws:s3:::b/etcd  | s3://b/etcd              | 0
            s3://b/etcd?region=x | s3://b/etcd              | 1
            file:///mnt/a#1      | file:///mnt/a            | 1
            """)
    void aLocationIsUnderstoodAndNoPartIsDroppedInSilence(String typed, String url, int warnings) {
        Settings settings = load("snapshot.location", typed);

        assertEquals(url, settings.backup().snapshots().location().orElseThrow().toString());
        assertEquals(warnings, settings.warnings().size());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "bucket/etcd",
                "~/backup",
                "/mnt/$NAME",
                "/mnt/a # b",
                "s3://b/a # b",
                "s3://a/b s3://c/d",
                "file://mnt/a",
                "s3:/b"
            })
    void anUnclearLocationIsRefused(String typed) {
        assertRefused("snapshot.location", typed);
    }
}
