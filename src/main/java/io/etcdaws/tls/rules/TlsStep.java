package io.etcdaws.tls.rules;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.tag.TlsStage;
import java.util.Optional;

/** The next step of {@code tls enable} or {@code tls disable} on one node. */
public sealed interface TlsStep {
    /** Returns its line in a plan. */
    String text();

    /** Writes the next stage into the group's record. */
    record Begin(TlsStage stage, Optional<String> warning) implements TlsStep {
        @Override
        public String text() {
            return "begin the stage " + stage + " for the whole group";
        }
    }

    /** Changes this node's peer URL in the member list. It comes before the node's settings, so that the others see an unfinished move. */
    record MovePeerUrl(MembershipChange.Update change, ClusterView basis, TlsStage stage) implements TlsStep {
        @Override
        public String text() {
            return change.toString();
        }
    }

    /** Gives this node the settings of a stage, and restarts its etcd. */
    record SetUp(TlsStage stage) implements TlsStep {
        @Override
        public String text() {
            return "give this node the stage " + stage;
        }
    }

    /** Like {@link SetUp}, but goes back if a plain client is left. */
    record Close() implements TlsStep {
        @Override
        public String text() {
            return "close the plain client URL of this member, and watch for clients that still use it";
        }
    }

    record Authenticate(boolean on) implements TlsStep {
        @Override
        public String text() {
            return "turn etcd's authentication " + (on ? "on" : "off");
        }
    }

    record Wait(String text) implements TlsStep {}

    record Refuse(Problem why) implements TlsStep {
        @Override
        public String text() {
            return why.toString();
        }
    }

    /** This node has nothing more to do. */
    record Done(TlsStage stage, Problem state) implements TlsStep {
        @Override
        public String text() {
            return state.text() + (state.fix().isEmpty() ? "" : "\nNext: " + state.fix());
        }
    }
}
