package io.etcdaws.node.certificates;

import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.Downloader;
import io.etcdaws.node.Machine;
import io.etcdaws.node.rules.certificates.TlsSource;
import io.etcdaws.node.rules.certificates.TlsSourceContent;
import io.etcdaws.node.rules.certificates.TlsSourceWriteRules;
import io.etcdaws.platform.ProblemIOException;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.files.SymlinkSafeFile;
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
final class TlsSourceStore {
    /** A secret holds at most 64 KiB. */
    private static final int MAX_BYTES = SizeLimitedReader.MIB;

    private final Machine machine;
    private final Downloader downloader;
    private final AwsSecrets aws;

    TlsSourceStore(Machine machine, Downloader downloader) {
        this.machine = machine;
        this.downloader = downloader;
        this.aws = new AwsSecrets(downloader.aws());
    }

    TlsSourceContent read(TlsSource source) throws IOException {
        try {
            return Retry.after(TlsSourceWriteRules.readPauses(source))
                    .call(() -> readOnce(source), e -> e instanceof IOException || e instanceof AwsCallException);
        } catch (IOException | AwsCallException e) {
            if (source.kind() == TlsSource.Kind.SECRET
                    && AwsSecrets.errorCode(e).equals("ResourceNotFoundException")) {
                return unversioned(source, "");
            }
            throw new ProblemIOException(
                    ProblemText.unchanged("cannot read " + source).plus(": " + explain(e)), e);
        }
    }

    private TlsSourceContent readOnce(TlsSource source) throws IOException {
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
                ? SizeLimitedReader.readText(machine.path(file), MAX_BYTES)
                : SymlinkSafeFile.named(machine.path(file)).readText(MAX_BYTES);
    }

    private String download(TlsSource source) throws IOException {
        try (ScratchDirectory scratch = ScratchDirectory.in(ScratchDirectory.TEMPORARY)) {
            Path file = Files.createFile(scratch.path().resolve("download.pem"));
            downloader.fetch(source.text(), file);
            return SizeLimitedReader.readText(file, MAX_BYTES);
        }
    }

    /** Replaces the value that was read. If another writer was first, its value stays. */
    void write(TlsSourceContent replaced, String content) throws IOException {
        TlsSource source = replaced.source();
        if (!source.isWritable()) {
            throw new ProblemIOException(
                    ProblemText.unchanged("cannot write " + source + ": only a file or a secret can be written"));
        }
        if (source.kind() == TlsSource.Kind.SECRET) {
            writeSecret(replaced, content);
        } else if (read(source).equals(replaced)) {
            new SymlinkSafeFile(machine.path(absolute(source))).replace(content, Machine.Access.PRIVATE.mode());
        }
    }

    private void writeSecret(TlsSourceContent replaced, String content) throws IOException {
        Retry retry = Retry.after(TlsSourceWriteRules.WRITE_PAUSES);
        while (true) {
            try {
                aws.putSecret(replaced.source(), TlsSourceWriteRules.nextVersion(replaced), content);
                return;
            } catch (AwsCallException e) {
                String code = AwsSecrets.errorCode(e);
                if (TlsSourceWriteRules.hasLost(code)) {
                    return;
                }
                if (!TlsSourceWriteRules.mayPass(code) || !retry.pause()) {
                    throw new IOException("cannot write " + replaced.source() + ": " + explain(e), e);
                }
            }
        }
    }

    /** Writes, and returns the value of the first writer. If AWS keeps answering with the replaced value, it returns that. */
    TlsSourceContent replace(TlsSourceContent replaced, String content) throws IOException {
        write(replaced, content);
        Retry retry = Retry.after(TlsSourceWriteRules.WRITE_PAUSES);
        TlsSourceContent found;
        do {
            found = new CompletedSteps(List.of("write " + replaced.source())).then(() -> read(replaced.source()));
        } while (TlsSourceWriteRules.isStale(found, replaced) && retry.pause());
        return found;
    }

    private static TlsSourceContent unversioned(TlsSource source, String content) {
        return new TlsSourceContent(source, content, Optional.empty());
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
        return FileErrors.describe(failure).replaceFirst("(?s)-----BEGIN.*", "");
    }
}
