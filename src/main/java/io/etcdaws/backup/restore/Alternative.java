package io.etcdaws.backup.restore;

import io.etcdaws.backup.rules.restore.Candidate;
import io.etcdaws.backup.rules.restore.DataChoice;
import io.etcdaws.backup.rules.restore.KnownData;
import io.etcdaws.platform.datadir.DamagedSnapshot;
import java.io.IOException;

/** Offers the best other data if the chosen one cannot be used. */
record Alternative(DataChoice choice, DataInventory inventory) {
    /** The sentence to add to the failure; empty if there is no other data. */
    String to(Source source, IOException failure) {
        Candidate snapshot = source.changes().map(ReplaySources.After::snapshot).orElse(source.candidate());
        boolean damaged = failure instanceof DamagedSnapshot;
        KnownData others = damaged ? choice.known().without(snapshot) : choice.known();
        return new DataChoice(choice.criteria(), others, choice.seen())
                .nextAfter(source.candidate())
                .map(next -> damaged ? withChanges(next, snapshot) : next)
                .map(next -> ". To restore " + next + " instead, run: " + choice.commandFor(next))
                .orElse("");
    }

    private Candidate withChanges(Candidate next, Candidate damaged) {
        return choice.replayInsteadOf(damaged, next)
                .map(until -> inventory.continued(next, until))
                .orElse(next);
    }
}
