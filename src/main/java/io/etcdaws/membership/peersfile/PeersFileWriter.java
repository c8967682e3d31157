package io.etcdaws.membership.peersfile;

import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.platform.etcd.options.InvalidPeersFileValueException;
import io.etcdaws.platform.etcd.options.PeersFileContent;
import io.etcdaws.platform.etcd.options.PeersFileSettings;
import java.io.IOException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Writes the peers file, one write at a time. Blocks, so it runs on {@link #dispatcher()}. */
public final class PeersFileWriter {
    public sealed interface Command {}

    public record Write(InitialCluster cluster, ActorRef<Result> replyTo) implements Command {}

    /** Checks whether the file is writable. The result is {@code UNCHANGED} if it is. */
    public record CheckWritable(ActorRef<Result> replyTo) implements Command {}

    /** What happened to the file, and a message for the operator. After a failure, the old content may still be there. */
    public record Result(Status status, String message) {}

    public enum Status {
        WRITTEN,
        UNCHANGED,
        FAILED
    }

    private PeersFileWriter() {}

    public static Behavior<Command> create(PeersFile file, PeersFileSettings settings) {
        return Behaviors.receive(Command.class)
                .onMessage(Write.class, write -> {
                    write.replyTo().tell(write(file, settings, write.cluster()));
                    return Behaviors.same();
                })
                .onMessage(CheckWritable.class, check -> {
                    check.replyTo().tell(check(file, settings));
                    return Behaviors.same();
                })
                .build();
    }

    public static DispatcherSelector dispatcher() {
        return DispatcherSelector.blocking();
    }

    private static Result write(PeersFile file, PeersFileSettings settings, InitialCluster cluster) {
        try {
            return file.write(PeersFileContent.of(cluster, settings))
                    ? new Result(Status.WRITTEN, "wrote " + settings.path())
                    : new Result(Status.UNCHANGED, settings.path() + " is up to date");
        } catch (IOException | InvalidPeersFileValueException e) {
            return new Result(Status.FAILED, PeersFileWriteException.explain(settings.path(), e));
        }
    }

    private static Result check(PeersFile file, PeersFileSettings settings) {
        try {
            file.checkWritable();
            return new Result(Status.UNCHANGED, settings.path() + " is writable");
        } catch (IOException e) {
            return new Result(Status.FAILED, PeersFileWriteException.explain(settings.path(), e));
        }
    }
}
