package io.etcdaws.node.certificates;

import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.Downloads;
import io.etcdaws.node.Machine;
import io.etcdaws.node.rules.certificates.Storage;
import io.etcdaws.node.rules.certificates.StoredValue;
import io.etcdaws.node.rules.certificates.TlsSource;
import io.etcdaws.platform.IoProblem;
import io.etcdaws.platform.aws.AwsFailure;
import io.etcdaws.platform.files.LimitedFile;
import io.etcdaws.platform.files.SharedFile;
import io.etcdaws.platform.os.Retry;
import io.etcdaws.platform.os.ScratchDirectory;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Reads and writes the sources of authorities and of clients' credentials. */
final class Store {
    /** A secret holds at most 64 KiB. */
    private static final int MAX_BYTES = LimitedFile.MIB;

    private final Machine machine;
    private final Downloads downloads;
    private final AwsSecrets aws;

    Store(Machine machine, Downloads downloads) {
        this.machine = machine;
        this.downloads = downloads;
        this.aws = new AwsSecrets(downloads.aws());
    }

    StoredValue read(TlsSource source) throws IOException {
        try {
            return Retry.after(Storage.readPauses(source))
                    .call(() -> readOnce(source), e -> e instanceof IOException || e instanceof AwsFailure);
        } catch (IOException | AwsFailure e) {
            if (source.kind() == TlsSource.Kind.SECRET
                    && AwsSecrets.errorCode(e).equals("ResourceNotFoundException")) {
                return unversioned(source, "");
            }
            throw new IoProblem(ProblemText.unchanged("cannot read " + source).plus(": " + explain(e)), e);
        }
    }

    private StoredValue readOnce(TlsSource source) throws IOException {
        return switch (source.kind()) {
            case SECRET -> aws.getSecret(source);
            case PARAMETER -> unversioned(source, aws.getParameter(source));
            case BUCKET, SERVER -> unversioned(source, download(source));
            case FILE -> unversioned(source, readFile(absolute(source)));
        };
    }

    /** It may be in a directory of another user. A pipe is only read if the caller has opened it. */
    private String readFile(String file) throws IOException {
        return file.matches("/dev/stdin|/(dev|proc/self)/fd/\\d+")
                ? LimitedFile.readText(machine.path(file), MAX_BYTES)
                : SharedFile.named(machine.path(file)).readText(MAX_BYTES);
    }

    private String download(TlsSource source) throws IOException {
        try (ScratchDirectory scratch = ScratchDirectory.in(ScratchDirectory.TEMPORARY)) {
            Path file = Files.createFile(scratch.path().resolve("download.pem"));
            downloads.fetch(source.text(), file);
            return LimitedFile.readText(file, MAX_BYTES);
        }
    }

    /** Replaces the value that was read. If another writer was first, its value stays. */
    void write(StoredValue replaced, String content) throws IOException {
        TlsSource source = replaced.source();
        if (!source.isWritable()) {
            throw new IoProblem(
                    ProblemText.unchanged("cannot write " + source + ": only a file or a secret can be written"));
        }
        if (source.kind() == TlsSource.Kind.SECRET) {
            writeSecret(replaced, content);
        } else if (read(source).equals(replaced)) {
            new SharedFile(machine.path(absolute(source))).replace(content, Machine.Access.PRIVATE.mode());
        }
    }

    private void writeSecret(StoredValue replaced, String content) throws IOException {
        Retry retry = Retry.after(Storage.WRITE_PAUSES);
        while (true) {
            try {
                aws.putSecret(replaced.source(), Storage.nextVersion(replaced), content);
                return;
            } catch (AwsFailure e) {
                String code = AwsSecrets.errorCode(e);
                if (Storage.hasLost(code)) {
                    return;
                }
                if (!Storage.mayPass(code) || !retry.pause()) {
                    throw new IOException("cannot write " + replaced.source() + ": " + explain(e), e);
                }
            }
        }
    }

    /** Writes, and returns the value of the first writer. If AWS keeps answering with the replaced value, it returns that. */
    StoredValue replace(StoredValue replaced, String content) throws IOException {
        write(replaced, content);
        Retry retry = Retry.after(Storage.WRITE_PAUSES);
        StoredValue found;
        do {
            found = new StepsTaken(List.of("write " + replaced.source())).then(() -> read(replaced.source()));
        } while (Storage.isStale(found, replaced) && retry.pause());
        return found;
    }

    private static StoredValue unversioned(TlsSource source, String content) {
        return new StoredValue(source, content, Optional.empty());
    }

    private static String absolute(TlsSource file) {
        return Path.of(file.text()).toAbsolutePath().toString();
    }

    private static String explain(Exception failure) {
        if (failure instanceof NoSuchFileException) {
            return "it does not exist";
        }
        if (failure instanceof AccessDeniedException) {
            return "permission denied";
        }
        // The message about a response that broke off may quote a key.
        return String.valueOf(failure.getMessage()).replaceFirst("(?s)-----BEGIN.*", "");
    }
}
