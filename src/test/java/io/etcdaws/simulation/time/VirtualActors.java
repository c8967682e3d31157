package io.etcdaws.simulation.time;

import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * An actor system that runs the program in virtual time, confined to one thread. Schedules reuse it, because creating
 * one takes longer than running a schedule.
 */
public final class VirtualActors implements AutoCloseable {
    private static final String CONFIG = """
            pekko {
              # The only logger that is no actor. Pekko would wait for any other one to start, in real time.
              loggers = ["org.apache.pekko.event.Logging$StandardOutLogger"]
              use-slf4j = off
              loglevel = OFF
              stdout-loglevel = OFF
              log-dead-letters = off
              jvm-shutdown-hooks = off
              coordinated-shutdown.run-by-jvm-shutdown-hook = off
              scheduler.implementation = "io.etcdaws.simulation.time.VirtualScheduler"
              actor.internal-dispatcher = pekko.actor.default-dispatcher
              actor.default-dispatcher {
                executor = "io.etcdaws.simulation.time.VirtualExecutor"
                throughput = 1
              }
            }
            """;

    private interface Task extends Consumer<ActorContext<Task>> {}

    private final ActorSystem<Task> system;
    public final VirtualTime time;
    public final Fibers fibers;
    private final List<ActorRef<?>> actors = new ArrayList<>();
    private final ClassLoader loader = VirtualActors.class.getClassLoader();

    public VirtualActors() {
        Behavior<Task> guardian = Behaviors.receive((context, task) -> {
            task.accept(context);
            return Behaviors.same();
        });
        system = ActorSystem.create(
                guardian,
                "simulation",
                BootstrapSetup.create()
                        .withClassloader(loader)
                        .withConfig(ConfigFactory.parseString(CONFIG).withFallback(ConfigFactory.load(loader))));
        time = ((VirtualScheduler) Adapter.toClassic(system).scheduler()).time;
        fibers = new Fibers(time);
        time.drain();
    }

    /** Starts an actor as part of the process, before any other event runs. */
    public ActorRef<?> start(Behavior<?> behavior, VirtualTime.Stoppable process) {
        List<ActorRef<?>> started = new ArrayList<>();
        system.tell(context -> time.as(process, () -> started.add(context.spawnAnonymous(behavior))));
        time.drain();
        actors.addAll(started);
        return started.getFirst();
    }

    /** Stops an actor and its children. */
    public void stop(ActorRef<?> actor) {
        actors.remove(actor);
        system.tell(context -> context.stop(actor));
    }

    /** Stops all actors and resets the time. */
    public void clear() {
        List.copyOf(actors).forEach(this::stop);
        fibers.killAll();
        time.reset();
    }

    @Override
    public void close() {
        system.terminate();
        fibers.close();
    }
}
