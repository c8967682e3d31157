package io.etcdaws.health.server;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.etcdaws.HandClock;
import io.etcdaws.RawHttp;
import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.health.server.ManagementServer.Pages;
import io.etcdaws.membership.report.MembershipAuditRecord;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.platform.aws.AwsFailures;
import io.etcdaws.platform.etcd.credentials.Credentials.Expiry;
import io.etcdaws.platform.jobs.OpenConditions;
import io.etcdaws.released.JsonShape;
import io.etcdaws.released.Literals;
import io.etcdaws.released.Specimens;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;

/** Lists the routes that the real server answers, and the metrics of the real registry. */
public final class PresentEndpoint {
    private static final Pattern LABEL = Pattern.compile("\\w+=\"[^\"]*\"");

    private PresentEndpoint() {}

    /** Asks a healthy node, and one whose rounds have stopped. */
    public static List<String> routes() {
        HandClock clock = new HandClock();
        Duration limit = Duration.ofMinutes(1);
        ReadinessCheck readiness = ReadinessCheck.ofMember(clock, limit, _ -> completedFuture(SampleRounds.serving(1)));
        readiness.ended(SampleRounds.converged(SampleRounds.healthy()));
        Pages pages = new Pages(
                new LivenessCheck(clock, limit),
                readiness,
                new PrometheusMetrics(clock, "1", new OpenConditions()),
                new NodeStatusTracker(clock, "1", Role.MEMBER, new OpenConditions()));
        ActorTestKit kit = ActorTestKit.create();
        try {
            ManagementServer server = ManagementServer.start(
                            kit.system(),
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                            ManagementServer.Scope.EVERYTHING,
                            pages)
                    .toCompletableFuture()
                    .join();
            List<String> lines = answers(new RawHttp(server.address()));
            clock.forward(Duration.ofHours(1));
            lines.addAll(answers(new RawHttp(server.address())));
            return lines;
        } finally {
            kit.shutdownTestKit();
        }
    }

    private static List<String> answers(RawHttp http) {
        List<String> lines = new ArrayList<>();
        JsonShape health = new JsonShape();
        Stream<String> files =
                Literals.in("health/page", "\\w+\\.\\w+").stream().map(name -> "/" + name);
        Stream<String> paths = Stream.concat(Stream.of("/"), Literals.in("health/server", "/[\\w/.-]+").stream());
        for (String path : Stream.concat(paths, files).toList()) {
            for (String method : List.of("GET", "HEAD")) {
                RawHttp.Response answer = http.send(method, path, "");
                if (answer.status() != 404) {
                    lines.add(
                            method + " " + path + " answers " + answer.status() + " " + answer.header("content-type"));
                }
                if (path.startsWith("/health/") && answer.status() != 404) {
                    health.add(path, answer.body());
                }
            }
        }
        lines.addAll(health.lines());
        return lines;
    }

    public static List<String> metrics() {
        PrometheusMetrics metrics = new PrometheusMetrics(new HandClock(), Specimens.TEXT, new OpenConditions());
        Specimens.of(RoundResult.class).forEach(metrics::ended);
        Specimens.of(MembershipAuditRecord.class).forEach(metrics::onChangeTried);
        Specimens.of(BackupStatus.class).forEach(metrics::backups);
        metrics.certificates(Specimens.of(Expiry.class));
        for (String action : Literals.in("platform/aws", "(?:ec2|autoscaling):[A-Z]\\w+")) {
            Literals.in("platform/aws", "ok").forEach(outcome -> metrics.awsCall(action, outcome));
            AwsFailures.outcomes().forEach(outcome -> metrics.awsCall(action, outcome));
        }
        return metrics.text(true, true)
                .lines()
                .flatMap(PresentEndpoint::describe)
                .toList();
    }

    /** A line for each label, so that another label is an addition. */
    private static Stream<String> describe(String line) {
        String[] words = line.split("[ {]", -1);
        if (line.startsWith("#")) {
            return words[1].equals("TYPE") ? Stream.of(words[2] + " is a " + words[3]) : Stream.empty();
        }
        Stream<String> labels = LABEL.matcher(line).results().map(label -> words[0] + "{" + label.group() + "}");
        return Stream.concat(Stream.of(words[0]), labels);
    }
}
