package io.etcdaws.platform.datadir;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.fuzz.FuzzTarget;
import java.util.List;

/** The start of a write-ahead log gives two ids, or none. */
public final class WriteAheadLogTarget implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
        return List.of(Samples.writeAheadLog(0));
    }

    @Override
    public void check(byte[] input) {
        WalIdReader.identity(input)
                .ifPresent(it ->
                        assertTrue(it.member().value() != 0 && it.cluster().value() != 0));
    }
}
