package io.etcdaws.sandbox;

import io.etcdaws.sandbox.Commands.Failed;
import io.etcdaws.sandbox.aws.Cloud;
import io.etcdaws.sandbox.aws.EmulatedAws;
import io.etcdaws.sandbox.aws.Refusal;
import io.etcdaws.view.Event.Topic;
import io.etcdaws.view.Journal;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URISyntaxException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Runs the sandbox and cleans up after it. */
public final class Sandbox {
    private static final String GROUP = "sandbox";
    private static final String LOCALHOST = "127.0.0.1";

    private static final long TURN_MILLIS = 300;

    /** The same small Java options as in the launcher. */
    private static final List<String> SMALL = List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Xms8m",
            "-Xmx64m",
            "-XX:ReservedCodeCacheSize=24m",
            "-XX:+ExitOnOutOfMemoryError");

    public enum End {
        DONE,
        /** It did not start, and the reason was shown. */
        MISUSE,
        /** A script failed. */
        FAILED
    }

    private final InstantSource clock = InstantSource.system();
    private final Terminal terminal;
    private final Reporter reporter;
    private final Commands commands;
    private final Cloud cloud;
    private final LoopbackNetwork addresses;
    private final Home home;
    private final Machines machines;
    private final Machine.Host host;
    private final Watcher watcher;
    private final String greeting;
    private final Operator operator;
    private final Client client;
    private final String page;
    private final ActorSystem<Void> system;
    private final SandboxTimeline timeline = new SandboxTimeline(Sight.nothing(GROUP));
    private final SightView view = new SightView(Sight.nothing(GROUP));
    private volatile Sight sight = Sight.nothing(GROUP);

    private Sandbox(Prepared prepared, int nodes, PrintStream out) throws IOException {
        this.addresses = prepared.addresses();
        this.terminal = Terminal.of(out, prepared.script().isEmpty());
        this.reporter = new Reporter(terminal, new Journal());
        Keyboard keyboard = new Keyboard(reporter);
        this.commands = prepared.script().<Commands>map(Script::new).orElse(keyboard);
        this.system = ActorSystem.create(Behaviors.empty(), "sandbox");
        this.cloud = new Cloud(GROUP, addresses.prefix(), nodes, clock);
        EmulatedAws aws = EmulatedAws.of(system, cloud);
        String apis = aws.serveApis(LOCALHOST).toCompletableFuture().join();
        this.home = Home.make(terminal.restoration());
        this.machines = new Machines(home, aws);
        Network network = new Network();
        this.host = new Machine.Host(
                prepared.etcd(),
                prepared.java(),
                apis,
                home.directory().resolve("snapshots"),
                new Front.Street(system, network, new SocketOwners(machines::pids, System::nanoTime)));
        this.watcher = new Watcher(system, cloud, network);
        this.greeting = "an emulated AWS at " + apis + ", etcd "
                + prepared.etcd().version() + ", the group " + GROUP + " of " + nodes + ", logs in " + home.directory();
        this.operator = new Operator(cloud, machines, network, reporter, greeting);
        this.client = new Client(system, machines::clientUrls);
        this.page = Web.serve(
                system,
                LOCALHOST,
                new Web.Desk(
                        after -> view.view(reporter.journal().after(after)),
                        cloud::desired,
                        client,
                        prepared.script().isPresent() ? this::refuse : keyboard::type));
        if (prepared.script().isEmpty()) {
            keyboard.listen(System.in);
        }
    }

    private void refuse(String command) {
        reporter.refuse("a script is running, so this is not possible: " + command);
    }

    private record Prepared(
            EtcdBinary etcd, List<String> java, Optional<List<Command>> script, LoopbackNetwork addresses) {
        static Prepared from(SandboxOptions options) throws Misuse {
            Optional<List<Command>> script = options.script().isPresent()
                    ? Optional.of(read(options.script().get()))
                    : Optional.empty();
            String searchPath = Optional.ofNullable(System.getenv("PATH")).orElse("");
            return new Prepared(
                    EtcdBinary.find(options.etcd(), searchPath), javaCommand(), script, LoopbackNetwork.take());
        }

        private static List<Command> read(Path script) throws Misuse {
            try {
                return CommandParser.script(Files.readAllLines(script));
            } catch (NoSuchFileException e) {
                throw new Misuse("there is no script " + script);
            } catch (CharacterCodingException e) {
                throw new Misuse("the script " + script + " is not UTF-8 text");
            } catch (IOException e) {
                throw new Misuse("cannot read the script " + script + ": " + e.getMessage());
            }
        }
    }

    public static End run(SandboxOptions options, PrintStream out, PrintStream errors) throws Exception {
        Prepared prepared;
        try {
            prepared = Prepared.from(options);
        } catch (Misuse e) {
            errors.println("etcd-aws sandbox: " + e.getMessage());
            return End.MISUSE;
        }
        Sandbox sandbox = new Sandbox(prepared, options.nodes(), out);
        Thread hook = new Thread(sandbox::cleanUp, "clean-up");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            sandbox.welcome();
            sandbox.goRound();
            return End.DONE;
        } catch (Failed e) {
            sandbox.terminal.tell(sandbox.clock.instant(), String.valueOf(e.getMessage()));
            if (!sandbox.terminal.isLive()) {
                sandbox.terminal.print(Screen.state(sandbox.sight));
            }
            return End.FAILED;
        } finally {
            sandbox.cleanUp();
        }
    }

    private void welcome() {
        reporter.tell(clock.instant(), Topic.GROUP, greeting);
        terminal.tell(clock.instant(), "see it in a browser: " + page);
        if (terminal.isLive()) {
            Web.open(page);
        }
        client.start();
    }

    private void goRound() throws Failed {
        while (true) {
            Instant now = clock.instant();
            cloud.advance();
            machines.follow(cloud.instances(), host);
            sight = watcher.look(machines.all());
            view.follow(sight, now);
            Optional<Command> command = tellAndTake(now);
            if (terminal.isGone()
                    || command.filter(Command.Quit.class::isInstance).isPresent()) {
                return;
            }
            if (command.isPresent()) {
                carryOut(command.get(), now);
            }
            terminal.draw(sight);
            if (terminal.isQuiet(now)) {
                terminal.tell(now, client.summary());
            }
            try {
                // People want to see at once what a command does.
                Thread.sleep(command.isPresent() ? 0 : TURN_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private void carryOut(Command command, Instant now) throws Failed {
        try {
            operator.carryOut(command, sight, now);
        } catch (Refusal e) {
            commands.failed("AWS refuses: " + e.getMessage());
        } catch (Misuse e) {
            commands.failed(String.valueOf(e.getMessage()));
        }
    }

    private Optional<Command> tellAndTake(Instant now) throws Failed {
        timeline.follow(sight).forEach(news -> reporter.tell(now, news));
        // A script goes on when its last command has ended.
        boolean waits = commands.isScript() && machines.areBusy();
        return waits ? Optional.empty() : commands.next(sight, now);
    }

    /** May be called twice. */
    private synchronized void cleanUp() {
        machines.close();
        terminal.leave(sight);
        home.delete();
        addresses.release();
        system.terminate();
    }

    private static List<String> javaCommand() throws Misuse {
        Path jar;
        try {
            jar = Path.of(Sandbox.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
        if (!Files.isRegularFile(jar)) {
            throw new Misuse("the sandbox requires the packaged jar: java -jar etcd-aws.jar sandbox");
        }
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return Stream.of(List.of(java), SMALL, archive(), List.of("-jar", jar.toString()))
                .flatMap(List::stream)
                .toList();
    }

    /** The class archive of the launcher. */
    private static List<String> archive() {
        return ProcessHandle.current().info().arguments().stream()
                .flatMap(Stream::of)
                .filter(argument ->
                        argument.startsWith("-XX:SharedArchiveFile=") || argument.startsWith("-XX:AOTCache="))
                .toList();
    }
}
