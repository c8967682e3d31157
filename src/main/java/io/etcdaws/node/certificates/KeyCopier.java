package io.etcdaws.node.certificates;

import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.Machine;
import io.etcdaws.node.rules.setup.KeyCopies;
import io.etcdaws.platform.ProblemIOException;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.etcd.credentials.Pem;
import io.etcdaws.platform.etcd.credentials.Signatures;
import io.etcdaws.platform.files.SymlinkSafeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Keeps the {@link KeyCopies} the same as their originals. It needs root. */
public record KeyCopier(Machine machine) {
    /** The originals that {@code setup} has listed. */
    public List<String> listed() throws IOException {
        return machine.read(KeyCopies.LIST).orElse("").lines().toList();
    }

    /** The new content of each outdated copy, by its path. Fails while an installer has renewed only a part of the originals. */
    public Map<String, byte[]> outdated(List<String> originals) throws IOException {
        Map<String, byte[]> present = new TreeMap<>();
        Map<String, byte[]> wanted = new TreeMap<>();
        for (String original : originals) {
            wanted.put(original, read(original));
            if (Files.exists(machine.path(KeyCopies.copyOf(original)))) {
                present.put(original, read(KeyCopies.copyOf(original)));
            }
        }
        Map<String, byte[]> outdated = new TreeMap<>();
        wanted.forEach((original, content) -> {
            if (!Arrays.equals(content, present.get(original))) {
                outdated.put(KeyCopies.copyOf(original), content);
            }
        });
        if (!outdated.isEmpty()) {
            Set<String> lost = factsOf(present);
            lost.removeAll(factsOf(wanted));
            if (!lost.isEmpty()) {
                throw new ProblemIOException(ProblemText.unchanged("it is no longer true that "
                        + lost.iterator().next() + ". etcd keeps the old copies until the renewal is complete"));
            }
        }
        return outdated;
    }

    /** Takes the result of {@link #outdated}, and returns the replaced files. */
    public List<String> write(Map<String, byte[]> copies) throws IOException {
        for (Map.Entry<String, byte[]> copy : copies.entrySet()) {
            machine.put(copy.getKey(), copy.getValue(), Machine.Access.FOR_ETCD);
        }
        return List.copyOf(copies.keySet());
    }

    /** etcd's user may own the directory, and must not get another file through a link. */
    private byte[] read(String file) throws IOException {
        return SymlinkSafeFile.named(machine.path(file)).readBytes(Pem.LARGEST_FILE_BYTES);
    }

    /** What makes these files usable, as sentences. */
    private static Set<String> factsOf(Map<String, byte[]> files) {
        Set<String> facts = new TreeSet<>();
        Map<String, X509Certificate> certificates = new TreeMap<>();
        Map<String, PrivateKey> keys = new TreeMap<>();
        files.forEach((path, content) -> {
            if (content.length > 0) {
                facts.add(path + " has content");
            }
            Pem pem = new Pem(Path.of(path), new String(content, StandardCharsets.UTF_8));
            parsed(pem::certificates).ifPresent(chain -> certificates.put(path, chain.get(0)));
            parsed(pem::privateKey).ifPresent(key -> keys.put(path, key));
        });
        certificates.keySet().forEach(path -> facts.add(path + " has a certificate"));
        keys.forEach((path, key) -> {
            facts.add(path + " has a key");
            if (certificates.values().stream().anyMatch(it -> Signatures.belongTogether(it, key))) {
                facts.add("the key in " + path + " belongs to one of the certificates");
            }
        });
        return facts;
    }

    private interface PemPart<T> {
        T parse() throws CredentialsException;
    }

    /** Empty if the file has no such part, or only the beginning of one. */
    private static <T> Optional<T> parsed(PemPart<T> part) {
        try {
            return Optional.of(part.parse());
        } catch (CredentialsException e) {
            return Optional.empty();
        }
    }
}
