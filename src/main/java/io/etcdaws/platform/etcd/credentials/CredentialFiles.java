package io.etcdaws.platform.etcd.credentials;

import io.etcdaws.platform.etcd.EtcdSettings;
import io.etcdaws.platform.etcd.credentials.Credentials.Login;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.FileTooLargeException;
import io.etcdaws.platform.files.TextFile;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads certificates, key, password and token again for every round, because they may be rotated. Not thread-safe; blocks
 * briefly.
 */
public final class CredentialFiles {
    private static final Logger log = LoggerFactory.getLogger(CredentialFiles.class);

    /** A key and its certificate are replaced one after the other, and do not fit in between. */
    private static final Duration TIME_TO_REPLACE = Duration.ofMillis(300);

    private final EtcdSettings settings;
    private Map<Path, String> lastContent = Map.of();
    private @Nullable Credentials last;

    public CredentialFiles(EtcdSettings settings) {
        this.settings = settings;
    }

    /** Expired certificates only give a warning. */
    public Credentials load() throws CredentialsException {
        try {
            return loadOnce();
        } catch (CredentialsException e) {
            if (last == null) {
                throw e;
            }
            Threads.sleep(TIME_TO_REPLACE);
            return loadOnce();
        }
    }

    private Credentials loadOnce() throws CredentialsException {
        Map<Path, String> content = readAll();
        if (last == null || !content.equals(lastContent)) {
            last = make(content);
            lastContent = content;
            last.warnings().forEach(log::warn);
        }
        return last;
    }

    private Map<Path, String> readAll() throws CredentialsException {
        Set<Path> files = new LinkedHashSet<>();
        if (settings.usesTls()) {
            files.addAll(settings.tls().client().all());
            files.addAll(settings.tls().filesForPeerPort().all());
        }
        settings.login().passwordFile().ifPresent(files::add);
        settings.login().tokenFile().ifPresent(files::add);
        Map<Path, String> content = new LinkedHashMap<>();
        for (Path file : files) {
            content.put(file, read(file));
        }
        return content;
    }

    private Credentials make(Map<Path, String> content) throws CredentialsException {
        Optional<Login> login = login(content);
        List<String> tokens = settings.login()
                .tokenFile()
                .map(file -> content.getOrDefault(file, "").lines().toList())
                .orElse(List.of());
        return settings.usesTls()
                ? new TlsContextFactory(content).credentials(settings, login, tokens)
                : Credentials.withoutTls(login, tokens);
    }

    private Optional<Login> login(Map<Path, String> content) throws CredentialsException {
        if (settings.login().username().isEmpty()
                || settings.login().passwordFile().isEmpty()) {
            return Optional.empty();
        }
        Path file = settings.login().passwordFile().get();
        // A line end is not part of the password.
        String password = content.getOrDefault(file, "").replaceFirst("\\n$", "");
        if (password.isEmpty()) {
            throw new CredentialsException("the password file " + file + " is empty");
        }
        if (password.contains("\ufffd")) {
            throw new CredentialsException("the password file " + file + " is not text in UTF-8. Save it as UTF-8");
        }
        return Optional.of(new Login(settings.login().username().get(), password));
    }

    private static String read(Path file) throws CredentialsException {
        try {
            if (Files.isDirectory(file)) {
                throw new CredentialsException("the file " + file + " is a directory");
            }
            return TextFile.read(file, Pem.LARGEST_FILE_BYTES);
        } catch (FileTooLargeException e) {
            throw new CredentialsException("the file " + file + " is " + e.getReason(), e);
        } catch (NoSuchFileException e) {
            throw new CredentialsException("the file " + file + " does not exist", e);
        } catch (AccessDeniedException e) {
            throw new CredentialsException("the file " + file + " is not readable for this user", e);
        } catch (IOException e) {
            throw new CredentialsException("the file " + file + " cannot be read: " + FileErrors.reason(e), e);
        }
    }
}
