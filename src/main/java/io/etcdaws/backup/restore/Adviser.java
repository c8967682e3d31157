package io.etcdaws.backup.restore;

import io.etcdaws.backup.Backup;
import io.etcdaws.backup.rules.restore.Advice;
import io.etcdaws.backup.rules.restore.Candidate;
import io.etcdaws.backup.rules.restore.DataChoice;
import io.etcdaws.backup.rules.restore.KnownData;
import io.etcdaws.backup.rules.restore.Moment;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.datadir.DamagedSnapshot;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.util.Optional;

/**
 * Ends a refusal with the command for the best data that the backup and the nodes can give.
 *
 * @param recorded the backup, unless there is none, or the operator has named a file
 * @param choice the data of this group; empty if the operator has named a URL
 */
record Adviser(Restore.Request request, Optional<ReplaySources> recorded, Optional<DataChoice> choice) {

    private static final String UNCHANGED = ". Nothing was changed";

    /** For data that the operator may take nevertheless. */
    CommandFailed objection(String why, Candidate chosen) {
        // With that option, a revision can lead to another cluster, whose snapshot has lost its description.
        String anyway = request.until().leavesClusterOpen()
                ? ""
                : ". To go on with " + chosen + " anyway, add " + DataChoice.ACCEPT_LOSS;
        return refusal(ExitCode.REFUSED, why + anyway, Optional.of(chosen));
    }

    CommandFailed refusal(ExitCode code, String why, Optional<Candidate> offered) {
        Optional<Candidate> best = choice.isPresent() ? choice.get().bestBeside(offered) : offered;
        Optional<Offer> offer = undescribed(best).or(() -> best.map(it -> new Offer(it, adviceFor(it))));
        return offer.isEmpty()
                ? new CommandFailed(code, why + UNCHANGED)
                : new AdvisedRefusal(
                        code,
                        why + UNCHANGED,
                        "To restore " + offer.get().data(),
                        offer.get().advice().readingAsOf(request.asOf()),
                        Optional.of(offer.get().data().version()));
    }

    /** For a replay that contradicts its hash. The snapshot alone is no better: if it is right, the hash is wrong, and otherwise both are. */
    CommandFailed unproven(String why, Candidate replayed) {
        Advice advice = adviceFor(replayed).acceptingLoss().readingAsOf(request.asOf());
        return new AdvisedRefusal(
                ExitCode.PEERS_FILE,
                why + UNCHANGED,
                "To restore " + replayed,
                advice,
                Optional.of(replayed.version()));
    }

    private record Offer(Candidate data, Advice advice) {}

    /** For data that cannot be used. */
    CommandFailed failure(Source source, IOException failure) {
        Candidate snapshot = source.changes().map(ReplaySources.After::snapshot).orElse(source.candidate());
        boolean damaged = failure instanceof DamagedSnapshot;
        Optional<DataChoice> others = choice.map(it -> new DataChoice(
                it.criteria(),
                withDataFiles(it.known()).without(source.candidate()).without(damaged ? snapshot : source.candidate()),
                it.seen()));
        Optional<Candidate> next = others.isPresent()
                ? others.get()
                        .nextAfter(
                                source.candidate(),
                                it -> others.get()
                                        .replayInsteadOf(snapshot, it)
                                        .filter(until -> damaged)
                                        .map(until -> continued(it, until))
                                        .orElse(it))
                : damaged || source.changes().isEmpty() ? before(snapshot) : Optional.of(snapshot);
        return new Adviser(request, recorded, others)
                .refusal(source.exitCodeOf(failure), FileErrors.describe(failure), next);
    }

    private KnownData withDataFiles(KnownData known) {
        try {
            return recorded.isEmpty() ? known : known.without(recorded.get().withoutData());
        } catch (IOException e) {
            return known; // The refusal matters more than its advice.
        }
    }

    private Optional<Candidate> before(Candidate snapshot) {
        try {
            return recorded.isEmpty()
                    ? Optional.empty()
                    : recorded.get()
                            .bases()
                            .before(snapshot)
                            .map(it -> continued(it, recorded.get().until()));
        } catch (IOException e) {
            return Optional.empty(); // The refusal matters more than its advice.
        }
    }

    /** A snapshot with the changes that continue it up to a moment, as far as they can be read. */
    private Candidate continued(Candidate snapshot, Moment until) {
        try {
            return recorded.orElseThrow()
                    .upTo(until)
                    .addTo(snapshot)
                    .flatMap(Source::changes)
                    .map(ReplaySources.After::reached)
                    .orElse(snapshot);
        } catch (IOException e) {
            return snapshot;
        }
    }

    /** The newest snapshot if it has lost its description, and leads further than the other data. */
    private Optional<Offer> undescribed(Optional<Candidate> other) {
        if (recorded.isEmpty()
                || !request.until().isLatest()
                || choice.filter(it -> it.criteria().isDeliberate()).isPresent()) {
            return Optional.empty();
        }
        Optional<ClusterTag> tag = choice.flatMap(it -> it.seen().tag());
        return recorded.get()
                .recoverNewest()
                .map(it -> continued(it, Moment.LATEST))
                .filter(it -> other.stream().allMatch(known -> it.version().isNewerThan(known.version(), tag)))
                .map(it -> new Offer(
                        it,
                        Advice.of(
                                        request.source(),
                                        Moment.of(it.version()),
                                        choice.map(DataChoice::advisesReplace).orElse(request.replace()))
                                .acceptingLoss()));
    }

    Advice adviceFor(Candidate data) {
        if (choice.isPresent()) {
            return choice.get().adviceFor(data);
        }
        Backup backup = recorded.orElseThrow().backup();
        if (data.kind() != Candidate.Kind.CHANGES) {
            return Advice.of(backup + data.name(), Moment.LATEST, request.replace());
        }
        Moment moment = Moment.of(data.version());
        Advice advice = Advice.of(request.source(), moment, request.replace());
        return isBeyondDoubt(data, recorded.get().upTo(moment)) ? advice : advice.acceptingLoss();
    }

    private static boolean isBeyondDoubt(Candidate data, ReplaySources sources) {
        try {
            return !sources.backup().hasRecovered()
                    && sources.arrived().signsOfLaterData(data).isEmpty();
        } catch (IOException e) {
            return false;
        }
    }
}
