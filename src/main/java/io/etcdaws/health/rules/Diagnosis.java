package io.etcdaws.health.rules;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.check.HealthCheckName;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What is wrong with this node and its cluster. {@code status}, {@code doctor} and the page are views of it.
 *
 * @param findings the one to begin with comes first
 * @param passed the text for each line of {@code doctor} that has no finding
 */
public record Diagnosis(ClusterVerdict verdict, List<Finding> findings, Map<HealthCheckName, String> passed) {

    public static Diagnosis of(HealthCheckInput input) {
        return of(input, List.of());
    }

    /** To {@code status --wait}, the changes that are under way are a problem, too. */
    public static Diagnosis of(HealthCheckInput input, List<String> changes) {
        FindingCollector found = HealthChecks.run(input);
        if (!changes.isEmpty()) {
            found.add(
                    Kind.GROUP_CHANGING,
                    "the group is still changing: " + String.join(", and ", changes),
                    Fix.of("wait longer. To see the next step, run on that node", EtcdAwsCommand.PLAN)
                            .at(Fix.Machine.ONE));
        }
        found.all().replaceAll(it -> input.isMember() ? it : fromElsewhere(it));
        return found.diagnose(ClusterVerdict.of(input.seen()), List.of());
    }

    /** These commands work only on an instance of the group. */
    private static Finding fromElsewhere(Finding finding) {
        Predicate<ShellCommand> needsMember =
                it -> EtcdAwsCommand.isNamed(it, "snapshot restore") || EtcdAwsCommand.isNamed(it, "--once");
        return finding.with(finding.problem().fix().runningOn("an instance of the group", needsMember), finding.rank());
    }

    /** Returns each problem once, although several lines of {@code doctor} may have it. */
    public List<Finding> distinct() {
        Set<String> texts = new HashSet<>();
        return findings.stream().filter(it -> texts.add(it.problem().text())).toList();
    }
}
