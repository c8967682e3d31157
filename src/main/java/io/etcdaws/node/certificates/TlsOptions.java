package io.etcdaws.node.certificates;

import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.Machine;
import io.etcdaws.node.StoredSetupOptions;
import io.etcdaws.node.rules.certificates.TlsSource;
import io.etcdaws.platform.ProblemIOException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The options of {@code setup} about TLS.
 *
 * @param authority the source of {@code --tls-authority}
 * @param client the source of {@code --tls-client}
 * @param names of {@code --tls-name}
 */
public record TlsOptions(Optional<String> authority, Optional<String> client, List<String> names) {
    private static final String AUTHORITY = "--tls-authority";
    private static final String CLIENT = "--tls-client";
    private static final String NAME = "--tls-name";

    /** Those of the last run of {@code setup}. */
    public static TlsOptions read(Machine machine) throws IOException {
        StoredSetupOptions stored = StoredSetupOptions.read(machine)
                .orElseThrow(() -> new IOException("etcd-aws setup has not run on this machine yet"));
        for (String word : stored.words()) {
            if (word.startsWith("--tls-") && !Set.of(AUTHORITY, CLIENT, NAME).contains(word)) {
                throw new ProblemIOException(
                        ProblemText.unchanged(StoredSetupOptions.FILE + " contains the unknown option " + word
                                + ", which a later version of etcd-aws may have written. Install that version"));
            }
        }
        return new TlsOptions(stored.value(AUTHORITY), stored.value(CLIENT), stored.values(NAME));
    }

    /** Empty if setup has not run here, or if this user cannot read its options. */
    public static List<String> readNames(Machine machine) throws IOException {
        return Files.isReadable(machine.path(StoredSetupOptions.FILE))
                ? read(machine).names()
                : List.of();
    }

    public TlsSource requireAuthority() throws IOException {
        return new TlsSource(authority.orElseThrow(() -> new ProblemIOException(
                ProblemText.unchanged("this machine was set up without " + AUTHORITY + ". Run this on a member"))));
    }
}
