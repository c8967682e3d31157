package io.etcdaws.node.certificates;

import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.Machine;
import io.etcdaws.node.StoredSetupOptions;
import io.etcdaws.node.rules.setup.KeyCopies;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.platform.ProblemIOException;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.etcd.credentials.Pem;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.SymlinkSafeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Keeps the {@link KeyCopies} the same as their originals. It needs root. */
public record KeyCopier(Machine machine) {
    /** The options of the last {@code setup}, if etcd uses copies with them. */
    public Optional<SetupOptions> storedOptions() throws IOException {
        return machine.read(KeyCopies.LIST).orElse("").isEmpty()
                ? Optional.empty()
                : StoredSetupOptions.read(machine).map(it -> new SetupOptions(it.words(), "/", List::of));
    }

    /** The new content of each outdated copy, by its path. Fails if etcd could not use the originals, as in the middle of a renewal. */
    public Map<String, byte[]> outdated(SetupOptions options) throws IOException {
        Map<String, byte[]> outdated = new TreeMap<>();
        Map<String, Pem> byVariable = new TreeMap<>();
        try {
            Map<String, byte[]> contents = new TreeMap<>();
            for (String original : KeyCopies.originalsIn(options)) {
                byte[] content = read(original);
                contents.put(original, content);
                String copy = KeyCopies.copyOf(original);
                if (!Files.exists(machine.path(copy)) || !Arrays.equals(content, read(copy))) {
                    outdated.put(copy, content);
                }
            }
            KeyCopies.namedIn(options)
                    .forEach((name, file) -> byVariable.put(
                            name, new Pem(Path.of(file), new String(contents.get(file), StandardCharsets.UTF_8))));
            KeyFileCheck.requireUsable(byVariable);
        } catch (CredentialsException e) {
            throw notCopied(String.valueOf(e.getMessage()), e);
        } catch (FileSystemException e) {
            throw notCopied(FileErrors.describe(e), e);
        }
        return outdated;
    }

    private static IOException notCopied(String cause, Exception failure) {
        return new ProblemIOException(ProblemText.unchanged("cannot copy the keys for etcd's user: " + cause), failure);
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
}
