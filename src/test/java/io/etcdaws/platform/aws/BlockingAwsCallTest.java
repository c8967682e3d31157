package io.etcdaws.platform.aws;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.os.Cancelling;
import io.etcdaws.platform.os.Threads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BlockingAwsCallTest {
    @Test
    void endsWithoutARetryWhenItIsCancelled() {
        AtomicInteger calls = new AtomicInteger();
        AwsSettings settings = Defaults.AWS.build();
        Cancelling.assertEnds(Threads.start(
                "call",
                () -> BlockingAwsCall.await(settings, () -> {
                    calls.incrementAndGet();
                    return new CompletableFuture<String>();
                })));
        assertEquals(1, calls.get());
    }
}
