package io.etcdaws.node.setup;

import io.etcdaws.model.PasswordRedactor;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.ExitDelay;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * One run of {@code setup}. Each failure goes to the stack that waits for it.
 *
 * @param reports is false for a dry run
 * @param lasting what it has done that a failure does not undo
 */
public record SetupRun(SetupHost host, SetupOptions options, boolean reports, List<String> lasting) {
    /** A part of the run. */
    public interface Step<T> {
        T take() throws IOException, CommandFailedException, UsageException;
    }

    /** Each entry is an option with its value, if it has one. */
    public static SetupRun start(List<List<String>> given, CommandSession session, SetupHost.Opener opener)
            throws IOException, CommandFailedException, UsageException {
        boolean reports = !session.invocation().has(CommonOptions.DRY_RUN);
        SetupOptions typed =
                SetupOptionsReader.of(given.stream().flatMap(List::stream).toList());
        List<String> lasting = new ArrayList<>();
        Optional.ofNullable(session.environment().get("INSTALLED_FOR_SETUP")).ifPresent(lasting::add); // by its scripts
        SetupRun first = new SetupRun(opener.open(session, typed), typed, reports, lasting);
        if (!given.contains(List.of(SetupOptionsReader.AGAIN))) {
            return first;
        }
        SetupOptions all =
                first.attempt(() -> SetupOptionsReader.read(given, first.host.machine(), first.host.errors()));
        return new SetupRun(opener.open(session, all), all, reports, lasting);
    }

    /** Reports a command line that cannot be parsed, if it names a stack. */
    public static void reportMisuse(
            List<String> words, UsageException problem, CommandSession session, SetupHost.Opener opener)
            throws IOException {
        List<String> separated = new ArrayList<>();
        words.forEach(word -> separated.addAll(List.of(word.split("=", word.startsWith("--") ? 2 : 1))));
        SetupOptions options = SetupOptionsReader.of(separated);
        if (options.signal().isPresent() && !words.contains(CommonOptions.DRY_RUN.name())) {
            new CloudFormationSignaler(opener.open(session, options), options)
                    .fail(String.valueOf(problem.getMessage()));
        }
    }

    /** Comes before the plan, whose downloads and checks may fail, so that an operator can connect and look. */
    public void installAgent() throws CommandFailedException, UsageException {
        attempt(() -> {
            SessionManagerAgent agent = new SessionManagerAgent(host);
            if (agent.isDue(options)) {
                new SetupPlanner(host, options).checkUsage();
                agent.install(lasting);
            }
            return agent;
        });
    }

    /** Comes before the plan, which depends on the outcome. */
    public void installHaproxy() throws CommandFailedException, UsageException {
        attempt(() -> {
            ProxySetup proxy = new ProxySetup(host, options);
            if (proxy.isInstallationDue()) {
                new SetupPlanner(host, options).check();
                proxy.install(lasting);
            }
            return proxy;
        });
    }

    /** Makes all checks, and gives their warnings. */
    public SetupPlan plan() throws CommandFailedException, UsageException {
        return attempt(() -> {
            SetupPlan plan = new SetupPlanner(host, options).plan(!reports);
            if (!options.isProxy()) {
                new EtcdutlCheck(
                                host,
                                plan.software()
                                        .etcd()
                                        .map(EtcdRelease::programs)
                                        .orElse(Map.of()))
                        .warn();
            }
            return plan;
        });
    }

    /** Plans again, for the machine and the options as they are now. It fetches nothing, and repeats no warning. */
    public SetupPlan revise(SetupPlan first) throws CommandFailedException, UsageException {
        return attempt(() -> new SetupPlanner(host, options)
                .planWith(first.tls(), first.software().etcd(), !reports));
    }

    /** Makes the changes in turn, and goes back if one fails or is interrupted. Returns the changed files. */
    public List<String> apply(SetupPlan plan) throws IOException, CommandFailedException {
        SetupStepBuilder setupStepBuilder = new SetupStepBuilder(host, plan);
        try (ExitDelay delay = ExitDelay.open();
                SetupUndoLog undoLog = new SetupUndoLog(host, lasting)) {
            make(setupStepBuilder.changes(), undoLog, delay, () -> undoLog.take(setupStepBuilder.changed()));
            return setupStepBuilder.changed();
        }
    }

    /** The undoing says in which state it leaves the node. */
    public void make(List<SetupStep> changes, SetupUndoLog undoLog, ExitDelay delay, Supplier<Problem> undoing)
            throws IOException, CommandFailedException {
        try {
            for (SetupStep change : changes) {
                if (Threads.isCancelled()) {
                    throw Threads.cancelled();
                }
                change.lines().forEach(host::say);
                change.work().apply(undoLog);
            }
        } catch (IOException | CommandFailedException | RuntimeException e) {
            boolean interrupted = delay.stopInterrupts();
            Problem cause =
                    interrupted ? Problem.of("interrupted") : problemOf(e).reworded(ProblemText::aboutOneStep);
            Problem state = undoing.get();
            Problem outcome = cause.and(state.text()).then(state.fix());
            if (delay.isSignalled()) {
                host.say(outcome.toString()); // This process may end before a failure is printed.
                throw SetupHost.failure("interrupted");
            }
            if (!interrupted && e instanceof RuntimeException && !(e instanceof AwsCallException)) {
                host.say(outcome.toString());
                throw e;
            }
            throw SetupHost.failure(outcome);
        }
    }

    public <T> T attempt(Step<T> step) throws CommandFailedException, UsageException {
        try {
            return step.take();
        } catch (IOException | AwsCallException | CommandFailedException e) {
            throw reported(SetupHost.failure(told(e)));
        } catch (UsageException e) {
            throw reported(new UsageException(told(e)));
        } catch (RuntimeException e) {
            throw reported(e);
        }
    }

    /** Follows a failure. The plan is empty if the run has not got that far. */
    public void giveUpIfFirstBoot(Exception failure, Optional<SetupPlan> plan) {
        Optional<String> blankDisk =
                plan.flatMap(SetupPlan::mount).filter(DataVolume.Mount::format).map(DataVolume.Mount::device);
        new FailedBootAbandoner(host, options, blankDisk).giveUp(reason(failure));
    }

    private Problem told(Exception failure) {
        Problem problem = problemOf(failure);
        return new Problem(
                PasswordRedactor.hidden(problem.wording().apartFrom(lasting).toString()), problem.fix());
    }

    private static Problem problemOf(Exception failure) {
        return failure instanceof Problem.Source source ? source.problem() : Problem.of(reason(failure));
    }

    private static String reason(Exception failure) {
        return failure instanceof FileSystemException e
                ? "cannot use " + e.getFile() + ": " + FileErrors.reason(e)
                : Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    }

    private <E extends Exception> E reported(E failure) {
        if (reports) {
            new CloudFormationSignaler(host, options).fail(reason(failure));
        }
        return failure;
    }
}
