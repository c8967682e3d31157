package io.etcdaws.it.options;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.it.Processes;
import io.etcdaws.it.Tools;
import io.etcdaws.membership.rules.settings.HarmfulSetting.Harm;
import io.etcdaws.model.etcd.DatabaseStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Starts a real etcd as the node c of a {@code Scene}, and says what happens. It has a network namespace of its own, because Go uses no
 * proxy for a loopback address. A web server in it stands for an HTTP proxy that refuses all calls.
 */
final class EtcdBench implements AutoCloseable {
    static final String OWN = "10.0.0.3";
    private static final String LEADER = "http://10.0.0.1:3379/v3/";
    private static final String READY = "ready to serve client requests";

    /** A start of etcd, with the last digits of its members' addresses. */
    enum Moment {
        FIRST_START("3"),
        JOIN("13"),
        RESTART("123");

        private final String digits;

        Moment(String digits) {
            this.digits = digits;
        }

        List<String> members() {
            return digits.chars()
                    .mapToObj(it -> "m%1$c=http://10.0.0.%1$c:%2$d380".formatted(it, portsOf(it - '0')))
                    .toList();
        }
    }

    /** Returns the first digit of a member's ports. The others leave the usual ports free, because the node may listen at all addresses. */
    private static int portsOf(int number) {
        return number == 3 ? 2 : 3;
    }

    /** What has happened. {@code quota} is the one that etcd reports. */
    record Outcome(Set<Harm> harms, OptionalLong quota, String log) {}

    private record Etcd(Process process, Path log) {
        String said() {
            return assertDoesNotThrow(() -> Files.readString(log, StandardCharsets.ISO_8859_1));
        }

        void awaitReadyOrExit() {
            await(() -> !process.isAlive() || said().contains(READY), log);
        }

        void kill() {
            process.destroyForcibly().onExit().join();
        }
    }

    private final String program;
    private final Moment moment;
    private final Path directory;
    private final Path proxyLog;
    private final Process proxy;
    private final List<Etcd> others = new ArrayList<>();
    private DatabaseStatus database = DatabaseStatus.UNKNOWN;
    private boolean isPrepared;

    EtcdBench(Tools.Etcd version, Moment moment, Path directory) throws IOException {
        this.program = version.binary("etcd");
        this.moment = moment;
        this.directory = Files.createDirectories(directory);
        this.proxyLog = directory.resolve("proxy.log");
        String network = "ip link set lo up; for n in 1 2 3; do ip address add 10.0.0.$n/24 dev lo; done;"
                + " exec \"$0\" -u -m http.server --bind 127.0.0.1 3128";
        this.proxy = new ProcessBuilder("unshare", "--net", "sh", "-ec", network, Tools.required("LAB_PYTHON"))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(proxyLog.toFile())
                .start();
        await(() -> Files.readString(proxyLog).contains("Serving HTTP"), proxyLog);
    }

    Path data() {
        return directory.resolve("nodes/3");
    }

    Path otherData() {
        return directory.resolve("nodes/other");
    }

    /** Brings the other members into the state before this start, and returns the leader's database. */
    DatabaseStatus prepare() throws IOException {
        if (isPrepared) {
            return database;
        }
        stopOthers();
        Processes.run("rm -rf " + directory.resolve("nodes"));
        if (moment == Moment.JOIN) {
            others.add(member(1, moment.members().subList(0, 1), 100));
            others.getFirst().awaitReadyOrExit();
            // etcd joins only a cluster that has decided its version.
            awaitAnswer("etcdcluster\":\"3", "http://10.0.0.1:3380/version");
            awaitAnswer(
                    "members",
                    LEADER + "cluster/member/add",
                    "-d{\"peerURLs\":[\"http://" + OWN + ":2380\"],\"isLearner\":true}");
        } else if (moment == Moment.RESTART) {
            for (int number = 1; number <= 3; number++) {
                others.add(member(number, moment.members(), 500 * number));
            }
            others.forEach(Etcd::awaitReadyOrExit);
            others.remove(2).kill();
        }
        if (moment != Moment.FIRST_START) {
            JsonObject status = JsonParser.parseString(awaitAnswer("dbSize", LEADER + "maintenance/status", "-d{}"))
                    .getAsJsonObject();
            long size = status.get("dbSize").getAsLong();
            database = new DatabaseStatus(size, size, false, false, 2L << 30);
        }
        isPrepared = true;
        return database;
    }

    private Etcd member(int number, List<String> cluster, int electionMillis) throws IOException {
        String flags = "--name=m# --listen-peer-urls=@380 --initial-advertise-peer-urls=@380"
                + " --listen-client-urls=@379 --advertise-client-urls=@379 --unsafe-no-fsync --heartbeat-interval="
                + electionMillis / 5 + " --election-timeout=" + electionMillis + " --initial-cluster="
                + String.join(",", cluster);
        return start(
                "m" + number,
                List.of(flags.replace("@", "http://10.0.0.#:" + portsOf(number))
                        .replace("#", "" + number)
                        .split(" ", -1)),
                Map.of("ETCD_DATA_DIR", directory.resolve("nodes/" + number).toString()));
    }

