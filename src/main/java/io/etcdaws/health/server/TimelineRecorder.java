package io.etcdaws.health.server;

import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.backup.rules.SnapshotPosition;
import io.etcdaws.health.page.InstanceCard;
import io.etcdaws.health.page.RecentEvents;
import io.etcdaws.health.page.TimelineEvent;
import io.etcdaws.health.page.TimelineEvent.Topic;
import io.etcdaws.health.rules.ClusterVerdict;
import io.etcdaws.membership.report.InterventionAuditRecord;
import io.etcdaws.membership.report.MembershipAuditRecord;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.model.Observation;
import io.etcdaws.model.check.Finding;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes down what has changed from one round to the next. */
final class TimelineRecorder {
    private final RecentEvents events = new RecentEvents();
    private Map<String, InstanceCard> cards = Map.of();

    private Optional<SnapshotPosition> snapshot = Optional.empty();
    private String decision = "";
    private ClusterVerdict verdict = new ClusterVerdict(ClusterVerdict.Level.PROBLEM, "Not known yet", "");
    private Instant since;
    private Optional<Instant> unknownSince = Optional.empty();

    /** A timeline that begins when the program starts. */
    TimelineRecorder(Instant start) {
        since = start;
    }

    List<TimelineEvent> after(long id) {
        return events.after(id);
    }

    /** The cluster's health. It is unknown after a failed round. */
    ClusterVerdict verdict() {
        return unknownSince.isEmpty() ? verdict : ClusterVerdict.unknown("the last round failed");
    }

    /** Since when the verdict has been the same. */
    Instant since() {
        return unknownSince.orElse(since);
    }

    /** Compares a round with the one before. All times are by the machine's clock. */
    void ended(RoundResult round, Instant now) {
        round.observation().ifPresent(seen -> observed(seen, now));
        boolean known = round.observation().isPresent() || !round.failed();
        unknownSince = known ? Optional.empty() : unknownSince.or(() -> Optional.of(now));
        round.decision().ifPresent(made -> decided(made.summary(), made.reason(), now));
        if (round.decision().isEmpty() && round.failed()) {
            followDecision(round.result(), round.result(), "", List.of("this round ended without a decision"), now);
        }
    }

    private void observed(Observation seen, Instant now) {
        List<InstanceCard> shown = InstanceCardBuilder.of(seen, OptionalLong.empty(), _ -> Optional.empty());
        followCards(shown, now);
        ClusterVerdict current = ClusterVerdict.of(seen);
        if (!verdict.equals(current)) {
            verdict = current;
            since = now;
            Topic topic = current.level() == ClusterVerdict.Level.DOWN ? Topic.ALERT : Topic.ETCD;
            List<String> evidence = shown.stream().map(TimelineRecorder::state).toList();
            events.add(now, topic, current.text(), "", evidence);
        }
    }

    private void followCards(List<InstanceCard> seen, Instant now) {
        Map<String, InstanceCard> before = cards;
        cards = new HashMap<>();
        seen.forEach(card -> cards.put(card.id(), card));
        if (before.isEmpty()) {
            return; // nothing to compare with
        }
        seen.forEach(card -> follow(Optional.ofNullable(before.get(card.id())), card, now));
        before.values().stream()
                .filter(card -> !cards.containsKey(card.id()))
                .forEach(card -> events.add(now, Topic.GROUP, card.name() + " is gone", "before: " + state(card)));
    }

    private void follow(Optional<InstanceCard> earlier, InstanceCard card, Instant now) {
        if (earlier.isEmpty()) {
            String text = card.zone().isEmpty()
                    ? " is a member without an instance"
                    : " has appeared in " + card.zone() + ", " + card.lifecycle();
            events.add(now, Topic.GROUP, card.name() + text, "now: " + state(card));
            return;
        }
        InstanceCard before = earlier.get();
        String[] evidence = {"before: " + state(before), "now: " + state(card)};
        if (!before.lifecycle().equals(card.lifecycle())) {
            events.add(now, Topic.GROUP, card.name() + " is " + card.lifecycle(), evidence);
        }
        if (!before.role().equals(card.role())) {
            events.add(now, Topic.ETCD, card.name() + becomes(card.role(), before.role()), evidence);
        } else if (!before.health().equals(card.health())) {
            events.add(now, Topic.ETCD, card.name() + ": " + card.health(), evidence);
        }
    }

    private static String state(InstanceCard card) {
        return Stream.of(card.name(), card.lifecycle(), card.role(), card.health())
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(", "));
    }

    private static String becomes(String role, String before) {
        return switch (role) {
            case InstanceCardBuilder.LEADER -> " is now the leader";
            case InstanceCardBuilder.NO_MEMBER -> " is no longer a member";
            default -> before.equals(InstanceCardBuilder.LEADER) ? " is no longer the leader" : " is now a " + role;
        };
    }

    private void decided(String summary, DecisionReason reason, Instant now) {
        followDecision(reason.rule() + reason.why(), summary, reason.rule().toString(), evidence(reason), now);
    }

    private static List<String> evidence(DecisionReason reason) {
        return Stream.concat(Stream.of(reason.why()), reason.evidence().stream())
                .toList();
    }

    /** Unchanged decisions are not repeated, even if a countdown in their text has moved. */
    private void followDecision(String key, String text, String rule, List<String> evidence, Instant now) {
        if (!decision.equals(key)) {
            decision = key;
            events.add(now, Topic.DECISION, text, rule, evidence);
        }
    }

    void conditionsChanged(List<Finding> begun, List<Finding> ended, Instant now) {
        begun.forEach(it -> events.add(now, Topic.ALERT, it.message(), "To fix: " + it.fix()));
        ended.forEach(
                it -> events.add(now, Topic.ALERT, "resolved: " + it.message(), "the last check no longer found it"));
    }

    void onChangeTried(MembershipAuditRecord audit) {
        String text = audit.change() + ": " + audit.outcome().detail();
        events.add(audit.at(), Topic.ETCD, text, audit.reason().rule().toString(), evidence(audit.reason()));
    }

    void intervened(InterventionAuditRecord audit) {
        DecisionReason reason = audit.intervention().reason();
        String text = audit.intervention().text() + ": " + audit.outcome().detail();
        events.add(audit.at(), Topic.ETCD, text, reason.rule().toString(), evidence(reason));
    }

    void backups(BackupStatus known, Instant now) {
        if (known.newest().isPresent() && !known.newest().equals(snapshot)) {
            snapshot = known.newest();
            String location = known.location().orElse("");
            events.add(now, Topic.BACKUP, "newest snapshot: " + snapshot.get(), "saved in " + location);
        }
    }
}
