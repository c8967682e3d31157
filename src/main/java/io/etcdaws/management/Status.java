package io.etcdaws.management;

import com.google.gson.JsonObject;
import io.etcdaws.membership.Address;
import io.etcdaws.membership.Backups;
import io.etcdaws.membership.Condition;
import io.etcdaws.membership.Decision;
import io.etcdaws.membership.Notice;
import io.etcdaws.membership.Observation;
import io.etcdaws.membership.Policy.Role;
import io.etcdaws.reconcile.Audit;
import io.etcdaws.reconcile.MonotonicClock;
import io.etcdaws.reconcile.Round;
import io.etcdaws.reconcile.RoundListener;
import io.etcdaws.view.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/** The last observation and decision, and the history. Thread-safe. */
public final class Status implements RoundListener {
    /** The length of each history. */
    static final int MOST = 50;

    /** A round in the history. */
    record Past(
            long number,
            Instant startedAt,
            long tookMillis,
            String rule,
            String decision,
            String why,
            String result,
            boolean failed,
            boolean converged) {
        private static Past of(Round round) {
            return new Past(
                    round.number(),
                    round.startedAt(),
                    round.took().toMillis(),
                    round.decision().map(it -> it.reason().rule().toString()).orElse(""),
                    round.decision().map(Decision::summary).orElse(""),
                    round.decision().map(it -> it.reason().why()).orElse(""),
                    round.result(),
                    round.failed(),
                    round.converged());
        }

        private Past startingAt(Instant other) {
            return new Past(number, other, tookMillis, rule, decision, why, result, failed, converged);
        }
    }

    /**
     * What the page shows of the status.
     *
     * @param observation the last one that succeeded
     * @param seenAt its time by the machine's clock
     * @param decision the decision on that observation
     * @param conditions those of the observation, and of the backups
     * @param quota how large etcd's databases may become, in bytes
     * @param expiry when the certificate of the etcd at an address expires
     * @param problem why the new configuration is invalid, if it is
     */
    record Snapshot(
            Optional<Round> round,
            Optional<Observation> observation,
            Optional<Instant> seenAt,
            Optional<Decision> decision,
            List<Condition> conditions,
            OptionalLong quota,
            Function<Address, Optional<Instant>> expiry,
            Optional<String> problem) {
        Optional<Notice> notice() {
            return observation.flatMap(seen -> seen.continuity().notice());
        }
    }

    private final MonotonicClock clock;
    private final String version;
    private final Role role;
    private final Instant startedAt;
    private final Deque<Past> history = new ArrayDeque<>();
    private final Deque<Audit> changes = new ArrayDeque<>();
    private final Timeline timeline;
    private Optional<Round> last = Optional.empty();
    private Optional<Observation> observation = Optional.empty();
    private Optional<Decision> decision = Optional.empty();
    private List<Condition> conditions = List.of();
    private Optional<Backups> backups = Optional.empty();
    private OptionalLong quota = OptionalLong.empty();
    private Function<Address, Optional<Instant>> expiry = address -> Optional.empty();
    private Optional<String> problem = Optional.empty();
    private Optional<Shown> shown = Optional.empty();

    /** An answer for the page. */
    private record Shown(long after, String json) {}

    public Status(MonotonicClock clock, String version, Role role) {
        this.clock = clock;
        this.version = version;
        this.role = role;
        this.startedAt = clock.instant();
        this.timeline = new Timeline(clock.toWallClock(startedAt));
    }

    @Override
    public synchronized void ended(Round round) {
        last = Optional.of(round);
        if (round.observation().isPresent()) {
            observation = round.observation();
            decision = round.decision();
            conditions = round.conditions();
        }
        remember(history, Past.of(round));
        timeline.ended(round, clock.toWallClock(clock.instant()));
        shown = Optional.empty();
    }

    @Override
    public synchronized void changed(Audit audit) {
        remember(changes, audit);
        timeline.changed(audit);
    }

    /** Reports an invalid new configuration; empty if it is valid. */
    public synchronized void problem(Optional<String> found) {
        problem = found;
    }

    /** Updates the state of the backups. */
    public synchronized void backups(Backups known) {
        backups = Optional.of(known);
        timeline.backups(known, clock.toWallClock(clock.instant()));
    }

    /** How large etcd's databases may become, in bytes. */
    public synchronized void quota(OptionalLong bytes) {
        quota = bytes;
    }

    /** Sets the function that returns when the certificate of the etcd at an address expires. */
    public synchronized void certificates(Function<Address, Optional<Instant>> known) {
        expiry = known;
    }

    private static <T> void remember(Deque<T> past, T next) {
        past.addFirst(next);
        if (past.size() > MOST) {
            past.removeLast();
        }
    }

    private Snapshot snapshot() {
        return new Snapshot(
                last,
                observation,
                observation.map(seen -> clock.toWallClock(seen.now())),
                decision,
                Stream.concat(conditions.stream(), backups.flatMap(Backups::condition).stream())
                        .toList(),
                quota,
                expiry,
                problem);
    }

    /**
     * What the page shows.
     *
     * @param after the last event that the page has
     */
    synchronized View view(long after) {
        return NodeView.of(
                snapshot(), startedAt.toEpochMilli(), timeline.answer(), timeline.since(), timeline.after(after));
    }

    /** The same as JSON. Pages ask each second, so the answer is only made once per round. */
    synchronized String viewJson(long after) {
        if (shown.filter(it -> it.after() == after).isEmpty()) {
            shown = Optional.of(new Shown(after, view(after).toJson() + "\n"));
        }
        return shown.orElseThrow().json();
    }

    public synchronized String toJson() {
        Snapshot seen = snapshot();
        Instant now = clock.toWallClock(clock.instant());
        JsonObject json = new JsonObject();
        json.addProperty("now", now.toString());
        json.addProperty("startedAt", clock.toWallClock(startedAt).toString());
        json.addProperty("version", version);
        json.addProperty("role", Json.name(role));
        problem.ifPresent(it -> json.addProperty("configurationProblem", it));
        last.ifPresent(it -> json.add("round", round(it)));
        decision.ifPresent(it -> json.add("decision", DecisionJson.of(it)));
        seen.notice().ifPresent(it -> json.add("notice", Json.tree(it)));
        json.add("conditions", Json.tree(seen.conditions()));
        observation.ifPresent(it ->
                json.add("observation", ObservationJson.of(it, seen.seenAt().orElseThrow())));
        backups.ifPresent(it -> json.add("backups", backups(it, now)));
        json.add("history", Json.tree(history.stream().map(this::told).toList()));
        json.add("changes", Json.tree(changes.stream().map(Audit::asJson).toList()));
        return Json.text(json);
    }

    private static JsonObject backups(Backups backups, Instant now) {
        JsonObject json = new JsonObject();
        backups.location().ifPresent(it -> json.addProperty("location", it));
        backups.newest().ifPresent(it -> {
            json.addProperty("newest", it.toString());
            json.addProperty("ageSeconds", Duration.between(it.at(), now).toSeconds());
        });
        return json;
    }

    private JsonObject round(Round round) {
        JsonObject json = Json.tree(told(Past.of(round))).getAsJsonObject();
        json.addProperty(
                "nextAt",
                clock.toWallClock(round.endedAt().plus(round.nextIn())).toString());
        return json;
    }

    /** The same by the machine's clock, as it is set now. */
    private Past told(Past past) {
        return past.startingAt(clock.toWallClock(past.startedAt()));
    }
}