    /** The node's etcd must serve its metrics at 127.0.0.1:2381. */
    Outcome run(List<String> flags, Map<String, String> variables) throws IOException {
        long proxied = Files.size(proxyLog);
        Etcd etcd = start("own", flags, variables);
        try {
            etcd.awaitReadyOrExit();
            Set<Harm> harms = EnumSet.noneOf(Harm.class);
            OptionalLong quota = OptionalLong.empty();
            if (Files.exists(otherData())) {
                harms.add(Harm.HIDES_DATA);
            } else if (etcd.process().isAlive()) {
                quota = examine(harms);
            } else if (Files.size(proxyLog) == proxied) {
                harms.add(Harm.ETCD_EXITS);
            }
            if (Files.size(proxyLog) > proxied) {
                harms.add(Harm.MAY_ISOLATE);
            }
            isPrepared = moment == Moment.RESTART
                    ? Collections.disjoint(harms, Set.of(Harm.HIDES_DATA, Harm.EVICTS_MEMBERS, Harm.STOPS_WRITES))
                    : harms.contains(Harm.ETCD_EXITS) && Files.notExists(data().resolve("member/wal"));
            return new Outcome(harms, quota, etcd.said());
        } finally {
            etcd.kill();
        }
    }

    private OptionalLong examine(Set<Harm> harms) throws IOException {
        String client = "http://" + OWN + ":2379";
        // One run of curl asks all questions, because each run costs as much as a start of etcd.
        String answers = awaitAnswer(
                "etcd_server_quota_backend_bytes",
                "http://" + OWN + ":2380/members",
                client + "/v2/stats/self",
                "http://127.0.0.1:2381/metrics",
                "--next",
                "-sm30",
                "-d{}",
                client + "/v3/maintenance/status");
        boolean listsMembers = answers.contains("peerURLs");
        if (!listsMembers || !(answers.contains("\"dbSize\"") || answers.contains("leaderInfo"))) {
            harms.add(Harm.MAY_ISOLATE);
        }
        if (moment != Moment.FIRST_START && listsMembers && !answers.contains("//10.0.0.1:")) {
            harms.add(Harm.EVICTS_MEMBERS);
        }
        // A new log is flushed twice in any case.
        if (metric(answers, "etcd_disk_wal_fsync_duration_seconds_count") <= (moment == Moment.RESTART ? 0 : 2)) {
            harms.add(Harm.SKIPS_FLUSHES);
        }
        long quota = metric(answers, "etcd_server_quota_backend_bytes");
        if (moment != Moment.FIRST_START && !harms.contains(Harm.EVICTS_MEMBERS)) {
            // A member raises the alarm a moment after it has applied a write.
            boolean isFull = quota > 0 && quota <= database.size();
            if (awaitAnswer(isFull ? "space exceeded" : "revision", LEADER + "kv/put", "-d{\"key\":\"YQ==\"}")
                    .contains("space exceeded")) {
                harms.add(Harm.STOPS_WRITES);
            }
        }
        return OptionalLong.of(quota);
    }

    private static long metric(String metrics, String name) {
        return metrics.lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }

    private String awaitAnswer(String wanted, String... request) {
        return Awaitility.await(wanted + " from " + request[0] + " in " + directory)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .until(() -> curl(request), it -> it.contains(wanted));
    }

    private static void await(Callable<Boolean> condition, Path log) {
        Awaitility.await("a line in " + log)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(20))
                .until(condition);
    }

    private String curl(String... arguments) throws IOException {
        Process curl = inNetwork(Stream.of("curl", "-qs", "--max-time", "30"), List.of(arguments))
                .start();
        return new String(curl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private Etcd start(String name, List<String> flags, Map<String, String> variables) throws IOException {
        Path log = directory.resolve(name + ".log");
        ProcessBuilder etcd =
                inNetwork(Stream.of(program), flags).redirectErrorStream(true).redirectOutput(log.toFile());
        etcd.environment().putAll(variables);
        // These two save much of the CPU time of a start.
        etcd.environment().putAll(Map.of("GOMAXPROCS", "1", "GOGC", "off"));
        return new Etcd(etcd.start(), log);
    }

    private ProcessBuilder inNetwork(Stream<String> command, List<String> arguments) {
        Stream<String> enter = Stream.of("nsenter", "--net", "--target", Long.toString(proxy.pid()));
        ProcessBuilder builder = new ProcessBuilder(
                Stream.of(enter, command, arguments.stream()).flatMap(it -> it).toList());
        builder.environment().keySet().retainAll(Set.of("PATH"));
        return builder.directory(directory.toFile());
    }

    private void stopOthers() {
        others.forEach(Etcd::kill);
        others.clear();
    }

    @Override
    public void close() {
        stopOthers();
        proxy.destroyForcibly().onExit().join();
    }
}
