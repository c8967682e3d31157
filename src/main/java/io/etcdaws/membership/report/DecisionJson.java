package io.etcdaws.membership.report;

import com.google.gson.JsonObject;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.CompareFirst;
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
import java.util.Map;
import java.util.Objects;

/** A decision as JSON, for programs that read plans and the status. */
public final class DecisionJson {
    /** The released name of each kind of decision. */
    static final Map<Class<? extends Decision>, String> KINDS = Map.ofEntries(
            Map.entry(WritePeersFile.class, "write-peers-file"),
            Map.entry(KeepPeersFile.class, "keep-peers-file"),
            Map.entry(SetAside.class, "set-aside"),
            Map.entry(StopEtcd.class, "stop-etcd"),
            Map.entry(ChangeMembership.class, "change-membership"),
            Map.entry(CompareFirst.class, "wait"),
            Map.entry(Converged.class, "converged"),
            Map.entry(TransferLeadership.class, "move-leadership"),
            Map.entry(WriteTag.class, "write-tag"),
            Map.entry(CompleteLifecycle.class, "complete-lifecycle"),
            Map.entry(HoldLifecycle.class, "hold-lifecycle"),
            Map.entry(WaitForOtherNode.class, "wait-for-other-node"),
            Map.entry(Wait.class, "wait"),
            Map.entry(Refuse.class, "refuse"));

    private final JsonObject json = new JsonObject();

    private DecisionJson() {}

    public static JsonObject of(Decision decision) {
        DecisionJson all = new DecisionJson()
                .with("kind", Objects.requireNonNull(KINDS.get(decision.getClass())))
                .with("summary", decision.summary())
                .with("rule", decision.reason().rule())
                .with("why", decision.reason().why());
        all.json.add("evidence", Json.tree(decision.reason().evidence()));
        all.addFieldsOf(decision);
        return all.json;
    }

    private void addFieldsOf(Decision decision) {
        if (decision instanceof WritePeersFile write) {
            add(write.content());
        } else if (decision instanceof Converged converged) {
            add(converged.content());
        } else if (decision instanceof ChangeMembership change) {
            with("change", change.change());
        } else if (decision instanceof WaitForOtherNode left) {
            with("change", left.change()).with("node", left.to());
        } else if (decision instanceof TransferLeadership move) {
            with("to", move.to());
        } else if (decision instanceof WriteTag write) {
            with("tag", write.tag());
        } else if (decision instanceof CompleteLifecycle complete) {
            with("transition", ObservationText.name(complete.transition()));
        } else if (decision instanceof HoldLifecycle hold) {
            with("transition", ObservationText.name(hold.transition()))
                    .with("waitingFor", hold.waitingFor())
                    .add(hold.fix());
        } else if (decision instanceof CompareFirst compare) {
            with("waitingFor", CompareFirst.WAITING_FOR).add(compare.fix());
        } else if (decision instanceof Wait wait) {
            with("waitingFor", wait.waitingFor()).add(wait.fix());
        } else if (decision instanceof Refuse refuse) {
            add(refuse.fix());
        }
    }

    private DecisionJson with(String key, Object value) {
        json.addProperty(key, value.toString());
        return this;
    }

    private void add(Fix fix) {
        json.add("advice", Json.tree(fix.shown()));
        with("fix", fix);
    }

    private void add(InitialCluster content) {
        with("initialClusterState", ObservationText.name(content.state()));
        json.add(
                "initialCluster",
                Json.tree(content.entries().stream().map(String::valueOf).toList()));
    }
}
