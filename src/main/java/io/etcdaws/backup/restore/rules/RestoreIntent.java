package io.etcdaws.backup.restore.rules;

/** Says which data a command is to use. */
public sealed interface RestoreIntent {

    RestoreConsent consent();

    /** Returns the latest moment that the data may have. */
    default PointInTime until() {
        return PointInTime.LATEST;
    }

    /** Returns whether the command must find the newest data. Any other intent gives up later writes on purpose. */
    default boolean wantsLatest() {
        return switch (this) {
            case Latest _ -> true;
            case AtMoment _, Named _ -> false;
        };
    }

    /** Returns whether the operator has named the data, so that no other data can be meant. */
    default boolean namesData() {
        return switch (this) {
            case Named _ -> true;
            case Latest _, AtMoment _ -> false;
        };
    }

    /** Asks for the newest data on the nodes or in the backup. */
    record Latest(RestoreConsent consent) implements RestoreIntent {}

    /** Asks for the data at a revision, or at a time whose revision is known. */
    record AtMoment(PointInTime until, RestoreConsent consent) implements RestoreIntent {}

    /** Asks for a named snapshot, the data of a named node, or a file. */
    record Named(RestoreCandidate data, RestoreConsent consent) implements RestoreIntent {}

    /** Returns the intent of a plain {@code restore latest --yes}, which either loses nothing or is refused. */
    static RestoreIntent plainLatest() {
        return new Latest(RestoreConsent.unattended(RestoreRequest.LATEST));
    }

    /** Returns the intent of a command whose source is {@code latest} or the URL of a backup. */
    static RestoreIntent of(PointInTime until, RestoreConsent consent) {
        return until.isLatest() ? new Latest(consent) : new AtMoment(until, consent);
    }

    /** Returns the intent with which a reader of the backup finds the snapshots for a moment. */
    static RestoreIntent at(PointInTime until) {
        return new AtMoment(until, plainLatest().consent());
    }
}
