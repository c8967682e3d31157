package io.etcdaws.aws;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.config.Defaults;
import io.etcdaws.os.Cancelling;
import io.etcdaws.os.Threads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BlockingCallTest {
    @Test
    void endsWithoutARetryWhenItIsCancelled() {
        AtomicInteger calls = new AtomicInteger();
        AwsSettings settings = Defaults.AWS.build();
        Cancelling.assertEnds(Threads.start(
                "call",
                () -> BlockingCall.await(settings, () -> {
                    calls.incrementAndGet();
                    return new CompletableFuture<String>();
                })));
        assertEquals(1, calls.get());
    }
}
