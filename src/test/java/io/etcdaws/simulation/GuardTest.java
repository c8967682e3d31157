package io.etcdaws.simulation;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Method;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class GuardTest {
    @ParameterizedTest
    @EnumSource
    void eachGuardNamesAMethod(Guard guard) throws ClassNotFoundException {
        Method[] methods = Class.forName(guard.owner.replace('/', '.')).getDeclaredMethods();

        assertTrue(Stream.of(methods).anyMatch(it -> it.getName().equals(guard.method)), guard.method);
    }

    @Test
    void switchingAGuardOffLeavesItOnInEarlierFibers() {
        Guard guard = Guard.REPLAY_ENDS_AT_THE_MOMENT;
        Runnable earlier = Guard.asHere(() -> assertFalse(guard.isOff()));

        assertTrue(Guard.without(Set.of(guard), guard::isOff));

        earlier.run();
    }
}
