package io.etcdaws.node;

import io.etcdaws.backup.store.S3Store;
import io.etcdaws.model.PasswordRedactor;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.AwsClients;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.ScratchDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import software.amazon.awssdk.core.SdkSystemSetting;

/**
 * Fetches a SOURCE: a file, an {@code https://} URL or {@code s3://BUCKET/KEY}.
 *
 * @param environment may have {@code AWS_ENDPOINT_URL}
 * @param aws is only called for a bucket
 */
public record Downloader(ProgramRunner programs, Map<String, String> environment, Supplier<AwsClients> aws) {
    private static final String REGIONAL_ENDPOINT = SdkSystemSetting.AWS_S3_US_EAST_1_REGIONAL_ENDPOINT.property();

    /** An existing target keeps its mode. A source that does not exist may have a {@link NoSuchFileException} as the cause. */
    public void fetch(String source, Path target) throws IOException {
        try {
            if (source.startsWith("s3://")) {
                fromBucket(source, target);
            } else if (source.startsWith("https://")) {
                fromServer(source, target);
            } else {
                copy(Files.newInputStream(Path.of(source)), target);
            }
        } catch (NoSuchFileException e) {
            throw new IOException("cannot fetch " + PasswordRedactor.hidden(source) + ": it does not exist", e);
        } catch (IOException | AwsCallException e) {
            throw new IOException(PasswordRedactor.hidden("cannot fetch " + source + ": " + FileErrors.describe(e)), e);
        }
    }

    /** Uses curl, because it trusts the authorities that the operator has added to this machine. */
    private void fromServer(String url, Path target) throws IOException {
        if (PasswordRedactor.hidden(url).equals(url)) {
            curl(target, url);
            return;
        }
        // Every user can read the arguments of a process.
        try (ScratchDirectory secret = ScratchDirectory.in(ScratchDirectory.TEMPORARY)) {
            String line = "url = \"" + url.replace("\\", "\\\\").replace("\"", "\\\"") + "\"\n";
            curl(target, "-K" + Files.writeString(secret.path().resolve("url"), line));
        }
    }

    private void curl(Path target, String source) throws IOException {
        ProgramRunner.Result result = programs.run(
                "curl",
                "-fsSL",
                "--proto",
                "=https",
                "--connect-timeout",
                "10",
                "--retry",
                "5",
                "-o",
                target.toString(),
                source);
        if (!result.succeeded()) {
            throw new IOException(result.errors().strip());
        }
    }

    private void fromBucket(String source, Path target) throws IOException {
        String[] parts = source.substring("s3://".length()).split("/", 2);
        if (parts.length < 2 || !parts[0].matches("[\\w.-]+") || parts[1].isEmpty()) {
            throw new IOException("it must be s3://BUCKET/KEY");
        }
        Optional<URI> endpoint = Optional.ofNullable(environment.get("AWS_ENDPOINT_URL"))
                .filter(url -> !url.isEmpty())
                .map(URI::create);
        AwsClients clients = aws.get();
        URI bucket = URI.create("s3://" + parts[0]);
        // In us-east-1 the SDK would call the global endpoint, which a network may not allow. It has no option for one
        // client.
        Object before = System.getProperties().putIfAbsent(REGIONAL_ENDPOINT, "regional");
        try (S3Store store = new S3Store(clients.system(), clients.settings(), bucket, clients.region(), endpoint)) {
            copy(store.open(parts[1]), target);
        } finally {
            if (before == null) {
                System.clearProperty(REGIONAL_ENDPOINT);
            }
        }
    }

    private static void copy(InputStream from, Path target) throws IOException {
        try (from;
                OutputStream to = Files.newOutputStream(target)) {
            from.transferTo(to);
        }
    }
}
