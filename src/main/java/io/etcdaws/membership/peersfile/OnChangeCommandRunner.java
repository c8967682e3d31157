package io.etcdaws.membership.peersfile;

import io.etcdaws.platform.config.OnChangeCommand;
import io.etcdaws.platform.config.OnChangeCommand.Result;
import io.etcdaws.platform.os.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/** Runs the command of {@code peers-file.on-change}, one run at a time. Changes of the peers file during a run cause one more run. */
public final class OnChangeCommandRunner extends AbstractBehavior<OnChangeCommandRunner.Command> {
    public sealed interface Command {}

    /**
     * Runs the command, because the peers file has changed.
     *
     * @param replyTo receives the result of the next run
     */
    public record Execute(ActorRef<Result> replyTo) implements Command {}

    private record Ended(Result result) implements Command {}

    private record Running(Threads.Task<Result> execution, List<ActorRef<Result>> replyTo) {}

    private final OnChangeCommand command;

    private Optional<Running> running = Optional.empty();
    private List<ActorRef<Result>> waiting = new ArrayList<>();

    private OnChangeCommandRunner(ActorContext<Command> context, OnChangeCommand command) {
        super(context);
        this.command = command;
    }

    public static Behavior<Command> create(OnChangeCommand command) {
        return Behaviors.setup(context -> new OnChangeCommandRunner(context, command));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Execute.class, this::onRun)
                .onMessage(Ended.class, this::onEnded)
                .onSignal(PostStop.class, this::onPostStop)
                .build();
    }

    private Behavior<Command> onRun(Execute run) {
        waiting.add(run.replyTo());
        if (running.isEmpty()) {
            begin();
        }
        return this;
    }

    private void begin() {
        Threads.Task<Result> execution = Threads.start("change-command", new OnChangeCommandProcess(command)::run);
        running = Optional.of(new Running(execution, waiting));
        waiting = new ArrayList<>();
        CompletableFuture<Result> run =
                execution.result().exceptionally(failure -> Result.notStarted("unexpected error: " + failure));
        getContext().pipeToSelf(run, (result, _) -> new Ended(result));
    }

    private Behavior<Command> onEnded(Ended ended) {
        running.ifPresent(it -> it.replyTo().forEach(asker -> asker.tell(ended.result())));
        running = Optional.empty();
        if (!waiting.isEmpty()) {
            begin();
        }
        return this;
    }

    private Behavior<Command> onPostStop(PostStop signal) {
        running.ifPresent(it -> it.execution().cancel());
        return this;
    }
}
