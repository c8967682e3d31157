package io.etcdaws.platform.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.ConnectException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnreachableServerExceptionTest {
    @ParameterizedTest
    @ValueSource(strings = {"Connection refused", "Connection refused (connect failed)"})
    void aRefusalHasTheSameWordsOnEachJava(String ofJava) {
        assertEquals(
                "no answer from http://a: connection refused",
                UnreachableServerException.of(
                                "http://a", Optional.empty(), Duration.ZERO, 0, new ConnectException(ofJava))
                        .getMessage());
    }
}
