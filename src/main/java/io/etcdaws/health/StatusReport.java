package io.etcdaws.health;

import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.backup.rules.RestorableRanges;
import io.etcdaws.health.page.InstanceCard;
import io.etcdaws.health.rules.ClusterVerdict;
import io.etcdaws.health.rules.Diagnosis;
import io.etcdaws.health.rules.HealthCheckInput;
import io.etcdaws.health.rules.HealthChecks;
import io.etcdaws.health.rules.UnfinishedChangeChecks;
import io.etcdaws.health.server.InstanceCardBuilder;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.tag.AutomaticRecoveryRecord;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.proxy.rules.ProxyRouting;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What {@code status} prints. What is unknown is a dash in the table, and is missing in JSON. */
record StatusReport(HealthCheckInput input) {
    private static final List<String> COLUMNS =
            List.of("NAME", "ZONE", "LIFECYCLE", "ROLE", "HEALTH", "VERSION", "DATABASE", "QUOTA", "LAG");

    private record Row(
            String name,
            String zone,
            String lifecycle,
            @Nullable String role,
            String health,
            @Nullable String version,
            @Nullable Long databaseBytes,
            @Nullable Long quotaPercent,
            @Nullable Long lagEntries) {
        List<String> cells() {
            return Stream.of(
                            name,
                            zone,
                            lifecycle,
                            Objects.toString(role, ""),
                            health,
                            Objects.toString(version, ""),
                            databaseBytes == null ? "" : InstanceCard.size(databaseBytes, OptionalLong.empty()),
                            quotaPercent == null ? "" : quotaPercent + "%",
                            Objects.toString(lagEntries, ""))
                    .map(cell -> cell.isEmpty() ? "-" : cell)
                    .toList();
        }
    }

    private record ShownBackup(
            boolean known,
            @Nullable Instant restorableUntil,
            @Nullable Long revision,
            @Nullable Long behindSeconds,
            @Nullable Instant lastDrill) {
        String text() {
            if (restorableUntil == null) {
                return known ? "none" : "unknown";
            }
            String behind = behindSeconds == null
                    ? ""
                    : behindSeconds == 0
                            ? ", no change is waiting"
                            : ", " + ObservationText.duration(Duration.ofSeconds(behindSeconds)) + " behind";
            return "restorable up to " + restorableUntil + " (revision " + revision + ")" + behind + "; last drill: "
                    + Objects.toString(lastDrill, "never");
        }
    }

    private record ShownPause(String by, Instant until, String reason) {}

    private record ShownRecovery(
            Instant at, String source, long revision, Instant completeUntil, Instant lostAt, String text) {
        static ShownRecovery of(AutomaticRecoveryRecord it) {
            return new ShownRecovery(
                    it.at(),
                    ObservationText.name(it.source()),
                    it.revision(),
                    it.completeUntil(),
                    it.lostAt(),
                    it.describe());
        }
    }

    private record Result(
            boolean ok,
            ClusterVerdict.Shown verdict,
            String group,
            List<Row> nodes,
            ShownBackup backup,
            @Nullable ShownRecovery recovery,
            @Nullable ShownPause pause,
            @Nullable ProxyRouting proxy,
            List<Problem.Shown> problems) {}

    /** The text lacks its first line if the verdict is already printed. */
    CommandReport report(boolean verdictIsPrinted) {
        return report(Diagnosis.of(input), verdict -> verdict.level() == ClusterVerdict.Level.OK, verdictIsPrinted);
    }

    /** Waiting ends no warning, such as that no voter of a cluster of one can fail. */
    CommandReport reportOfWait() {
        return report(
                Diagnosis.of(input, UnfinishedChangeChecks.changes(input.seen(), input.policy())),
                verdict -> !verdict.fails(),
                false);
    }

    private CommandReport report(Diagnosis diagnosis, Predicate<ClusterVerdict> isOk, boolean verdictIsPrinted) {
        ClusterVerdict verdict = diagnosis.verdict();
        Result result = new Result(
                isOk.test(verdict),
                verdict.shown(),
                input.seen().group().name(),
                InstanceCardBuilder.of(input.seen(), input.facts().metrics().quota(), _ -> Optional.empty()).stream()
                        .map(this::row)
                        .toList(),
                backup(),
                input.seen().recovery().map(ShownRecovery::of).orElse(null),
                input.seen()
                        .pause()
                        .map(it -> new ShownPause(it.by(), it.until(), it.reason()))
                        .orElse(null),
                input.routing().orElse(null),
                diagnosis.distinct().stream().map(Finding::shown).toList());
        // The text is for a reader in a hurry.
        List<Problem> problems = diagnosis.distinct().stream()
                .filter(it -> it.rank() != Finding.Rank.CONSEQUENCE)
                .map(Finding::problem)
                .toList();
        return CommandReport.of(
                        lines(result, problems).stream()
                                .skip(verdictIsPrinted ? 1 : 0)
                                .toList(),
                        result)
                .withExitCode(result.ok() ? ExitCode.DONE : ExitCode.UNHEALTHY);
    }

    /** For a proxy that cannot see the group. */
    static CommandReport ofProxyAlone(ProxyRouting routing) {
        List<String> lines = new ArrayList<>(lines(routing));
        routing.faults().forEach(it -> lines.addAll(lines(it)));
        return CommandReport.of(lines, Map.of("proxy", routing));
    }

