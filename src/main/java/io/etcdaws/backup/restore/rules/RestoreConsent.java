package io.etcdaws.backup.restore.rules;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.advice.ProblemText.Rerun;
import java.util.Optional;

/**
 * Says which losses the options of a command accept. No other rule reads the options.
 *
 * @param asks whether the operator sees the plan before anything is changed
 * @param goesBack whether {@code --replace} is meant for a cluster that serves
 * @param isAutomatic whether it is an automatic recovery or a first restore, to which nobody can add an option
 */
public record RestoreConsent(RestoreRequest request, boolean asks, boolean goesBack, boolean isAutomatic) {
    public RestoreConsent(RestoreRequest request, boolean asks, boolean goesBack) {
        this(request, asks, goesBack, false);
    }

    public RestoreConsent automatic(boolean is) {
        return new RestoreConsent(request, asks, goesBack, is);
    }

    /** Returns the consent of a command that has {@code --yes} and replaces no serving cluster. */
    public static RestoreConsent unattended(RestoreRequest request) {
        return new RestoreConsent(request, false, false);
    }

    /**
     * Returns the consent of a command in the observed group. With {@code --replace}, older data replaces a cluster that serves, or one in which etcd has
     * found that the data of a member is corrupt.
     *
     */
    public static RestoreConsent in(Observation seen, RestoreRequest request, boolean asks) {
        boolean hasCluster = seen.clusters().serves() || UnreadNodeDataRules.hasCorruptMember(seen);
        return new RestoreConsent(request, asks, request.replace() && hasCluster && !request.wantsNewest());
    }

    public boolean accept(DataLoss.Need need) {
        return need.isMetBy(consent -> switch (consent) {
            case ACCEPTS_LOSS -> request.acceptsLoss();
            case READS_PLAN -> asks;
            case REPLACES -> request.replace();
            case AUTOMATIC -> isAutomatic;
        });
    }

    /** Returns whether the command is an export, which changes neither the group nor its data. */
    boolean isExport() {
        return request.isExport();
    }

    /** Returns whether the command gives up writes that no plan has shown, including those that the old cluster acknowledges during the restore. */
    public boolean giveUpUnseenWrites() {
        return request.replace() && (request.acceptsLoss() || wantOlderData());
    }

    /** Returns whether the command gives up the nodes whose data the plan could not read. */
    boolean giveUpUnreadNodes() {
        return request.replace();
    }

    /** Returns why a restore stops that cannot read whether this node's old data has later writes, or empty if it goes on. */
    public Optional<Problem> refuseUnreadWrites(String why) {
        return refuseUnread(
                wantOlderData() ? DataLoss.Need.NOTHING : DataLoss.Need.ACCEPTED_LOSS, why, "without that check");
    }

    /** The same for the leases and users in that data. Going back does not give them up. */
    public Optional<Problem> refuseUnreadUsers(String why) {
        return refuseUnread(DataLoss.Need.ACCEPTED_LOSS, why, "with those that its plan has shown");
    }

    private Optional<Problem> refuseUnread(DataLoss.Need need, String why, String otherwise) {
        if (accept(need)) {
            return Optional.empty();
        }
        return Optional.of(Problem.of(why)
                .and("The group waits for this restore")
                .then(Fix.of(ProblemText.of(Rerun.after("correct that, and ")))
                        .then(
                                "or finish the restore " + otherwise,
                                again().with(RestoreOption.ACCEPT_LOSS).commandLine())));
    }

    /** Returns whether the command asks for other data than the group's latest. */
    public boolean wantOlderData() {
        return !request.wantsNewest() || goesBack;
    }

    /**
     * Returns the command to advise for a later run. A plain {@code latest} loses {@code --replace}, so that no advice
     * for other data replaces a cluster that serves by then.
     */
    public RestoreRequest again() {
        return request.with(RestoreOption.REPLACE, request.replace() && wantOlderData());
    }

    /**
     * Returns the command to advise in a group. It keeps {@code --replace} if a restore is under way on this node, because only that option can
     * replace such a restore.
     */
    RestoreRequest again(Optional<Observation> group) {
        boolean underWayHere = group.filter(seen -> seen.tag()
                        .flatMap(ClusterTag::restore)
                        .filter(it -> seen.isSelf(it.on()))
                        .isPresent())
                .isPresent();
        return underWayHere ? request : again();
    }
}
