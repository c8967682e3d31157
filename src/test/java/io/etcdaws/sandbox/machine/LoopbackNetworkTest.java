package io.etcdaws.sandbox.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class LoopbackNetworkTest {
    @Test
    void isExclusiveUntilItIsReleased() {
        LoopbackNetwork first = LoopbackNetwork.take();
        LoopbackNetwork second = LoopbackNetwork.take();
        first.release();
        second.release();
        assertNotEquals(first.prefix(), second.prefix());
        assertTrue(first.claim().isClosed());
    }

    @Test
    void leavesOutANetworkOfWhichAnyAddressIsInUse() throws IOException {
        LoopbackNetwork free = LoopbackNetwork.take();
        free.release();
        try (ServerSocket leftOver = LoopbackNetwork.listen(free.prefix() + ".200", SandboxMachine.PEER_PORT)) {
            LoopbackNetwork other = LoopbackNetwork.take();
            other.release();
            assertEquals(SandboxMachine.PEER_PORT, leftOver.getLocalPort());
            assertNotEquals(free.prefix(), other.prefix());
        }
    }
}
