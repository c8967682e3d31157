package io.etcdaws.sandbox;

import io.etcdaws.sandbox.Machine.EtcdState;
import io.etcdaws.sandbox.NodeSight.PastRound;
import io.etcdaws.view.Event.Topic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds out what has happened between two states. */
final class SandboxTimeline {
    private Sight before;
    private Quorum quorum = Quorum.NOT_YET;
    private final Map<String, PastRound> lastRounds = new HashMap<>();

    private enum Quorum {
        NOT_YET,
        THERE,
        LOST,
        LOST_FOR_GOOD
    }

    SandboxTimeline(Sight before) {
        this.before = before;
    }

    List<News> follow(Sight now) {
        List<News> news = new ArrayList<>();
        if (now.desired() != before.desired()) {
            news.add(News.of(Topic.GROUP, "the group's desired capacity is " + count(now.desired(), "instance")));
        }
        now.nodes().forEach(node -> tell(node, sameOf(before, node), news));
        before.nodes().stream()
                .filter(node -> sameOf(now, node).isEmpty())
                .forEach(node -> news.add(News.of(Topic.GROUP, node.name() + " is terminated")));
        tellMembers(now, news);
        tellQuorum(now, news);
        if (before.refreshing() && !now.refreshing()) {
            news.add(News.of(Topic.GROUP, "the instance refresh has finished"));
        }
        if (now.converged() && !before.converged()) {
            news.add(News.of(
                    Topic.ETCD,
                    now.voters() == 1
                            ? "healthy: the only instance has a voter"
                            : "healthy: all " + now.voters() + " instances have a voter"));
        }
        before = now;
        return news;
    }

    private static Optional<NodeSight> sameOf(Sight sight, NodeSight node) {
        return sight.nodes().stream()
                .filter(other -> other.instance().number() == node.instance().number())
                .findFirst();
    }

    private void tell(NodeSight node, Optional<NodeSight> earlier, List<News> news) {
        String lifecycle = node.instance().lifecycle();
        if (earlier.isEmpty()) {
            news.add(News.of(
                    Topic.GROUP,
                    node.name() + " launched: " + node.instance().id() + " at "
                            + node.instance().address() + " in "
                            + node.instance().zone()));
        } else if (!earlier.get().instance().lifecycle().equals(lifecycle)) {
            news.add(News.of(Topic.GROUP, node.name() + " is " + lifecycle));
        }
        tellRounds(node, news);
        EtcdState was = earlier.flatMap(NodeSight::machine).orElse(EtcdState.DOWN);
        node.machine()
                .filter(is -> is != was)
                .ifPresent(is -> news.add(News.of(Topic.ETCD, node.name() + ": etcd " + words(was, is))));
    }

    private static String words(EtcdState was, EtcdState is) {
        return switch (is) {
            case DOWN -> "stopped";
            case HANGS -> "hangs";
            case RUNS -> was == EtcdState.HANGS ? "answers again" : "started";
        };
    }

    /** Only decisions that differ from the previous round. */
    private void tellRounds(NodeSight node, List<News> news) {
        for (PastRound round : node.rounds()) {
            PastRound last = lastRounds.get(node.instance().id());
            boolean known = last != null && last.start() == round.start() && last.number() >= round.number();
            if (!known) {
                if (last == null || !last.decidesLike(round)) {
                    news.add(decision(node, round));
                }
                lastRounds.put(node.instance().id(), round);
            }
        }
    }

    private static News decision(NodeSight node, PastRound round) {
        return new News(
                Topic.DECISION,
                node.name() + " decided: " + round.what() + (round.rule().isEmpty() ? "" : " (" + round.rule() + ")"),
                round.rule(),
                Stream.concat(Stream.of(round.why()).filter(why -> !why.isEmpty()), round.evidence().stream())
                        .toList());
    }

    private void tellMembers(Sight now, List<News> news) {
        Map<String, MemberSight> had = byId(before);
        Map<String, MemberSight> has = byId(now);
        if (has.isEmpty()) {
            return; // no node answered, which does not mean that the members changed
        }
        has.forEach((id, member) -> {
            MemberSight earlier = had.get(id);
            if (earlier == null || !earlier.role().equals(member.role())) {
                boolean stepsDown = earlier != null && earlier.leader() && member.isVoter();
                news.add(News.of(
                        Topic.ETCD,
                        "member " + id + " (" + named(now, member) + ") is "
                                + (stepsDown ? "no longer the leader" : withArticle(member.role()))));
            }
        });
        had.forEach((id, member) -> {
            if (!has.containsKey(id)) {
                news.add(News.of(Topic.ETCD, "member " + id + " (" + named(before, member) + ") has left the cluster"));
            }
        });
    }

    private void tellQuorum(Sight now, List<News> news) {
        if (now.members().isEmpty()) {
            return; // no node answered
        }
        Quorum was = quorum;
        quorum = quorum(now);
        if (quorum != was) {
            words(was, now).ifPresent(text -> news.add(News.of(Topic.ALERT, text)));
        }
    }

    private Quorum quorum(Sight now) {
        if (now.hasQuorum() || quorum == Quorum.NOT_YET) {
            return now.hasQuorum() ? Quorum.THERE : Quorum.NOT_YET;
        }
        return now.isLost() ? Quorum.LOST_FOR_GOOD : Quorum.LOST;
    }

    private Optional<String> words(Quorum was, Sight now) {
        String needed = " of " + count(now.voters(), "voter") + ", and " + now.quorum() + " are a quorum";
        return switch (quorum) {
            case NOT_YET -> Optional.empty();
            case THERE -> was == Quorum.NOT_YET ? Optional.empty() : Optional.of("the cluster has regained its quorum");
            case LOST -> Optional.of("the cluster has lost its quorum: etcd serves on " + now.serving() + needed);
            case LOST_FOR_GOOD ->
                Optional.of("the quorum is lost for good, so a snapshot must be restored: instances are left for "
                        + now.votersWithInstance() + needed);
        };
    }

    static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    private static Map<String, MemberSight> byId(Sight sight) {
        Map<String, MemberSight> members = new HashMap<>();
        sight.members().forEach(member -> members.put(member.id(), member));
        return members;
    }

    private static String named(Sight sight, MemberSight member) {
        return sight.nodes().stream()
                .filter(node -> node.member()
                        .filter(it -> Objects.equals(it.id(), member.id()))
                        .isPresent())
                .map(NodeSight::name)
                .findFirst()
                .orElse(member.name().isEmpty() ? member.address() : member.name());
    }

    private static String withArticle(String role) {
        return role.equals("leader") ? "the leader" : role.equals("added") ? "added but not started" : "a " + role;
    }
}
