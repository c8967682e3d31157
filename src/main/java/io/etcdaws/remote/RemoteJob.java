package io.etcdaws.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.SystemsManager;
import io.etcdaws.platform.os.Retry;
import io.etcdaws.remote.rules.JobState;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Base64;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.apache.pekko.util.ByteString;

/** A command on a member. Each exchange sends {@code job.sh}, so the member needs only a shell and etcd-aws. */
final class RemoteJob {
    /** After a sleep, a laptop needs time for its network, and an instance may be rebooting. */
    private static final Duration WITHOUT_CONTACT = Duration.ofMinutes(5);

    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final String NONE = "-";
    private static final Pattern REPORT =
            Pattern.compile("job ([a-z]+) (\\d+) (-?\\d+) (\\d+) (\\d+)\n(\\S+)\n(\\S+)\nend\n?");
    private static final String SCRIPT = script();

    /**
     * The state of a job, and its next output.
     *
     * @param hasMore whether the member had further output that did not fit
     */
    record Report(
            JobState state, int exitCode, Duration sinceEnd, ByteString output, ByteString errors, boolean hasMore) {}

    private final SystemsManager systemsManager;
    private final InstanceId instance;
    private final String id;
    private long outputRead;
    private long errorsRead;
    private String answer = NONE;
    private Optional<String> awaited = Optional.empty();

    RemoteJob(SystemsManager systemsManager, InstanceId instance, String id) {
        this.systemsManager = systemsManager;
        this.instance = instance;
        this.id = id;
    }

    static RemoteJob on(InstanceId instance, SystemsManager systemsManager) {
        return new RemoteJob(systemsManager, instance, UUID.randomUUID().toString());
    }

    InstanceId instance() {
        return instance;
    }

    String id() {
        return id;
    }

    /** Sends the line once. If it is unknown whether it has arrived, the next report tells. A failure proves that it has not. */
    void start(ShellCommand line) {
        try {
            awaited = Optional.of(send(encoded("exec " + line.line()), line.line()));
        } catch (AwsCallException e) {
            if (!e.retryable()) {
                throw e;
            }
        }
    }

    /** Gives the command this input with the next exchange. */
    void answer(String input) {
        answer = encoded(input);
    }

    /** Ends the command's input without a wait, so that it holds no lock for an operator who has gone. */
    void decline() {
        answer("");
        ask();
    }

    Report next() {
        return next(WITHOUT_CONTACT);
    }

    /** Reading changes nothing, so it is repeated. */
    Report next(Duration withoutContact) {
        return Retry.within(withoutContact, PAUSE)
                .call(
                        () -> {
                            String sent = awaited.orElseGet(this::ask);
                            awaited = Optional.empty();
                            return read(systemsManager.outputOf(sent, instance));
                        },
                        failure -> failure instanceof AwsCallException why
                                && why.retryable()
                                && why.kind() != AwsCallException.Kind.NO_CREDENTIALS);
    }

    private String ask() {
        return send(NONE, "etcd-aws reads the output of the job " + id);
    }

    private String send(String line, String comment) {
        return systemsManager.send(
                instance,
                "set -- " + String.join(" ", id, "" + outputRead, "" + errorsRead, answer, line) + "\n" + SCRIPT,
                comment);
    }

    /** No shell and no template of Systems Manager gives these characters a meaning. */
    private static String encoded(String text) {
        return "+" + Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    private Report read(String printed) {
        Matcher parts = REPORT.matcher(printed);
        try {
            if (!parts.find()) {
                throw new IOException("it is incomplete");
            }
            ByteString output = unpacked(parts.group(6));
            ByteString errors = unpacked(parts.group(7));
            JobState state = JobState.valueOf(parts.group(1).toUpperCase(Locale.ROOT));
            outputRead += output.size();
            errorsRead += errors.size();
            return new Report(
                    state,
                    Integer.parseInt(parts.group(2)),
                    Duration.ofSeconds(Long.parseLong(parts.group(3))),
                    output,
                    errors,
                    outputRead < Long.parseLong(parts.group(4)) || errorsRead < Long.parseLong(parts.group(5)));
        } catch (IOException | IllegalArgumentException e) {
            throw new AwsCallException(
                    AwsCallException.Kind.OTHER,
                    "cannot read the answer of " + instance + ": " + e.getMessage() + ". It needs gzip and base64",
                    true,
                    e);
        }
    }

    private static ByteString unpacked(String text) throws IOException {
        try (InputStream content =
                new GZIPInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(text)))) {
            return ByteString.fromArray(content.readAllBytes());
        }
    }

    private static String script() {
        try (InputStream text = Objects.requireNonNull(RemoteJob.class.getResourceAsStream("job.sh"))) {
            return new String(text.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
