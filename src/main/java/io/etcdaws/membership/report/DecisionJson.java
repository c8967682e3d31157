package io.etcdaws.membership.report;

import com.google.gson.JsonObject;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.CompleteLifecycle;
import io.etcdaws.membership.rules.decision.Decision.Converged;
import io.etcdaws.membership.rules.decision.Decision.HoldLifecycle;
import io.etcdaws.membership.rules.decision.Decision.KeepPeersFile;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Decision.SetAside;
import io.etcdaws.membership.rules.decision.Decision.StopEtcd;
import io.etcdaws.membership.rules.decision.Decision.TransferLeadership;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Decision.WaitForOtherNode;
import io.etcdaws.membership.rules.decision.Decision.WritePeersFile;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.platform.Json;
import java.util.stream.Stream;

/** A decision as JSON, for programs that read plans and the status. */
public final class DecisionJson {
    private final JsonObject json = new JsonObject();

    private DecisionJson(String kind, Decision decision) {
        json.addProperty("kind", kind);
        json.addProperty("summary", decision.summary());
        json.addProperty("rule", decision.reason().rule().toString());
        json.addProperty("why", decision.reason().why());
        json.add("evidence", Json.tree(decision.reason().evidence()));
    }

    public static JsonObject of(Decision decision) {
        return decision.accept(new Kinds()).json;
    }

    private DecisionJson with(Fix fix) {
        json.add("advice", Json.tree(fix.shown()));
        return with("fix", fix.toString());
    }

    private DecisionJson with(String key, Object value) {
        json.addProperty(key, value.toString());
        return this;
    }

    private DecisionJson with(InitialCluster content) {
        json.addProperty("initialClusterState", ObservationText.name(content.state()));
        Stream<String> entries = content.entries().stream().map(String::valueOf);
        json.add("initialCluster", Json.tree(entries.toList()));
        return this;
    }

    /** Gives each decision its released kind, and the fields of that kind. */
    private static final class Kinds implements Decision.Visitor<DecisionJson> {
        @Override
        public DecisionJson on(WritePeersFile write) {
            return new DecisionJson("write-peers-file", write).with(write.content());
        }

        @Override
        public DecisionJson on(KeepPeersFile keep) {
            return new DecisionJson("keep-peers-file", keep);
        }

        @Override
        public DecisionJson on(SetAside aside) {
            return new DecisionJson("set-aside", aside);
        }

        @Override
        public DecisionJson on(StopEtcd stop) {
            return new DecisionJson("stop-etcd", stop);
        }

        @Override
        public DecisionJson on(ChangeMembership change) {
            return new DecisionJson("change-membership", change).with("change", change.change());
        }

        @Override
        public DecisionJson on(Decision.CompareFirst compare) {
            return new DecisionJson("wait", compare)
                    .with("waitingFor", Decision.CompareFirst.WAITING_FOR)
                    .with(compare.fix());
        }

        @Override
        public DecisionJson on(Converged converged) {
            return new DecisionJson("converged", converged).with(converged.content());
        }

        @Override
        public DecisionJson on(TransferLeadership move) {
            return new DecisionJson("move-leadership", move).with("to", move.to());
        }

        @Override
        public DecisionJson on(WriteTag tag) {
            return new DecisionJson("write-tag", tag).with("tag", tag.tag());
        }

        @Override
        public DecisionJson on(CompleteLifecycle complete) {
            return new DecisionJson("complete-lifecycle", complete)
                    .with("transition", ObservationText.name(complete.transition()));
        }

        @Override
        public DecisionJson on(HoldLifecycle hold) {
            return new DecisionJson("hold-lifecycle", hold)
                    .with("transition", ObservationText.name(hold.transition()))
                    .with("waitingFor", hold.waitingFor())
                    .with(hold.fix());
        }

        @Override
        public DecisionJson on(WaitForOtherNode left) {
            return new DecisionJson("wait-for-other-node", left)
                    .with("change", left.change())
                    .with("node", left.to());
        }

        @Override
        public DecisionJson on(Wait wait) {
            return new DecisionJson("wait", wait)
                    .with("waitingFor", wait.waitingFor())
                    .with(wait.fix());
        }

        @Override
        public DecisionJson on(Refuse refuse) {
            return new DecisionJson("refuse", refuse).with(refuse.fix());
        }
    }
}
