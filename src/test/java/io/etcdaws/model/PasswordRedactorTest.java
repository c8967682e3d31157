package io.etcdaws.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PasswordRedactorTest {
    @ParameterizedTest
    @ValueSource(strings = {"u:SECRET", "u:SEC RET", "u:S/E C@RET", "u:S@E CRET", "a user:SECRET", "TO KEN"})
    void aLoginIsHiddenAlsoIfItIsNotEncoded(String login) {
        String text = "cannot fetch https://%1$s@host:1/a: https://%1$s@host:1/a is bad";
        assertEquals(text.formatted("***"), PasswordRedactor.hidden(text.formatted(login)));
    }
}
