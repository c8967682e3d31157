package io.etcdaws.membership.rules.start;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.start.StartFacts.Stage;
import java.util.Optional;
import java.util.function.Supplier;

/** What a guard says about a start of etcd. A guard is a chain of questions, joined with {@link #then}. */
public sealed interface StartVerdict {
    static StartVerdict allows() {
        return new Allows();
    }

    record Allows() implements StartVerdict {}

    /** etcd must not start now. The decision is a refusal, a wait, or a step that must come first. */
    record Forbids(Decision instead) implements StartVerdict {}

    /** The guard cannot answer from the present facts. */
    record Needs(Need need, String why) implements StartVerdict {}

    /** The facts that a guard can ask for, the most urgent first. */
    enum Need {
        LISTED_MEMBERS(Stage.LISTED_MEMBERS),
        /** The node waits for the tag for as long as the run lasts. */
        TAG_PATIENTLY(Stage.TAG),
        /** The node waits for the tag for a few seconds. */
        TAG(Stage.TAG),
        /** etcd stays down if the peers cannot be asked. With all other needs, it starts although nobody has answered. */
        PEERS(Stage.PEERS),
        PEERS_IF_POSSIBLE(Stage.PEERS);

        private final Stage stage;

        Need(Stage stage) {
            this.stage = stage;
        }

        /** A whole round meets each need. Without one, a failed attempt ends each need but {@link #PEERS}. */
        boolean isOpen(StartFacts facts) {
            return facts.seen().isEmpty() && (this == PEERS || !facts.hasAsked(stage));
        }
    }

    static StartVerdict of(Optional<? extends Decision> objection) {
        return objection.<StartVerdict>map(Forbids::new).orElse(allows());
    }

    /** Asks the next question only if this verdict allows the start. */
    default StartVerdict then(Supplier<StartVerdict> next) {
        return switch (this) {
            case Allows() -> next.get();
            case Forbids _, Needs _ -> this;
        };
    }

    default Optional<Decision> objection() {
        return switch (this) {
            case Forbids(var instead) -> Optional.of(instead);
            case Allows(), Needs _ -> Optional.empty();
        };
    }
}
