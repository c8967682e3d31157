package io.etcdaws.backup.commands;

import com.google.gson.JsonObject;
import io.etcdaws.backup.namespace.NamespaceAtRevision;
import io.etcdaws.backup.namespace.NamespaceDifference;
import io.etcdaws.backup.namespace.NamespaceUndo;
import io.etcdaws.backup.rules.namespace.GarbageCollectorState;
import io.etcdaws.backup.rules.namespace.KubernetesObject;
import io.etcdaws.backup.rules.namespace.NamespaceObjectSelection;
import io.etcdaws.backup.rules.namespace.ObjectSkipReason;
import io.etcdaws.backup.rules.namespace.ObjectWriteFailure;
import io.etcdaws.backup.rules.undo.KubernetesObjectKey;
import io.etcdaws.backup.rules.undo.TerminalEscaper;
import io.etcdaws.backup.rules.undo.UndoCommandLine;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.Json;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.client.KeySpace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The undo of a namespace. It prints kinds and names, but no values. */
record NamespaceUndoPlan(NamespaceDifference difference, KeySpace etcd) implements UndoPlan {
    private static final int MOST_IN_TEXT = 20;
    private static final int MOST_IN_JSON = 1000;

    private record Plan(
            String namespace,
            long revision,
            String source,
            Map<String, Long> kinds,
            List<Omitted> staysAway,
            int existing,
            List<String> notReverted,
            List<String> warnings) {}

    private record Outcome(List<String> didNotStay, String garbageCollector) {}

    /** Objects that stay away for one reason. */
    private record Omitted(String reason, String explanation, Map<String, Long> kinds, List<String> objects) {}

    @Override
    public CommandReport describe() {
        NamespaceAtRevision past = difference.past();
        NamespaceObjectSelection plan = difference.plan();
        List<String> lines = new ArrayList<>();
        lines.add("Back to revision " + past.revision() + " of " + past.namespace() + ", read from " + past.source()
                + ".");
        Map<String, Long> kinds = byKind(plan.missing().stream().map(KubernetesObject::key));
        lines.add(
                kinds.isEmpty() ? "There is no object to bring back." : "Bring back " + objects(plan.missing()) + ":");
        listKinds(kinds, lines);
        List<Omitted> omitted = new ArrayList<>();
        plan.omissions().stream()
                .collect(Collectors.groupingBy(
                        NamespaceObjectSelection.Omission::obstacle, TreeMap::new, Collectors.toList()))
                .forEach((obstacle, all) -> omitted.add(listOmitted(obstacle, all, lines)));
        if (!plan.existing().isEmpty()) {
            lines.add("Keep " + objects(plan.existing()) + " that the namespace has already.");
        }
        List<String> changed =
                difference.changed().stream().map(it -> it.key().quoted()).toList();
        if (!changed.isEmpty()) {
            lines.add(
                    "These have changed since, and are not reverted. To revert one of them, undo its key with --revision "
                            + past.revision() + ":");
            list(changed, lines);
        }
        difference.warningsOfPlan().forEach(it -> lines.add("Warning: " + it));

        Plan json = new Plan(
                past.namespace().name(),
                past.revision(),
                past.source(),
                kinds,
                omitted,
                plan.existing().size(),
                forJson(difference.changed()),
                difference.warningsOfPlan());
        return CommandReport.of(lines, json);
    }

    private static Omitted listOmitted(
            ObjectSkipReason obstacle, List<NamespaceObjectSelection.Omission> all, List<String> lines) {
        Map<String, Long> kinds = byKind(all.stream().map(NamespaceObjectSelection.Omission::key));
        List<String> names = all.stream()
                .map(it -> it.key() + (it.detail().isEmpty() ? "" : " (" + it.detail() + ")"))
                .toList();
        lines.add("These stay away, because " + obstacle.explanation() + ":");
        if (obstacle == ObjectSkipReason.EXPIRES || obstacle == ObjectSkipReason.REPLACED_BY_CONTROLLER) {
            listKinds(kinds, lines);
        } else {
            list(names, lines);
        }
        return new Omitted(ObservationText.name(obstacle), obstacle.explanation(), kinds, forJson(names));
    }

