package io.etcdaws.health.rules;

import io.etcdaws.membership.rules.marks.MarkRules;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.tag.ComparedSettings;
import io.etcdaws.model.tag.MemberMark;
import io.etcdaws.model.tag.MemberSettings;
import io.etcdaws.model.tag.SettingsDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Compares the settings of the voters, as their marks tell them. A mark that may be outdated is left out. */
record SettingsAgreementChecks(HealthCheckInput input, FindingCollector found) {
    /** Between two steps of a rolling update, no change is under way. */
    private static final Duration BETWEEN_REPLACEMENTS = Duration.ofMinutes(30);

    void run() {
        Observation seen = input.seen();
        ClusterView view = seen.clusters().withQuorum().orElse(null);
        if (view == null) {
            return;
        }
        Map<InstanceId, SettingsDigest> own = new TreeMap<>();
        Map<InstanceId, SettingsDigest> ofEtcd = new TreeMap<>();
        Set<InstanceId> awaitRestart = new TreeSet<>();
        for (Member voter : new MarkRules(seen).periodicVoters(view)) {
            InstanceId instance = seen.instanceOf(voter).orElseThrow().id();
            Optional<MemberSettings> settings =
                    seen.group().record().markOf(instance).flatMap(MemberMark::settings);
            settings.ifPresent(it -> own.put(instance, it.own()));
            settings.flatMap(MemberSettings::etcd)
                    .filter(it -> isAboutRunning(it, voter))
                    .ifPresent(it -> {
                        ofEtcd.put(instance, it.next());
                        if (it.awaitsRestart()) {
                            awaitRestart.add(instance);
                        }
                    });
        }
        checkRestarts(awaitRestart);
        if (!isUpdating()) {
            compare(ComparedSettings.OWN, own, false);
            compare(ComparedSettings.FLAGS, ofEtcd, true);
        }
    }

    private boolean isAboutRunning(MemberSettings.OfEtcd marked, Member voter) {
        return Optional.ofNullable(input.facts().metrics().started().get(voter.id()))
                .filter(it -> it.isBefore(marked.seenAt().plusSeconds(1)))
                .isPresent();
    }

    private boolean isUpdating() {
        ScalingGroup group = input.seen().group();
        boolean hasNewInstance = group.expected().stream()
                .flatMap(it -> it.startedAt().stream())
                .anyMatch(it ->
                        it.plus(BETWEEN_REPLACEMENTS).isAfter(input.facts().now()));
        return !UnfinishedChangeChecks.changes(input.seen(), input.policy()).isEmpty()
                || (group.mixesLaunchTemplates() && hasNewInstance);
    }

    /** This node knows better than its mark. */
    private void checkRestarts(Set<InstanceId> instances) {
        Observation seen = input.seen();
        List<String> here = MemberSettings.awaitingRestart(seen.files().nextStart());
        if (seen.files().nextStart().running().isPresent()) {
            instances.remove(seen.self().id());
        }
        if (!here.isEmpty()) {
            instances.add(seen.self().id());
        }
        if (!instances.isEmpty()) {
            found.add(
                    Finding.Kind.RESTART_PENDING,
                    "etcd on " + list(instances) + " has not restarted since its settings were changed"
                            + (here.isEmpty() ? "" : ", so it lacks the new " + String.join(", ", here)),
                    Fix.on(List.copyOf(instances), "restart it", EtcdAwsCommand.RESTART_ETCD));
        }
    }

    private void compare(List<String> names, Map<InstanceId, SettingsDigest> digests, boolean isOfEtcd) {
        boolean hasFound = false;
        for (int place : digests.values().stream()
                .flatMap(it -> it.hashes().keySet().stream())
                .distinct()
                .sorted()
                .toList()) {
            Map<Optional<Integer>, List<InstanceId>> byValue = new LinkedHashMap<>();
            digests.forEach((instance, digest) -> {
                if (digest.tells(place)) {
                    byValue.computeIfAbsent(Optional.ofNullable(digest.hashes().get(place)), _ -> new ArrayList<>())
                            .add(instance);
                }
            });
            // A later release may know more names, and each difference so far also shifts the rest.
            if (byValue.size() > 1 && (place < names.size() || (place == SettingsDigest.REST && !hasFound))) {
                report(
                        place < names.size()
                                ? Optional.of(ComparedSettings.variableOf(names.get(place)))
                                : Optional.empty(),
                        byValue,
                        isOfEtcd);
                hasFound = true;
            }
        }
    }

    private void report(Optional<String> variable, Map<Optional<Integer>, List<InstanceId>> byValue, boolean isOfEtcd) {
        List<String> parts = new ArrayList<>();
        byValue.forEach((hash, instances) ->
                hash.ifPresent(_ -> parts.add((parts.isEmpty() ? "one value" : "another") + " on " + list(instances))));
        Optional.ofNullable(byValue.get(Optional.<Integer>empty()))
                .ifPresent(it -> parts.add("the default on " + list(it)));
        found.add(
                Finding.Kind.SETTINGS_DIFFER,
                "the nodes disagree about " + variable.orElse("a setting of " + (isOfEtcd ? "etcd" : "etcd-aws"))
                        + ", which has " + String.join(", and ", parts)
                        + ". The launch template may lack it, so a new instance may not get it",
                Fix.of("put the right value into the launch template")
                        .then(
                                "give it to all nodes, in place of VALUE",
                                EtcdAwsCommand.setEverywhere(
                                        input.seen().group().name(), isOfEtcd, variable.orElse("NAME"))));
    }

    private static String list(Collection<InstanceId> instances) {
        return instances.stream().map(InstanceId::value).collect(Collectors.joining(" and "));
    }
}
