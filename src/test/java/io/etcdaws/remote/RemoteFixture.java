package io.etcdaws.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcdaws.platform.Json;
import io.etcdaws.sandbox.aws.ControlledAws;
import io.etcdaws.sandbox.aws.ControlledGroup;
import io.etcdaws.sandbox.aws.SystemsManagerApi;
import io.etcdaws.sandbox.machine.SandboxAgent;
import io.etcdaws.startup.wiring.CommandLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;

/** An operator, the emulated AWS, and three instances on which the real shell runs a stand-in for etcd-aws. */
final class RemoteFixture implements AutoCloseable, SystemsManagerApi.Agents {
    static final String FIRST = "i-00000001";
    static final String SECOND = "i-00000002";
    static final String THIRD = "i-00000003";

    /** A file with the name of a command replaces it. Each other call is noted, and prints its arguments. */
    private static final String STAND_IN = """
    cd "$0" || exit
    [ "$1" = plan ] || echo "${0##*/} $*" >>../calls
    [ ! -e "$1" ] || exec sh "$@"
    [ ! -e "../$1" ] || { name=$1; shift; exec sh "../$name" "$name" "$@"; }
    printf '[%s]' "$@"
    """;

    final CommandLines lines = new CommandLines();
    final ControlledGroup group = new ControlledGroup("etcd", "127.0.9", 3, InstantSource.system());
    final ControlledAws aws;
    final Set<String> offline = ConcurrentHashMap.newKeySet();
    final List<String> scripts = new CopyOnWriteArrayList<>();
    /** Sees each script before it runs. False means that it is not delivered. */
    volatile Predicate<String> delivers = _ -> true;

    private final Properties before = (Properties) System.getProperties().clone();
    private final Map<String, SandboxAgent> agents = new HashMap<>();
    private final Path directory;

    RemoteFixture(Path directory, ActorSystem<?> system) throws IOException {
        this.directory = directory;
        group.setHooks(false);
        for (int count = 0; count < 3; count++) {
            String id = group.add().id();
            Path home = directory.resolve(id);
            agents.put(id, new SandboxAgent(home, Map.of(), List.of("sh", "-c", STAND_IN, home.toString())));
        }
        aws = new ControlledAws(system, group);
        aws.connect(this);
        System.setProperty(
                "aws.endpointUrl",
                aws.serveApis("127.0.0.1").toCompletableFuture().join());
        System.setProperty("aws.accessKeyId", "test");
        System.setProperty("aws.secretAccessKey", "test");
        lines.environment.putAll(Map.of("AWS_REGION", "us-east-1", "HOME", directory.toString()));
        showMembers("follower", "follower", "leader");
    }

    /** Replaces a command on all instances, or with {@code INSTANCE/COMMAND} on one. */
    void script(String name, String text) throws IOException {
        Files.writeString(directory.resolve(name), text);
    }

    void showMembers(String... roles) throws IOException {
        script("plan", plan(1, roles));
    }

    static String plan(long revision, String... roles) {
        List<Map<String, ?>> instances = new ArrayList<>();
        List<Map<String, ?>> peers = new ArrayList<>();
        for (int at = 0; at < roles.length; at++) {
            instances.add(Map.of("id", "i-0000000" + (at + 1), "address", "a" + at));
            peers.add(Map.of(
                    "address", "a" + at, "healthy", !roles[at].equals("down"), "leads", roles[at].equals("leader")));
        }
        Map<String, ?> data = revision == 0 ? Map.of() : Map.of("cluster", "c1");
        return "echo '"
                + Json.line(Map.of(
                        "databaseRevision",
                        revision,
                        "observation",
                        Map.of(
                                "group",
                                Map.of("name", "etcd", "instances", instances),
                                "dataDirectory",
                                data,
                                "peers",
                                peers)))
                + "'";
    }

    int run(String line) {
        return lines.run("--group etcd " + line).code();
    }

    List<String> calls() throws IOException {
        return Files.exists(directory.resolve("calls")) ? Files.readAllLines(directory.resolve("calls")) : List.of();
    }

    /** Returns whether the script starts a command with this word. */
    static boolean starts(String script, String word) {
        String line = script.lines().findFirst().orElseThrow().replaceFirst(".* ", "");
        return line.startsWith("+") && new String(Base64.getDecoder().decode(line.substring(1)), UTF_8).contains(word);
    }

    SandboxAgent agentOf(String instance) {
        return Objects.requireNonNull(agents.get(instance));
    }

    @Override
    public boolean isOnline(String instance) {
        return !offline.contains(instance);
    }

    @Override
    public CompletableFuture<SystemsManagerApi.Result> run(String instance, String script) {
        scripts.add(script);
        return delivers.test(script)
                ? agentOf(instance).run(script)
                : CompletableFuture.failedFuture(new IOException("lost"));
    }

    @Override
    public void close() {
        agents.values().forEach(SandboxAgent::powerOff);
        System.setProperties(before);
    }
}
