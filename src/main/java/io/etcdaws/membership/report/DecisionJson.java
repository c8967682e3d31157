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

/** A decision as JSON, for programs that read plans and the status. */
public final class DecisionJson {
    private final JsonObject json = new JsonObject();

    private DecisionJson() {}

    public static JsonObject of(Decision decision) {
        DecisionJson all = new DecisionJson()
                .with("kind", kindOf(decision))
                .with("summary", decision.summary())
                .with("rule", decision.reason().rule())
                .with("why", decision.reason().why());
        all.json.add("evidence", Json.tree(decision.reason().evidence()));
        return all.withFieldsOf(decision).json;
    }

    /** Returns the released name of a decision's kind. */
    private static String kindOf(Decision decision) {
        return switch (decision) {
            case WritePeersFile _ -> "write-peers-file";
            case KeepPeersFile _ -> "keep-peers-file";
            case Converged _ -> "converged";
            case Refuse _ -> "refuse";
            case SetAside _ -> "set-aside";
            case StopEtcd _ -> "stop-etcd";
            case ChangeMembership _ -> "change-membership";
            case TransferLeadership _ -> "move-leadership";
            case WriteTag _ -> "write-tag";
            case CompleteLifecycle _ -> "complete-lifecycle";
            case HoldLifecycle _ -> "hold-lifecycle";
            case WaitForOtherNode _ -> "wait-for-other-node";
            case Wait _, CompareFirst _ -> "wait";
        };
    }

    private DecisionJson withFieldsOf(Decision decision) {
        return switch (decision) {
            case WritePeersFile(var content, var _) -> with(content);
            case Converged(var content, var _) -> with(content);
            case Refuse(var fix, var _) -> with(fix);
            case ChangeMembership due -> with("change", due.change());
            case TransferLeadership move -> with("to", move.to());
            case WriteTag(var tag, var _) -> with("tag", tag);
            case CompleteLifecycle(var transition, var _) -> with("transition", ObservationText.name(transition));
            case HoldLifecycle(var transition, var waitingFor, var fix, var _) ->
                with("transition", ObservationText.name(transition))
                        .with("waitingFor", waitingFor)
                        .with(fix);
            case WaitForOtherNode(var change, var node, var _) ->
                with("change", change).with("node", node);
            case Wait wait -> with("waitingFor", wait.waitingFor()).with(wait.fix());
            case CompareFirst compare ->
                with("waitingFor", CompareFirst.WAITING_FOR).with(compare.fix());
            case KeepPeersFile _, SetAside _, StopEtcd _ -> this;
        };
    }

    private DecisionJson with(String key, Object value) {
        json.addProperty(key, value.toString());
        return this;
    }

    private DecisionJson with(Fix fix) {
        json.add("advice", Json.tree(fix.shown()));
        return with("fix", fix);
    }

    private DecisionJson with(InitialCluster content) {
        with("initialClusterState", ObservationText.name(content.state()));
        json.add(
                "initialCluster",
                Json.tree(content.entries().stream().map(String::valueOf).toList()));
        return this;
    }
}
