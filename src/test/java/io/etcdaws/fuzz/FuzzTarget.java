package io.etcdaws.fuzz;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** A parser under a fuzzer, with what must hold for every input. */
public interface FuzzTarget {
    /** Valid inputs, which the fuzzer changes. */
    List<byte[]> seeds();

    /** Returns if the parser gives a sound result or a clear refusal. Anything that it throws is a finding. */
    void check(byte[] input) throws Exception;

    static List<byte[]> texts(String... texts) {
        return Stream.of(texts)
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
    }
}
