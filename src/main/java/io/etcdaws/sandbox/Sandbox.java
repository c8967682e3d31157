package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.machine.SandboxException.require;

import io.etcdaws.health.page.PageView;
import io.etcdaws.health.page.RecentEvents;
import io.etcdaws.health.page.TimelineEvent.Topic;
import io.etcdaws.platform.os.ActorSystems;
import io.etcdaws.platform.os.AtExit;
import io.etcdaws.sandbox.aws.AwsErrorException;
import io.etcdaws.sandbox.aws.EmulatedAws;
import io.etcdaws.sandbox.aws.EmulatedGroup;
import io.etcdaws.sandbox.machine.EtcdBinary;
import io.etcdaws.sandbox.machine.LoopbackNetwork;
import io.etcdaws.sandbox.machine.NodeNews;
import io.etcdaws.sandbox.machine.SandboxException;
import io.etcdaws.sandbox.machine.SandboxMachine;
import io.etcdaws.sandbox.machine.SandboxMachines;
import io.etcdaws.sandbox.machine.SandboxNetwork;
import io.etcdaws.sandbox.machine.SocketOwners;
import io.etcdaws.sandbox.machine.WorkDirectory;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.URL;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

/** Runs the sandbox and cleans up after it. */
public final class Sandbox {
    static final String GROUP = "sandbox";
    private static final String LOCALHOST = "127.0.0.1";

    private static final long TURN_MILLIS = 300;

    /** The same small Java options as in the launcher. */
    private static final List<String> SMALL = List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Xms12m",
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

    private final TerminalDisplay terminal;
    private final SandboxReporter reporter;
    private final CommandQueue commands;
    private final EmulatedGroup emulatedGroup;
    private final LoopbackNetwork addresses;
    private final WorkDirectory work;
    private final SandboxMachines machines;
    private final SandboxMachine.Host host;
    private final SandboxStatePoller poller;
    private final SandboxActionRunner runner;
    private final WritingClient client;
    private final String page;
    private final SandboxTimeline timeline;
    private final Optional<BriefTimeline> briefTimeline;
    private final RestoreProgress restores = new RestoreProgress();
    private final SandboxView view = new SandboxView(restores);
    private volatile SandboxState state = SandboxState.EMPTY;

    /** Checks the options before it starts anything. */
    private Sandbox(SandboxOptions options, PrintStream out) throws IOException {
        Optional<List<SandboxAction>> script = options.script().map(Sandbox::readScript);
        EtcdBinary etcd = EtcdBinary.find(options.etcd(), System.getenv().getOrDefault("PATH", ""));
        List<String> java = javaCommand();
        this.addresses = LoopbackNetwork.take();

        this.terminal = TerminalDisplay.of(out, script.isEmpty(), options.brief());
        this.reporter = new SandboxReporter(terminal, new RecentEvents(), options.brief());
        this.timeline = new SandboxTimeline(reporter, state);
        this.briefTimeline = Optional.of(new BriefTimeline(terminal::print, this::printDetails))
                .filter(_ -> options.brief());
        this.commands = new CommandQueue(reporter, script, options.automaticRecovery());
        ActorSystem<Void> system = ActorSystems.start("sandbox");
        this.emulatedGroup = new EmulatedGroup(GROUP, addresses.prefix(), options.nodes(), InstantSource.system());
        EmulatedAws aws = new EmulatedAws(system, emulatedGroup);
        String apis = aws.serveApis(LOCALHOST).toCompletableFuture().join();
        this.work = WorkDirectory.make(terminal.restoration());
        this.machines = new SandboxMachines(work, aws);
        aws.connect(machines);
        SandboxNetwork network = new SandboxNetwork();
        SocketOwners owners = new SocketOwners(machines::pids, System::nanoTime);
        this.host = new SandboxMachine.Host(
                etcd,
                java,
                apis,
                work.directory().resolve("snapshots"),
                system,
                network,
                owners,
                options.automaticRecovery());
        this.poller = new SandboxStatePoller(system, emulatedGroup, network);
        String greeting = "an emulated AWS at " + apis + ", etcd " + etcd.version() + ", the group " + GROUP + " of "
                + options.nodes() + ", logs in " + work.directory();
        boolean readsBack =
                script.filter(it -> it.contains(SandboxAction.READ_BACK)).isPresent();
        this.client = new WritingClient(system, machines::clientUrls, readsBack);
        this.runner = new SandboxActionRunner(
                emulatedGroup, machines, host, network, client, reporter, commands, restores, greeting);
        LongFunction<PageView> views = after -> view.view(reporter.events().after(after));
        this.page = new WebServer(system, views, () -> state, restores, client, commands::type).serve(LOCALHOST);
        if (script.isEmpty()) {
            commands.listen(System.in);
        }
    }

