package io.etcdaws.membership.round;

import io.etcdaws.membership.round.Reconciler.Command;
import io.etcdaws.membership.round.Reconciler.MembersCompared;
import io.etcdaws.membership.rules.comparison.Comparison;
import io.etcdaws.membership.rules.comparison.NewVotes;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.VoteCheck;
import io.etcdaws.platform.os.Threads;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares the members when {@link NewVotes} asks for it. That can take a minute, so the rounds go on meanwhile. */
final class VoteChecks {

    private static final Logger log = LoggerFactory.getLogger(VoteChecks.class);

    private final Run run;
    private final Rounds rounds;
    private boolean comparing;

    VoteChecks(Run run, Rounds rounds) {
        this.run = run;
        this.rounds = rounds;
    }

    void observed(Observation seen) {
        NewVotes.toCompareAgain(seen).ifPresent(view -> compare(seen, view));
    }

    /** Whether the change must wait for a comparison. Begins it if that is possible. */
    boolean delays(Decision.ChangeMembership change, Observation seen) {
        if (!NewVotes.needsComparison(change.change(), change.basis(), seen)) {
            return false;
        }
        if (NewVotes.lacksWitnesses(change.basis())) {
            return true;
        }
        compare(seen, change.basis());
        return comparing;
    }

    private void compare(Observation seen, ClusterView view) {
        run.services().comparer().filter(any -> !comparing).ifPresent(comparer -> {
            comparing = true;
            run.await(
                    Threads.start("compare-before-vote", () -> comparer.apply(seen, view))
                            .result(),
                    result -> new MembersCompared(seen, view, result));
        });
    }

    Behavior<Command> onEnded(MembersCompared ended) {
        comparing = false;
        Comparison comparison = ended.result().fold(it -> it, failure -> {
            throw new IllegalStateException("the comparison has failed: " + failure, failure);
        });
        VoteCheck check = NewVotes.after(comparison, ended.view(), ended.seen(), run.now());
        String evidence = String.join("; ", comparison.evidence());
        if (comparison.showsDifference()
                && !check.disputed().equals(run.situation().voteCheck.disputed())) {
            log.warn(
                    "the members' data differs, so a copy of it may not vote yet: {} (rule {})",
                    evidence,
                    Rule.COMPARE_DATA);
        } else if (!NewVotes.isDecidedBy(comparison)) {
            log.info("cannot compare the data before a new vote: {} (rule {})", evidence, Rule.COMPARE_DATA);
        }
        run.situation().voteCheck = check;
        rounds.skipPause();
        return Behaviors.same();
    }
}