    private Row row(InstanceCard card) {
        Optional<Serving> etcd = etcdOf(card).filter(Serving.class::isInstance).map(Serving.class::cast);
        Optional<Long> size = etcd.map(it -> it.database().size()).filter(bytes -> bytes > 0);
        boolean membersKnown = input.seen()
                .clusters()
                .view()
                .filter(it -> !it.members().isEmpty())
                .isPresent();
        return new Row(
                card.name(),
                card.zone(),
                card.lifecycle(),
                membersKnown ? card.role() : null,
                card.health(),
                etcd.map(serving -> serving.versions().server()).orElse(null),
                size.orElse(null),
                size.isPresent() && input.facts().metrics().quota().isPresent()
                        ? 100 * size.get() / input.facts().metrics().quota().orElseThrow()
                        : null,
                etcd.flatMap(this::lag).orElse(null));
    }

    private Optional<PeerState> etcdOf(InstanceCard card) {
        Optional<InstanceId> instance = InstanceId.fromName(card.id());
        return instance.isPresent()
                ? instance.flatMap(input.seen().group()::find).flatMap(input.seen()::etcdOn)
                : input.seen().clusters().view().map(view -> view.states().get(MemberId.parseHex(card.id())));
    }

    /** The entries of the leader's log that a member has not applied. */
    private Optional<Long> lag(Serving member) {
        return input.seen()
                .peers(Serving.class)
                .filter(it -> it.leads()
                        && it.healthy()
                        && it.cluster().equals(member.cluster())
                        && member.position().index() > 0)
                .findFirst()
                .map(leader -> Math.max(
                        0, leader.position().index() - member.position().index()));
    }

    private ShownBackup backup() {
        HealthChecks.Stored stored = input.facts().stored();
        Optional<RestorableRanges.Span> last = Stream.concat(
                        stored
                                .recording()
                                .flatMap(RecordingHealth::restorable)
                                .flatMap(RestorableRanges::last)
                                .stream(),
                        stored
                                .backups()
                                .newest()
                                .map(it -> new RestorableRanges.Span(
                                        it.takenAt(), it.takenAt(), it.revision(), it.revision()))
                                .stream())
                .max(Comparator.comparingLong(RestorableRanges.Span::lastRevision)
                        .thenComparing(RestorableRanges.Span::to));
        return new ShownBackup(
                stored.isKnownTo(input.policy().role()),
                last.map(it -> RestorableRanges.Span.roundUp(it.to())).orElse(null),
                last.map(RestorableRanges.Span::lastRevision).orElse(null),
                stored.recording()
                        .flatMap(RecordingHealth::behind)
                        .map(it -> it.plusMillis(999).toSeconds())
                        .orElse(null),
                stored.lastDrill().map(it -> it.truncatedTo(ChronoUnit.SECONDS)).orElse(null));
    }

    private List<String> lines(Result result, List<Problem> problems) {
        List<String> lines = new ArrayList<>(List.of(result.verdict().text()));
        problems.stream().limit(1).forEach(it -> lines.addAll(beginWith(it)));
        lines.add("");
        lines.addAll(table(COLUMNS, result.nodes().stream().map(Row::cells)));
        if (result.proxy() != null) {
            lines.add("");
            lines.addAll(lines(result.proxy()));
        }
        String backup = input.leavesBackupToMembers()
                ? "only the members check it"
                : result.backup().text();
        lines.addAll(List.of("", "Backup: " + backup));
        if (result.recovery() != null) {
            lines.add("Recovered automatically " + result.recovery().text());
        }
        List<Problem> others = problems.stream().skip(1).toList();
        if (!others.isEmpty()) {
            lines.addAll(List.of("", "Also needs attention:"));
        }
        for (Problem other : others) {
            boolean isAdvised = problems.getFirst().fix().hasCommandsOf(other.fix());
            lines.addAll(lines(isAdvised ? Problem.of(other.wording()) : other));
        }
        // Others choose the names of members and the reason of a pause.
        return lines.stream()
                .map(line -> line.replaceAll("[\\p{Cc}\\p{Cf}]", "?"))
                .toList();
    }

    private static List<String> beginWith(Problem cause) {
        return Stream.concat(Stream.of("Cause: " + cause.text()), cause.fix().after("Next: ").lines().stream())
                .toList();
    }

    private static List<String> lines(Problem problem) {
        Stream<String> fix = problem.fix().after("To fix: ").lines().stream().map(line -> "  " + line);
        return Stream.concat(Stream.of("- " + problem.text()), fix).toList();
    }

    private static List<String> lines(ProxyRouting routing) {
        String title = "Clients of " + routing.address() + ":";
        if (routing.members().isEmpty()) {
            return List.of(title + " unknown");
        }
        List<String> columns = List.of("MEMBER", "ADDRESS", "CONNECTIONS", "NEW CLIENTS");
        List<String> table = table(columns, routing.members().stream().map(StatusReport::cells));
        return Stream.concat(Stream.of(title), table.stream()).toList();
    }

    private static List<String> cells(ProxyRouting.Route route) {
        String answer = route.getsNewClients() ? "yes" : "no";
        String link = route.getsNewClients() ? ", although " : ", because ";
        String gets = route.reason() == null ? answer : answer + link + route.reason();
        return List.of(Objects.toString(route.name(), "-"), route.address(), "" + route.connections(), gets);
    }

    private static List<String> table(List<String> columns, Stream<List<String>> body) {
        List<List<String>> rows = Stream.concat(Stream.of(columns), body).toList();
        String format = IntStream.range(0, columns.size())
                .map(at -> rows.stream().mapToInt(it -> it.get(at).length()).reduce(1, Math::max))
                .mapToObj(width -> "%-" + width + "s")
                .collect(Collectors.joining("  "));
        return rows.stream()
                .map(it -> format.formatted(it.toArray()).stripTrailing())
                .toList();
    }
}
