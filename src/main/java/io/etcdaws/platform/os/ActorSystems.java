package io.etcdaws.platform.os;

import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.LoggerFactory;

/** Starts actor systems after the log. Otherwise Pekko's threads log while SLF4J starts, and SLF4J warns of that. */
public final class ActorSystems {
    private ActorSystems() {}

    /** A system without actors and with Pekko's default settings, for servers and clients. */
    public static ActorSystem<Void> start(String name) {
        return start(() -> ActorSystem.create(Behaviors.empty(), name));
    }

    public static <T> ActorSystem<T> start(Supplier<ActorSystem<T>> creation) {
        LoggerFactory.getILoggerFactory();
        return creation.get();
    }
}
