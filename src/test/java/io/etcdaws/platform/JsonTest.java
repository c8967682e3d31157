package io.etcdaws.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.gson.JsonParseException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {
    private record Sample(String text, Optional<Instant> at, OptionalLong count) {}

    private record Named(String name) {}

    @Test
    void writesThePresentValuesInTheOrderOfTheComponents() {
        assertEquals(
                "{\"text\":\"a<b\",\"at\":\"1970-01-01T00:00:00Z\",\"count\":9007199254740993}",
                Json.line(new Sample("a<b", Optional.of(Instant.EPOCH), OptionalLong.of(9007199254740993L))));
    }

    @Test
    void leavesOutAnEmptyOptional() {
        Sample empty = new Sample("", Optional.empty(), OptionalLong.empty());

        assertEquals("{\"text\":\"\"}", Json.line(empty));
        assertEquals("{\n  \"text\": \"\"\n}\n", Json.text(empty));
    }

    @Test
    void mergesTheFieldsInTheirOrder() {
        assertEquals("{\"name\":\"a\",\"b\":1}", Json.line(Json.merged(new Named("a"), Map.of("b", 1))));
    }

    @Test
    void readsARecordAndIgnoresOtherFields() {
        assertEquals(new Named("a"), Json.read("{\"name\":\"a\",\"b\":1}", Named.class));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "[]", "no JSON", "{\"name\":"})
    void refusesAnythingButAnObject(String text) {
        assertThrows(JsonParseException.class, () -> Json.read(text, Named.class));
    }
}
