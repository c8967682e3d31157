package io.etcdaws.tls;

import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.tag.TlsStage;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.os.Retry;
import io.etcdaws.tls.rules.PlainClients;
import io.etcdaws.tls.rules.TlsFacts;
import io.etcdaws.tls.rules.TlsStep;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Takes the steps of the {@link TlsStageRules} on this node, until it has nothing more to do. */
final class TlsStepRunner {
    private static final Duration PAUSE = Duration.ofSeconds(2);

    /** A client of gRPC calls again within seconds after it has lost its connection. */
    private static final Duration WATCH = Duration.ofSeconds(30);

    private final CommandSession session;
    private final TlsPorts ports;
    private final Function<TlsFacts, TlsStep> rules;
    private final Duration patience;
    private final List<String> taken = new ArrayList<>();
    private boolean isConfirmed;
    private Retry retry;
    private String told = "";

    TlsStepRunner(
            CommandSession session,
            TlsPorts ports,
            Function<TlsFacts, TlsStep> rules,
            Duration patience,
            boolean isConfirmed) {
        this.session = session;
        this.ports = ports;
        this.rules = rules;
        this.patience = patience;
        this.isConfirmed = isConfirmed;
        this.retry = Retry.within(patience, PAUSE);
    }

    List<String> taken() {
        return List.copyOf(taken);
    }

    TlsStep.Done run(TlsFacts first) throws IOException, CommandFailedException, UsageException {
        for (TlsFacts facts = first; ; facts = ports.look()) {
            TlsStep step = rules.apply(facts);
            // AWS may still show the old tag, and the member list the old URLs.
            switch (taken.contains(step.text())
                    ? new TlsStep.Wait("this step shows no effect yet: " + step.text())
                    : step) {
                case TlsStep.Done done -> {
                    return done;
                }
                case TlsStep.Refuse(Problem why) -> throw new CommandFailedException(ExitCode.REFUSED, why);
                case TlsStep.Wait(String why) -> pause(why);
                case TlsStep.Begin(TlsStage stage, Optional<String> warning) -> {
                    ports.check(stage);
                    confirm(warning);
                    ports.record(stage, facts.group());
                    note(step);
                }
                case TlsStep.MovePeerUrl move -> movePeerUrl(move);
                case TlsStep.SetUp(TlsStage stage) -> {
                    note(step);
                    ports.setUp(stage);
                }
                case TlsStep.Close() -> {
                    note(step);
                    close(facts.group());
                }
                case TlsStep.Authenticate(boolean on) -> {
                    note(step);
                    ports.authenticate(on);
                }
            }
        }
    }

    private void note(TlsStep step) {
        session.say(step.text());
        taken.add(step.text());
        retry = Retry.within(patience, PAUSE);
    }

    private void confirm(Optional<String> warning) throws CommandFailedException {
        if (warning.isPresent()) {
            session.say(warning.get());
            isConfirmed = isConfirmed || session.confirm("Go on?");
            if (!isConfirmed) {
                throw new CommandFailedException(ExitCode.REFUSED, "not confirmed, so the next stage has not begun");
            }
        }
    }

    private void movePeerUrl(TlsStep.MovePeerUrl move) throws IOException, CommandFailedException, UsageException {
        ports.check(move.stage());
        ChangeOutcome outcome = ports.change(move.change(), move.basis());
        if (outcome.kind() == ChangeOutcome.Kind.CHANGED) {
            note(move);
            note(new TlsStep.SetUp(move.stage()));
            ports.setUp(move.stage());
        } else if (outcome.permanent()) {
            throw new CommandFailedException(ExitCode.REFUSED, "cannot " + move.text() + ": " + outcome.detail());
        } else {
            pause(outcome.detail());
        }
    }

    private void close(ScalingGroup group) throws IOException, CommandFailedException, UsageException {
        Set<String> earlier = Set.copyOf(ports.recentLog());
        ports.setUp(TlsStage.CLOSED);
        Optional<Problem> objection = watch(earlier);
        if (objection.isPresent()) {
            session.say("open the plain client URL of this member again, because "
                    + objection.get().text());
            ports.setUp(TlsStage.PEERS);
            ports.record(TlsStage.AUTHENTICATION, group);
            throw new CommandFailedException(
                    ExitCode.REFUSED,
                    objection
                            .get()
                            .and("The plain URL of this member is open again")
                            .then(Fix.of("then go on with", EtcdAwsCommand.CLOSE_PLAIN_URL)));
        }
    }

    /** The earlier lines may name a client that has moved since the last attempt. */
    private Optional<Problem> watch(Set<String> earlier) throws IOException {
        session.say("watching for " + WATCH.toSeconds() + " s");
        Retry watching = Retry.within(WATCH, PAUSE);
        boolean wasRead = false;
        do {
            List<String> log = ports.recentLog().stream()
                    .filter(it -> !earlier.contains(it))
                    .toList();
            wasRead |= !log.isEmpty();
            Set<String> clients = PlainClients.in(log);
            if (!clients.isEmpty()) {
                return Optional.of(
                        new Problem(
                                "a client at " + String.join(", ", clients) + " still calls without TLS",
                                Fix.of(
                                        "give it https:// in its endpoints. If that is a proxy, look at the proxy and its clients")));
            }
        } while (watching.pause());
        return wasRead
                ? Optional.empty()
                : Optional.of(new Problem(
                        "etcd's log is empty, so it is unknown whether a client still calls without TLS",
                        Fix.of("let etcd log to the journal, or to the file in etcd.log-file, with the level info")));
    }

    private void pause(String why) throws CommandFailedException {
        if (!why.equals(told)) {
            session.say("waiting, because " + why);
        }
        told = why;
        if (!retry.pause()) {
            throw new CommandFailedException(
                    ExitCode.TIMED_OUT,
                    why,
                    Fix.of("find the cause", EtcdAwsCommand.STATUS).then("then run the same command again"));
        }
    }
}
