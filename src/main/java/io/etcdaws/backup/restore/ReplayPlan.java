package io.etcdaws.backup.restore;

import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.backup.changes.RecordedHash;
import io.etcdaws.backup.replay.Replay;
import io.etcdaws.backup.rules.ChangeFile;
import io.etcdaws.backup.rules.Provenance;
import io.etcdaws.backup.rules.restore.Candidate;
import io.etcdaws.backup.rules.restore.DataChoice;
import io.etcdaws.backup.rules.restore.Moment;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What the plan of a restore says about recorded changes, and when it refuses them. */
public record ReplayPlan(DataChoice.Criteria criteria, Adviser adviser) {

    Restore.Request request() {
        return adviser.request();
    }

    /** Checks how far the fetched changes lead. Returns the lines for the plan. */
    List<String> check(ReplaySources.After after) throws CommandFailed, IOException {
        FetchedChanges changes = after.fetched();
        Moment wanted = after.from().until();
        if (wanted.isBeyond(changes.revision())) {
            String why = changes.stop().map(FetchedChanges.Stop::why).orElse("no later change is recorded");
            throw adviser.refusal(
                    ExitCode.REFUSED,
                    "revision " + wanted.revision().orElseThrow() + " cannot be restored, because " + why
                            + ". For the last one before it, use"
                            + Moment.of(after.reached().version()).asOption(),
                    Optional.of(after.reached()));
        }
        if (changes.stop().isEmpty()) {
            return List.of();
        }
        FetchedChanges.Stop stop = changes.stop().get();
        // A snapshot follows each gap, and may still be found.
        boolean lacksSnapshot = !stop.recorded()
                && after.from()
                        .backup()
                        .lastChangesAfter(after.snapshot().version())
                        .filter(last -> !last.gap())
                        .isPresent();
        String early = "changes end at revision " + changes.revision() + ", because " + stop.why()
                + (lacksSnapshot ? ". Later changes are recorded, but the snapshot that they need is missing" : "");
        if ((stop.recorded() || lacksSnapshot)
                && !criteria.mayReplayInDoubt(request().confirmed())) {
            throw adviser.refusal(
                    ExitCode.REFUSED,
                    "the recorded " + early + ". Correct that, or add " + DataChoice.ACCEPT_LOSS
                            + " to lose all later changes",
                    Optional.of(after.reached()));
        }
        return List.of("The recorded " + early + ". No later change is replayed");
    }

    /** What a replay has done and proven, for people. */
    public static String describe(Replay.Result result, FetchedChanges changes) {
        if (result.from() == result.revision()) {
            return "The snapshot needs no replay: it has revision " + result.revision();
        }
        String replayed = "Replayed " + (result.revision() - result.from()) + " recorded revisions, up to revision "
                + result.revision() + changes.at().map(at -> " of " + at).orElse("") + ". ";
        long hashed = changes.hash().map(RecordedHash::revision).orElse(0L);
        return replayed
                + switch (result.proof()) {
                    case SAME_KEYS -> "The recorded hash proves the keys up to revision " + hashed;
                    case OTHER_KEYS -> "The keys at revision " + hashed + " differ from those that the cluster had";
                    case NONE ->
                        hashed == 0
                                ? "No hash was recorded for them"
                                : "The recorded hash cannot be compared with them";
                };
    }

    /** Checks whether suspect revisions may be replayed. Returns the lines for the plan. */
    List<String> checkSuspect(ReplaySources.After after) throws IOException, CommandFailed {
        List<String> lines = new ArrayList<>();
        for (ChangeFile mark : after.suspect()) {
            long before = Math.max(after.fetched().after(), mark.first() - 1);
            String said = Provenance.describeSuspect(mark) + ". To end before them, use"
                    + Moment.of(after.upTo(before).version()).asOption();
            if (!criteria.mayReplayInDoubt(request().confirmed())) {
                throw adviser.refusal(
                        ExitCode.REFUSED,
                        said + ". To replay them nevertheless, add " + DataChoice.ACCEPT_LOSS,
                        Optional.of(after.upTo(before)));
            }
            lines.add("Note that " + said);
        }
        return lines;
    }

    /** The line about the changes after the chosen data, whose last file this is. */
    static String lost(Adviser adviser, Candidate chosen, ChangeFile last) {
        Candidate all = chosen.withChanges(last.last(), Optional.of(last.at()));
        return "Recorded changes that will be lost: revisions "
                + (chosen.version().revision() + 1) + " to " + last.last() + ", until " + last.at()
                + (chosen.kind() == Candidate.Kind.SNAPSHOT
                        ? ". To keep them, or those up to an earlier time, run: " + adviser.adviceFor(all)
                        : "");
    }
}