    private static Map<String, Long> byKind(Stream<KubernetesObjectKey> keys) {
        return keys.collect(Collectors.groupingBy(KubernetesObjectKey::kind, TreeMap::new, Collectors.counting()));
    }

    private static void listKinds(Map<String, Long> kinds, List<String> lines) {
        kinds.forEach((kind, count) -> lines.add(String.format(Locale.ROOT, "%7d %s", count, kind)));
    }

    private static void list(List<?> names, List<String> lines) {
        names.stream().limit(MOST_IN_TEXT).forEach(it -> lines.add("  " + it));
        if (names.size() > MOST_IN_TEXT) {
            lines.add("  and " + (names.size() - MOST_IN_TEXT) + " more");
        }
    }

    private static List<String> forJson(List<?> names) {
        return names.stream()
                .limit(MOST_IN_JSON)
                .map(it -> TerminalEscaper.inAscii(it.toString()))
                .toList();
    }

    private static String objects(List<?> all) {
        return ObservationText.count(all.size(), "object");
    }

    @Override
    public Optional<String> question() {
        return Optional.of(difference.plan().missing())
                .filter(it -> !it.isEmpty())
                .map(it -> "Bring back " + objects(it) + "?");
    }

    @Override
    public String lastWords() {
        return Fix.of("Interrupted. Some objects may be back already. To go on, run", again())
                .toString();
    }

    @Override
    public CommandReport apply(Consumer<String> progress) throws CommandFailedException {
        try {
            return result(new NamespaceUndo(difference, etcd, progress).apply());
        } catch (EtcdException e) {
            throw stopped(ExitCode.ETCD_REFUSED, e);
        } catch (IOException e) {
            throw stopped(ExitCode.of(e), e);
        }
    }

    private CommandFailedException stopped(ExitCode code, Exception why) {
        return new CommandFailedException(
                code,
                UndoReport.problemOf(why).after("stopped before the end: ").then(Fix.of("go on", again())));
    }

    private CommandReport result(NamespaceUndo.Result result) {
        SortedMap<ObjectWriteFailure, List<KubernetesObject>> lost = result.lost();
        NamespaceObjectSelection plan = difference.plan();
        List<KubernetesObjectKey> keys = lost.values().stream()
                .flatMap(List::stream)
                .map(KubernetesObject::key)
                .toList();
        JsonObject json =
                Json.merged(describe().json(), new Outcome(forJson(keys), ObservationText.name(result.collector())));
        List<String> lines = new ArrayList<>();
        if (!lost.isEmpty()) {
            lost.forEach((failure, objects) -> {
                lines.add("These " + failure.description() + ":");
                list(objects.stream().map(KubernetesObject::key).toList(), lines);
            });
            return CommandReport.of(lines, json)
                    .failing(
                            ExitCode.REFUSED,
                            new Problem(
                                    objects(keys) + " did not stay",
                                    lost.firstKey().fix(again())));
        }
        Optional<Problem> doubt = result.collector().doubt(again());
        lines.add("Brought back " + objects(plan.missing()) + "." + (doubt.isEmpty() ? " All have stayed." : "")
                + (result.collector() == GarbageCollectorState.STOPPED
                        ? " kube-controller-manager is stopped, so start it now."
                        : "")
                + (difference.changed().isEmpty()
                        ? ""
                        : " Did not revert "
                                + ObservationText.count(difference.changed().size(), "changed object") + "."));
        difference.warnings().forEach(it -> lines.add("Warning: " + it));
        List<NamespaceObjectSelection.Omission> needed = plan.omissions().stream()
                .filter(it -> it.obstacle().needsOperator())
                .toList();
        CommandReport report = CommandReport.of(lines, json);
        return needed.isEmpty()
                ? doubt.map(it -> report.failing(ExitCode.REFUSED, it)).orElse(report)
                : report.failing(
                        ExitCode.REFUSED,
                        new Problem(
                                difference.past().namespace() + " still lacks " + objects(needed) + ", such as "
                                        + needed.getFirst().key(),
                                Fix.of("solve what the plan says is in the way, then run", again())));
    }

    private UndoCommandLine again() {
        return difference.past().namespace().undoCommand(difference.past().revision());
    }
}
