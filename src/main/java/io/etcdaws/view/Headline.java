package io.etcdaws.view;

import com.google.gson.annotations.SerializedName;
import java.util.List;

/** The first line of the page: whether the cluster is fine. */
public record Headline(@SerializedName("mood") Severity severity, String text) {
    public static final Headline NO_CLUSTER = new Headline(Severity.BUSY, "No cluster yet");

    private static final List<String> NUMBERS = List.of("none", "one", "two", "three", "four");

    /**
     * Summarizes the cluster's health.
     *
     * @param voters the members with a vote
     * @param healthy those that serve and reach each other
     * @param wanted how many voters there should be
     * @param full whether etcd refuses writes, because its database is full
     */
    public static Headline of(int voters, int healthy, int wanted, boolean full) {
        int quorum = voters / 2 + 1;
        if (voters == 0) {
            return NO_CLUSTER;
        }
        if (healthy < quorum) {
            return new Headline(Severity.BAD, "No quorum: etcd needs " + quorum + " of its " + voters + " voters");
        }
        if (full) {
            return new Headline(Severity.BAD, "Read-only: the database is full");
        }
        String count = healthy + " of " + voters + (voters == 1 ? " voter" : " voters");
        String left = (healthy - quorum < NUMBERS.size() ? NUMBERS.get(healthy - quorum) : "" + (healthy - quorum))
                + " can fail";
        if (healthy < voters) {
            return new Headline(Severity.BUSY, "Degraded: " + count + " healthy, " + left);
        }
        if (voters < wanted) {
            return new Headline(
                    Severity.BUSY, "Incomplete: " + voters + " of " + wanted + " voters have joined, " + left);
        }
        // Two voters should be temporary: they are more likely to fail than one.
        return new Headline(voters == 2 ? Severity.BUSY : Severity.GOOD, "Healthy: " + count + ", " + left);
    }
}
