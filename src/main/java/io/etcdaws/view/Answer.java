package io.etcdaws.view;

import java.util.List;

/**
 * The first thing to read: whether the cluster is fine.
 *
 * @param text one line
 */
public record Answer(Mood mood, String text) {
    private static final List<String> NUMBERS = List.of("none", "one", "two", "three", "four");

    /**
     * Summarizes the cluster's health.
     *
     * @param voters the members with a vote
     * @param healthy those that serve and reach each other
     * @param wanted how many voters there should be
     * @param full whether etcd refuses writes, because its database is full
     */
    public static Answer of(int voters, int healthy, int wanted, boolean full) {
        int quorum = voters / 2 + 1;
        if (voters == 0) {
            return new Answer(Mood.BUSY, "No cluster yet");
        }
        if (healthy < quorum) {
            return new Answer(Mood.BAD, "No quorum: etcd needs " + quorum + " of its " + voters + " voters");
        }
        if (full) {
            return new Answer(Mood.BAD, "Read-only: the database is full");
        }
        String count = healthy + " of " + voters + (voters == 1 ? " voter" : " voters");
        String left = (healthy - quorum < NUMBERS.size() ? NUMBERS.get(healthy - quorum) : "" + (healthy - quorum))
                + " can fail";
        if (healthy < voters) {
            return new Answer(Mood.BUSY, "Degraded: " + count + " healthy, " + left);
        }
        if (voters < wanted) {
            return new Answer(Mood.BUSY, "Incomplete: " + voters + " of " + wanted + " wanted voters, " + left);
        }
        // Two voters should be temporary: they are more likely to fail than one.
        return new Answer(voters == 2 ? Mood.BUSY : Mood.GOOD, "Healthy: " + count + ", " + left);
    }
}
