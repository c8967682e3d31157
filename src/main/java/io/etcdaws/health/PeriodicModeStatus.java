package io.etcdaws.health;

import com.google.gson.JsonParseException;
import io.etcdaws.backup.rules.RecorderState;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.backup.rules.RestorableRanges;
import io.etcdaws.health.page.RecordingView;
import io.etcdaws.health.rules.PeriodicModeState;
import io.etcdaws.health.server.ManagementServer;
import io.etcdaws.membership.peersfile.ActivityLock;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.Json;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.http.JdkHttpCaller;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The parts of {@code /status} that only periodic mode knows: since when a change has been waiting, and how its rounds and jobs are. */
public record PeriodicModeStatus(
        @Nullable RecordingView recording,
        @Nullable List<Shown> conditions,
        @Nullable Round round,
        @Nullable Observed observation) {
    record Observed(@Nullable Data dataDirectory) {}

    record Data(@Nullable String member) {}

    record Round(boolean failed, String result) {}

    record Shown(String kind, @Nullable String subject, String message, List<Fix.Shown> advice) {}

    /** Without those of a kind that this version does not know. */
    public Optional<List<Finding>> open() {
        return Optional.ofNullable(conditions)
                .map(all -> all.stream().flatMap(PeriodicModeStatus::parse).toList());
    }

    PeriodicModeState state() {
        PeriodicModeState state = round != null && round.failed()
                ? PeriodicModeState.failing(open(), round.result())
                : PeriodicModeState.running(open());
        return state.withDataOf(Optional.ofNullable(observation)
                .map(Observed::dataDirectory)
                .map(Data::member)
                .filter(id -> id.matches("[0-9a-f]{1,16}"))
                .map(MemberId::parseHex));
    }

    /** It tells what can be restored only if that includes the latest changes. */
    public Optional<RecordingHealth> health(Settings settings) {
        return Optional.ofNullable(recording)
                .map(told -> new RecordingHealth(
                        settings.backup().changes().interval().orElse(Duration.ZERO),
                        told.stale() ? Optional.empty() : Optional.of(Duration.ofSeconds(told.behindSeconds())),
                        Optional.ofNullable(told.failure())
                                .map(it -> new RecorderState.Failure(it.reason(), Duration.ofSeconds(it.seconds()))),
                        restorable(told)));
    }

    private static Optional<RestorableRanges> restorable(RecordingView told) {
        List<RestorableRanges.Span> spans = Optional.ofNullable(told.spans()).orElse(List.of()).stream()
                .map(it -> new RestorableRanges.Span(
                        Instant.parse(it.from()), Instant.parse(it.to()), it.firstRevision(), it.lastRevision()))
                .toList();
        return spans.isEmpty() || told.endsInGap() ? Optional.empty() : Optional.of(new RestorableRanges(spans, false));
    }

    private static Stream<Finding> parse(Shown shown) {
        return Stream.of(Finding.Kind.values())
                .filter(kind -> kind.name().replace('_', '-').equalsIgnoreCase(shown.kind()))
                .map(kind -> new Finding(
                        kind,
                        Optional.ofNullable(shown.subject()),
                        new Problem(shown.message(), Fix.from(shown.advice())),
                        kind.check(),
                        kind.rank()));
    }

    /** Tells from its lock why periodic mode has not answered. */
    static PeriodicModeState withoutAnswer(Settings settings) {
        ActivityLock lock =
                ActivityLock.ofPeriodicMode(settings.local().peersFile().path());
        return switch (lock.state()) {
            case NEVER_TAKEN -> PeriodicModeState.NOT_USED;
            case RELEASED ->
                PeriodicModeState.ended(settings.policy().role(), lock.path().toString());
            case HELD, UNREADABLE ->
                settings.process()
                        .managementAddress()
                        .map(address -> PeriodicModeState.silent(ManagementServer.formatAddress(address)))
                        .orElse(PeriodicModeState.running(Optional.empty()));
        };
    }

    /** Empty if periodic mode does not answer. */
    public static Optional<PeriodicModeStatus> fetch(Settings settings) {
        try {
            return settings.process()
                    .managementAddress()
                    .flatMap(address -> JdkHttpCaller.fetch(
                                    "http://" + ManagementServer.formatAddress(address) + "/status")
                            .join())
                    .map(page -> Json.read(page, PeriodicModeStatus.class));
        } catch (JsonParseException _) {
            return Optional.empty(); // another program listens there
        }
    }
}
