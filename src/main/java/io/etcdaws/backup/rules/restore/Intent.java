package io.etcdaws.backup.rules.restore;

/** Which data a command is to use. */
public sealed interface Intent {

    Terms terms();

    /** No data may be later than this. */
    default Moment until() {
        return Moment.LATEST;
    }

    /** The newest data of the nodes and the backup. */
    record Latest(Terms terms) implements Intent {}

    /** The last snapshot of a cluster that serves. The changes after it have the mistake. */
    record LastSnapshot(Terms terms) implements Intent {}

    /** The data at a revision, or at a time whose revision is known. */
    record AtMoment(Moment until, Terms terms) implements Intent {}

    /** A snapshot, the data of a node, or a file. */
    record Named(Candidate data, Terms terms) implements Intent {}

    /** A plain {@code restore latest --yes}. It loses nothing, or is refused. */
    static Intent plainLatest() {
        return new Latest(Terms.unattended(RestoreCall.of(RestoreCall.LATEST)));
    }

    /** The intent of a command that names no data, but {@code latest} or the URL of a backup. */
    static Intent of(Moment until, Terms terms) {
        if (!until.isLatest()) {
            return new AtMoment(until, terms);
        }
        return terms.goesBack() ? new LastSnapshot(terms) : new Latest(terms);
    }

    /** For a reader of the backup that needs the snapshots for a moment. */
    static Intent at(Moment until) {
        return new AtMoment(until, plainLatest().terms());
    }
}
