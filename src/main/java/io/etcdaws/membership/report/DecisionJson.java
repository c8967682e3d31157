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
import java.util.List;
import java.util.Map;

/** A decision as JSON, for programs that read plans and the status. */
public final class DecisionJson {
    private record Common(String kind, String summary, String rule, String why, List<String> evidence) {}

    private record PeersFile(String initialClusterState, List<String> initialCluster) {}

    private record Advice(List<Fix.Shown> advice, String fix) {}

    private DecisionJson() {}

    public static JsonObject of(Decision decision) {
        Common common = new Common(
                kindOf(decision),
                decision.summary(),
                decision.reason().rule().toString(),
                decision.reason().why(),
                decision.reason().evidence());
        return Json.merged(common, fieldsOf(decision));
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

    private static Object fieldsOf(Decision decision) {
        return switch (decision) {
            case WritePeersFile(var content, var _) -> peersFile(content);
            case Converged(var content, var _) -> peersFile(content);
            case Refuse(var fix, var _) -> advice(fix);
            case ChangeMembership due -> field("change", due.change());
            case TransferLeadership move -> field("to", move.to());
            case WriteTag(var tag, var _, var _) -> field("tag", tag);
            case CompleteLifecycle(var transition, var _) -> field("transition", ObservationText.name(transition));
            case HoldLifecycle(var transition, var waitingFor, var fix, var _) ->
                Json.merged(
                        field("transition", ObservationText.name(transition)),
                        field("waitingFor", waitingFor),
                        advice(fix));
            case WaitForOtherNode(var change, var node, var _) ->
                Json.merged(field("change", change), field("node", node));
            case Wait wait -> Json.merged(field("waitingFor", wait.waitingFor()), advice(wait.fix()));
            case CompareFirst compare ->
                Json.merged(field("waitingFor", CompareFirst.WAITING_FOR), advice(compare.fix()));
            case KeepPeersFile _, SetAside _, StopEtcd _ -> Map.of();
        };
    }

    private static Map<String, String> field(String name, Object value) {
        return Map.of(name, value.toString());
    }

    private static Advice advice(Fix fix) {
        return new Advice(fix.shown(), fix.toString());
    }

    private static PeersFile peersFile(InitialCluster content) {
        return new PeersFile(
                ObservationText.name(content.state()),
                content.entries().stream().map(String::valueOf).toList());
    }
}
