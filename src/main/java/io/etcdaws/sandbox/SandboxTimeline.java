package io.etcdaws.sandbox;

import io.etcdaws.health.page.TimelineEvent.Topic;
import io.etcdaws.sandbox.NodeStatus.ReportedRound;
import io.etcdaws.sandbox.aws.EmulatedInstance;
import io.etcdaws.sandbox.machine.NodeNews;
import io.etcdaws.sandbox.machine.SandboxMachine.EtcdState;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reports what has happened between two states. */
final class SandboxTimeline {
    private static final Pattern REPAIR =
            Pattern.compile("decided to (?!stop)(.+?): (.+) \\(rule (rebuild-member|set-aside-old-data)\\)");

    private static final Pattern RECOVERY = Pattern.compile(
            "(?<!resolved: )(?:the automatic recovery (?:begins on|waits)|automatic recovery: ).*?(?=\\. To fix|\\. [^.]*:$| \\(condition |$)");

    private final SandboxReporter reporter;
    private SandboxState before;
    private Quorum quorum = Quorum.NOT_YET;

    /** The ids of the members that last had quorum. */
    private Set<String> lastWithQuorum = Set.of();

    private final Map<String, ReportedRound> lastRounds = new HashMap<>();

    /** The number of the last known round, by node and start of its etcd-aws. */
    private final Map<String, Long> known = new HashMap<>();

    private enum Quorum {
        NOT_YET,
        THERE,
        LOST,
        LOST_FOR_GOOD
    }

    SandboxTimeline(SandboxReporter reporter, SandboxState before) {
        this.reporter = reporter;
        this.before = before;
    }

    void follow(SandboxState now) {
        if (now.desired() != before.desired()) {
            reporter.report(Topic.GROUP, "the group's desired capacity is " + count(now.desired(), "instance"));
        }
        now.nodes().forEach(this::tellNode);
        before.nodes().stream()
                .filter(node -> now.find(node.instance().id()).isEmpty())
                .forEach(node -> reporter.report(Topic.GROUP, node.name() + " is terminated"));
        // If no node answered, that does not mean that the members changed.
        if (!now.members().isEmpty()) {
            tellMembers(now);
            tellQuorum(now);
        }
        if (before.refreshing() && !now.refreshing()) {
            reporter.report(Topic.GROUP, "the instance refresh has finished");
        }
        if (now.converged() && !before.converged()) {
            String who = now.voters() == 1 ? "the only instance has" : "all " + now.voters() + " instances have";
            reporter.report(Topic.ETCD, "healthy: " + who + " a voter");
        }
        before = now;
    }

    /** One-shot mode repairs the data. It has no status page, so only its log tells. The same holds for the steps of a recovery. */
    void tellRepairs(NodeNews news) {
        for (String line : news.logLines().toList()) {
            Matcher repair = REPAIR.matcher(line);
            if (repair.find()) {
                String rule = repair.group(3);
                before.find(news.id())
                        .forEach(node -> reporter.report(
                                Topic.DECISION,
                                node.name() + " decided: " + repair.group(1) + " (" + rule + ")",
                                rule,
                                List.of(repair.group(2))));
            }
            recoveryIn(line)
                    .ifPresent(step -> before.find(news.id())
                            .forEach(node -> reporter.report(Topic.DECISION, node.name() + ": " + step)));
        }
    }

    /** Without advice, whose command is in the next line of the log. */
    static Optional<String> recoveryIn(String line) {
        return RECOVERY.matcher(line).results().findFirst().map(MatchResult::group);
    }

    private void tellNode(NodeState node) {
        EmulatedInstance instance = node.instance();
        Optional<NodeState> earlier = before.find(instance.id()).stream().findFirst();
        if (earlier.isEmpty()) {
            String where = " at " + instance.address() + " in " + instance.zone();
            reporter.report(Topic.GROUP, node.name() + " launched: " + instance.id() + where);
        } else if (!earlier.get().instance().lifecycle().equals(instance.lifecycle())) {
            reporter.report(Topic.GROUP, node.name() + " is " + instance.lifecycle());
        }
        node.status().rounds().forEach(round -> tellRound(node, round));
        EtcdState was = earlier.flatMap(NodeState::etcd).orElse(EtcdState.DOWN);
        node.etcd()
                .filter(is -> is != was)
                .ifPresent(is -> reporter.report(Topic.ETCD, node.name() + ": etcd " + describe(was, is)));
    }

    private static String describe(EtcdState was, EtcdState is) {
        return switch (is) {
            case DOWN -> "stopped";
            case HANGS -> "hangs";
            case RUNS -> was == EtcdState.HANGS ? "answers again" : "started";
        };
    }

    /** Only decisions that differ from the previous round. */
    private void tellRound(NodeState node, ReportedRound round) {
        String start = node.name() + ", start " + node.starts();
        if (round.number() <= known.getOrDefault(start, 0L)) {
            return;
        }
        known.put(start, round.number());
        ReportedRound last = lastRounds.put(node.name(), round);
        if (last == null || !last.decidesLike(round)) {
            String rule = round.rule().isEmpty() ? "" : " (" + round.rule() + ")";
            String text = node.name() + " decided: " + round.what() + rule;
            reporter.report(Topic.DECISION, text, round.rule(), node.status().evidence(round));
        }
    }

    private void tellMembers(SandboxState now) {
        Map<String, MemberState> gone = new LinkedHashMap<>();
        before.members().forEach(member -> gone.put(member.id(), member));
        for (MemberState member : now.members()) {
            MemberState earlier = gone.remove(member.id());
            if (earlier == null || !earlier.role().equals(member.role())) {
                boolean stepsDown = earlier != null && earlier.leader() && member.isVoter();
                tellMember(now, member, stepsDown ? "is no longer the leader" : "is " + withArticle(member.role()));
            }
        }
        gone.values().forEach(member -> tellMember(before, member, "has left the cluster"));
    }

    private void tellMember(SandboxState state, MemberState member, String what) {
        List<NodeState> nodes = state.find(member.nameOrAddress());
        String name = nodes.isEmpty() ? member.nodeName() : nodes.getFirst().name();
        reporter.report(Topic.ETCD, "member " + member.id() + " (" + name + ") " + what);
    }

    private void tellQuorum(SandboxState now) {
        Quorum was = quorum;
        Set<String> members = now.members().stream().map(MemberState::id).collect(Collectors.toSet());
        if (now.hasQuorum()) {
            quorum = Quorum.THERE;
            lastWithQuorum = members;
        } else if (!Collections.disjoint(members, lastWithQuorum)) {
            // A cluster that forms, or that was just restored, has had no quorum to lose.
            quorum = now.isLost() ? Quorum.LOST_FOR_GOOD : Quorum.LOST;
        }
        if (quorum != was && was != Quorum.NOT_YET) {
            reporter.report(Topic.ALERT, describeQuorum(now));
        }
    }

    private static String describeQuorum(SandboxState now) {
        if (now.hasQuorum()) {
            return "the cluster has regained its quorum";
        }
        String needed = " of " + count(now.voters(), "voter") + ", and quorum requires " + now.quorum();
        return now.isLost()
                ? "the quorum is lost for good, so a snapshot must be restored: an instance exists for only "
                        + now.votersWithInstance() + needed
                : "the cluster has lost its quorum: etcd serves on " + now.serving() + needed;
    }

    static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    private static String withArticle(String role) {
        return role.equals("leader") ? "the leader" : role.equals("added") ? "added but not started" : "a " + role;
    }
}
