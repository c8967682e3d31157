package io.etcdaws.health.page;

import io.etcdaws.health.rules.Check;
import java.util.Comparator;
import java.util.List;

/**
 * Something that needs attention.
 *
 * @param fix how to fix it, with the command if there is one
 */
public record Problem(String text, String fix) {

    /** Of the checks that fail or warn, each once. Those about the cluster come first. */
    public static List<Problem> in(List<Check> checks) {
        return checks.stream()
                .sorted(Comparator.comparing(check -> !check.name().equals("cluster")))
                .flatMap(check -> check.fix().map(fix -> new Problem(check.finding(), fix)).stream())
                .distinct()
                .toList();
    }
}