    private static List<SandboxAction> readScript(Path script) {
        try {
            return SandboxAction.parseScript(Files.readAllLines(script));
        } catch (NoSuchFileException _) {
            throw new SandboxException("there is no script " + script);
        } catch (CharacterCodingException _) {
            throw new SandboxException("the script " + script + " is not UTF-8 text");
        } catch (IOException e) {
            throw new SandboxException("cannot read the script " + script + ": " + e.getMessage());
        }
    }

    public static End run(SandboxOptions options, Predicate<String> isSafeEtcd, PrintStream out, PrintStream errors)
            throws Exception {
        try {
            return new Sandbox(options, out).run(isSafeEtcd);
        } catch (SandboxException e) {
            errors.println("etcd-aws sandbox: " + e.getMessage());
            return End.MISUSE;
        }
    }

    private End run(Predicate<String> isSafeEtcd) throws InterruptedException {
        AtExit.add(this::cleanUp);
        try {
            welcome(isSafeEtcd);
            loop();
            return End.DONE;
        } catch (SandboxException e) {
            terminal.print(String.valueOf(e.getMessage()));
            if (!terminal.isLive()) {
                terminal.print(ScreenFormatter.state(state));
            }
            return End.FAILED;
        } finally {
            cleanUp();
        }
    }

    private void welcome(Predicate<String> isSafeEtcd) {
        reporter.report(Topic.GROUP, runner.greeting());
        if (reporter.brief()) {
            String version = host.etcd().version();
            terminal.print("real etcd " + version + " and an emulated AWS run on this machine");
            if (!isSafeEtcd.test(version)) {
                terminal.print(
                        "this machine's etcd is an old patch release: fine here, but status asks for a newer one");
            }
        }
        terminal.print("see it in a browser: " + page);
        if (terminal.isLive()) {
            WebServer.open(page);
        }
        client.start();
    }

    private void loop() throws InterruptedException {
        while (!terminal.isGone()) {
            emulatedGroup.advance();
            machines.follow(emulatedGroup.instances(), host);
            state = poller.read(machines.all());
            view.follow(state, host.newestSnapshot());
            List<NodeNews> news =
                    machines.all().values().stream().map(SandboxMachine::news).toList();
            news.forEach(timeline::tellRepairs);
            briefTimeline.ifPresent(brief -> brief.follow(news, state));
            timeline.follow(state);
            Optional<SandboxAction> command = carryOutNext();
            if (command.equals(Optional.of(SandboxAction.QUIT))) {
                return;
            }
            terminal.draw(state);
            if (terminal.isQuiet()) {
                terminal.print(client.summary());
            }
            // People want to see at once what a command does.
            Thread.sleep(command.isPresent() ? 0 : TURN_MILLIS);
        }
    }

    private void printDetails(List<String> lines) {
        terminal.print(lines.stream().map(line -> "    " + line).toList());
    }

    private Optional<SandboxAction> carryOutNext() {
        try {
            Optional<SandboxAction> command = commands.next(state, Instant.now(), machines.areBusy());
            command.ifPresent(it -> runner.carryOut(it, state));
            return command;
        } catch (AwsErrorException e) {
            commands.failed("AWS refuses: " + e.getMessage());
        } catch (SandboxException e) {
            commands.failed(String.valueOf(e.getMessage()));
        }
        return Optional.empty();
    }

    /** May be called twice. */
    private synchronized void cleanUp() {
        view.end();
        machines.close();
        terminal.leave(state);
        work.delete();
        addresses.release();
        host.system().terminate();
    }

    private static List<String> javaCommand() {
        URL location = Sandbox.class.getProtectionDomain().getCodeSource().getLocation();
        Path jar = Path.of(URI.create(location.toString()));
        require(Files.isRegularFile(jar), "the sandbox requires the packaged jar: java -jar etcd-aws.jar sandbox");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return Stream.of(List.of(java), SMALL, archive(), List.of("-jar", jar.toString()))
                .flatMap(List::stream)
                .toList();
    }

    /** The class archive of the launcher. */
    private static List<String> archive() {
        return ProcessHandle.current().info().arguments().stream()
                .flatMap(Stream::of)
                .filter(argument -> argument.startsWith("-XX:AOTCache="))
                .toList();
    }
}
