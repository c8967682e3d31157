package io.etcdaws.health.page;

import com.google.gson.annotations.SerializedName;
import io.etcdaws.health.rules.ClusterVerdict;

/** The first line of the page: the verdict, and its colour. */
public record PageHeadline(@SerializedName("mood") Severity severity, String text) {
    public static final PageHeadline NO_CLUSTER = of(0, 0, 0, false, false);

    public static PageHeadline of(ClusterVerdict verdict) {
        Severity severity = switch (verdict.level()) {
            case OK -> Severity.GOOD;
            case UNCHECKED -> Severity.UNCHECKED;
            case WARNING, PROBLEM -> Severity.BUSY;
            case DOWN -> Severity.BAD;
        };
        return new PageHeadline(severity, verdict.text());
    }

    /** For members that serve, before the checks have shown whether anything needs attention. */
    public static PageHeadline whileChecking(ClusterVerdict ofMembers) {
        return new PageHeadline(Severity.UNCHECKED, ofMembers.text() + ". The checks are running");
    }

    /** For the sandbox, which counts the voters itself. */
    public static PageHeadline of(int voters, int healthy, int wanted, boolean full, boolean problem) {
        return of(ClusterVerdict.of(voters, healthy, wanted, full).after(problem, false));
    }
}
