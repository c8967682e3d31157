package io.etcdaws.membership.report;

import static java.util.Map.entry;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.DecisionPolicy;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the JSON fields and metric labels of release eee2aa00 beside today's, for programs that were written for it.
 *
 * <p>A renamed field is written under both names. If a field has kept its name but has other values today, a field with the prefix
 * {@code old} has the old value. docs/operations.md lists them.
 */
public final class LegacyFieldNames {
    /** The conditions that were renamed, by today's name in metrics. */
    public static final Map<String, String> CONDITIONS =
            Map.of("tag_differs", "mark_differs", "tag_refused", "mark_refused");

    /** The name of a condition that only the old metric has. In today's metric, it would raise an alert for the default settings. */
    public static final String DEFAULT_TOKEN = "default_token";

    private static final Map<String, String> FIELDS =
            Map.of("fix", "wayOut", "node", "leftTo", "clusterTag", "clusterMark");

    private static final Map<String, String> KINDS = Map.of(
            "write-tag", "write-mark",
            "wait-for-other-node", "leave-to-other",
            "tag-differs", "mark-differs",
            "tag-refused", "mark-refused");

    private record OldRule(String number, String title) {}

    private static final OldRule LEAVE = new OldRule("7a", "leave on purpose");
    private static final OldRule LAUNCHED = new OldRule("7g", "complete this node's launch");
    private static final OldRule CONVERGED = new OldRule("7h", "converged");

    private static final Map<Rule, OldRule> RULES = Map.ofEntries(
            entry(Rule.IDENTIFY_NODE, new OldRule("1", "identity and group")),
            entry(Rule.CONTINUE_AS_MEMBER, new OldRule("2a", "already a member that has started")),
            entry(Rule.REPLACE_LOST_DISK, new OldRule("2b", "member whose data directory is empty")),
            entry(Rule.START_AS_ADDED_MEMBER, new OldRule("2c", "listed, never started")),
            entry(Rule.START_WITH_OWN_DATA, new OldRule("3", "restart on own data")),
            entry(Rule.JOIN_CLUSTER, new OldRule("4", "join the cluster")),
            entry(Rule.FORM_NEW_CLUSTER, new OldRule("5a", "form a new cluster")),
            entry(Rule.WAIT_FOR_QUORUM, new OldRule("5b", "a cluster is there without quorum")),
            entry(Rule.SEVERAL_CLUSTERS, new OldRule("5c", "more than one cluster")),
            entry(Rule.REMOVE_DEAD_MEMBER, new OldRule("6", "remove a dead member")),
            entry(Rule.LEAVE_CLUSTER, LEAVE),
            entry(Rule.LEAVE_IF_AT_RISK, LEAVE),
            entry(Rule.CONFIRM_GROUP_LOSS, new OldRule("7b", "a group that lost many at once")),
            entry(Rule.PROMOTE_LEARNER, new OldRule("7c", "promote a learner")),
            entry(Rule.REMOVE_STUCK_LEARNER, new OldRule("7d", "remove a learner without progress")),
            entry(Rule.CORRECT_PEER_URL, new OldRule("7e", "correct a changed peer URL")),
            entry(Rule.TAG_GROUP, new OldRule("7f", "record the durable mark")),
            entry(Rule.COMPLETE_LAUNCH, LAUNCHED),
            entry(Rule.ENTER_WARM_POOL, LAUNCHED),
            entry(Rule.WAIT_FOR_OTHERS, CONVERGED),
            entry(Rule.NO_CHANGE_NEEDED, CONVERGED),
            entry(Rule.FOLLOW_MEMBERS, new OldRule("proxy", "only the cluster's addresses are wanted")));

    private LegacyFieldNames() {}

    /** Returns whether a member's {@code etcd.cluster-token} is etcd's default. */
    public static boolean hasDefaultToken(DecisionPolicy policy) {
        return policy.role() == DecisionPolicy.Role.MEMBER
                && policy.bootstrap().clusterToken().equals("etcd-cluster");
    }

    /** Returns the old number of a rule, such as {@code 5a}, or the rule's name if the rule was added later. */
    public static String numberOf(Rule rule) {
        return oldRule(rule).number();
    }

    private static OldRule oldRule(Rule rule) {
        return RULES.getOrDefault(rule, new OldRule(rule.toString(), rule.toString()));
    }

    public static void addToDecision(JsonObject json, Decision decision) {
        addRenamedFields(json);
        addKind(json);
        OldRule rule = oldRule(decision.reason().rule());
        json.addProperty("oldRule", rule.number());
        json.addProperty("title", rule.title());
        if (decision instanceof Decision.WriteTag write) {
            json.addProperty("cluster", write.tag().cluster());
        }
    }

    public static void addToObservation(JsonObject observation) {
        addRenamedFields(observation.getAsJsonObject("group"));
        JsonElement content = observation.getAsJsonObject("dataDirectory").get("content");
        observation.add("oldDataDirectory", content);
    }

    public static void addToCondition(JsonObject condition) {
        addRenamedFields(condition);
        addKind(condition);
    }

    public static void addToRound(JsonObject round, Optional<Rule> rule) {
        round.addProperty("oldRule", rule.map(LegacyFieldNames::numberOf).orElse(""));
    }

    static void addToAudit(JsonObject audit, Rule rule) {
        audit.addProperty("oldRule", numberOf(rule));
        String outcome = audit.get("outcome").getAsString();
        audit.addProperty("oldOutcome", outcome + ": " + audit.get("detail").getAsString());
    }

    private static void addRenamedFields(JsonObject json) {
        FIELDS.forEach((name, oldName) -> {
            if (json.has(name)) {
                json.add(oldName, json.get(name));
            }
        });
    }

    private static void addKind(JsonObject json) {
        String kind = json.get("kind").getAsString();
        json.addProperty("oldKind", KINDS.getOrDefault(kind, kind));
    }
}
