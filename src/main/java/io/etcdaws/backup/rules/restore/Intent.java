package io.etcdaws.backup.rules.restore;

/** Says which data a command is to use. */
public sealed interface Intent {

    Terms terms();

    /** Returns the latest moment that the data may have. */
    default Moment until() {
        return Moment.LATEST;
    }

    /** Asks for the newest data on the nodes or in the backup. */
    record Latest(Terms terms) implements Intent {}

    /** Asks for the last snapshot of a cluster that serves. The changes after that snapshot are left out, because they contain the mistake to undo. */
    record LastSnapshot(Terms terms) implements Intent {}

    /** Asks for the data at a revision, or at a time whose revision is known. */
    record AtMoment(Moment until, Terms terms) implements Intent {}

    /** Asks for a named snapshot, the data of a named node, or a file. */
    record Named(Candidate data, Terms terms) implements Intent {}

    /** Returns the intent of a plain {@code restore latest --yes}, which either loses nothing or is refused. */
    static Intent plainLatest() {
        return new Latest(Terms.unattended(RestoreCall.of(RestoreCall.LATEST)));
    }

    /** Returns the intent of a command whose source is {@code latest} or the URL of a backup. */
    static Intent of(Moment until, Terms terms) {
        if (!until.isLatest()) {
            return new AtMoment(until, terms);
        }
        return terms.goesBack() ? new LastSnapshot(terms) : new Latest(terms);
    }

    /** Returns the intent with which a reader of the backup finds the snapshots for a moment. */
    static Intent at(Moment until) {
        return new AtMoment(until, plainLatest().terms());
    }
}
