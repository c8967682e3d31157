package io.etcdaws.startup.wiring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Code must not search a message that we word ourselves, because a better wording would silently break it. Carry the fact in a field,
 * or in a part of a {@code ProblemText}. This test finds only literal phrases: it follows neither constants nor compiled patterns.
 */
class SearchedPhrasesTest {
    private static final Pattern SEARCH = Pattern.compile(
            "\\.(?:contains|startsWith|endsWith|equals|indexOf|split|matches|replace\\w*)\\(\\s*\"[^\"\n]*[a-z] -*[a-z]");

    /** These read what etcd, AWS, HAProxy, a library, the system or the operator has written. */
    private static final String READERS = """
            AwsCallException AwsGroupActions CommandLineParser DataDamageRules DirectoryStore
            DurableFiles EffectiveEtcdOptions EtcdConnection EtcdErrorClassifier EtcdException EtcdExitErrorParser
            PlainClients ProxyForwarder S3ErrorResponse UnreachableServerException AnswerLimits""";

    /** Its {@code replace} writes a file. */
    private static final String WRITER = "DataDifferenceNote";

    @Test
    void onlyTheReadersOfOtherProgramsSearchForPhrases() throws IOException {
        Set<String> found = new TreeSet<>();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (SEARCH.matcher(Files.readString(file)).find()) {
                    found.add(String.valueOf(file.getFileName()).replace(".java", ""));
                }
            }
        }
        found.remove(WRITER);

        assertEquals(new TreeSet<>(List.of(READERS.split("\\s+"))), found);
    }
}
