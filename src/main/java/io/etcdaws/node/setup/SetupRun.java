package io.etcdaws.node.setup;

import io.etcdaws.aws.AwsFailure;
import io.etcdaws.cli.Misuse;
import io.etcdaws.cli.Options;
import io.etcdaws.cli.Session;
import io.etcdaws.files.FileErrors;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.rules.setup.SetupOptions;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * One run of {@code setup}. Each failure goes to the stack that waits for it.
 *
 * @param reports is false for a dry run
 */
public record SetupRun(Host host, SetupOptions options, boolean reports) {
    /** A part of the run. */
    public interface Step<T> {
        T take() throws IOException, CommandFailed, Misuse;
    }

    /** Each entry is an option with its value, if it has one. */
    public static SetupRun start(List<List<String>> given, Session session, Host.Opener opener)
            throws IOException, CommandFailed, Misuse {
        boolean reports = !session.invocation().has(Options.DRY_RUN);
        SetupOptions typed =
                GivenOptions.of(given.stream().flatMap(List::stream).toList());
        SetupRun first = new SetupRun(opener.open(session, typed), typed, reports);
        if (!given.contains(List.of(GivenOptions.AGAIN))) {
            return first;
        }
        SetupOptions all = first.attempt(() -> GivenOptions.read(given, first.host.machine(), first.host.errors()));
        return new SetupRun(opener.open(session, all), all, reports);
    }

    /** Reports a command line that cannot be parsed, if it names a stack. */
    public static void reportMisuse(List<String> words, Misuse problem, Session session, Host.Opener opener)
            throws IOException {
        List<String> separated = new ArrayList<>();
        words.forEach(word -> separated.addAll(List.of(word.split("=", word.startsWith("--") ? 2 : 1))));
        SetupOptions options = GivenOptions.of(separated);
        if (options.signal().isPresent() && !words.contains(Options.DRY_RUN.name())) {
            new StackReport(opener.open(session, options), options).fail(String.valueOf(problem.getMessage()));
        }
    }

    public <T> T attempt(Step<T> step) throws CommandFailed, Misuse {
        try {
            return step.take();
        } catch (FileSystemException e) {
            throw reported(Host.failure("cannot use " + e.getFile() + ": " + FileErrors.reason(e)));
        } catch (IOException | AwsFailure e) {
            throw reported(Host.failure(String.valueOf(e.getMessage())));
        } catch (CommandFailed | Misuse | RuntimeException e) {
            report(e);
            throw e;
        }
    }

    private CommandFailed reported(CommandFailed failure) {
        report(failure);
        return failure;
    }

    private void report(Exception failure) {
        if (reports) {
            new StackReport(host, options).fail(Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
        }
    }
}
