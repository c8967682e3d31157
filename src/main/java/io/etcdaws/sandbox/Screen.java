package io.etcdaws.sandbox;

import io.etcdaws.sandbox.Machine.EtcdState;
import io.etcdaws.sandbox.NodeSight.PastRound;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Formats the state as text. */
final class Screen {
    private static final String INDENT = " ".repeat(6);
    private static final String COMMANDS =
            "help  quit  kill|hang|resume|wipe|cut|heal|terminate|lose N  add  capacity N  refresh  log N  show";
    private static final String ABOUT = "etcd-aws sandbox: group ";

    private static final int WIDE = 110;

    /** The timeline has priority over the reasons. */
    private static final int LEAST_TIMELINE = 5;

    /** Whose reasons are shown, depending on the space. */
    private static final List<Predicate<PastRound>> REASONS =
            List.of(round -> true, round -> !round.converged(), round -> false);

    static final int PAGE_FRAME = 2;

    private Screen() {}

    static List<String> state(Sight sight) {
        return state(sight, true, round -> true);
    }

    private static List<String> state(Sight sight, boolean wide, Predicate<PastRound> reasons) {
        List<String> lines = new ArrayList<>();
        lines.add(ABOUT + sight.group() + ", " + summary(sight));
        lines.add("");
        String layout = layout(sight, wide);
        lines.add(String.format(
                layout, "node", "instance", "address", "zone", "state", "etcd", "member", "last decision"));
        sight.nodes().forEach(node -> addNode(lines, node, layout, reasons));
        sight.strays()
                .forEach(member -> lines.add(INDENT + "member " + member.id() + " ("
                        + (member.name().isEmpty() ? member.address() : member.name()) + "), a " + member.role()
                        + ", has no instance"));
        return lines;
    }

    /** A narrow terminal omits the columns that the node number implies. */
    private static String layout(Sight sight, boolean wide) {
        int widest = sight.nodes().stream()
                .mapToInt(node -> lifecycle(node).length())
                .max()
                .orElse(0);
        return wide
                ? "%1$-5s %2$-11s %3$-11s %4$-5s %5$-19s %6$-9s %7$-8s %8$s"
                : "%1$-5s %5$-" + Math.max(12, widest) + "s %6$-9s %7$-8s %8$s";
    }

    /**
     * Fills a whole terminal.
     *
     * @param timeline the latest event last
     */
    static List<String> full(Sight sight, List<String> timeline, int rows, int columns) {
        List<String> tail = List.of("", COMMANDS);
        Optional<List<String>> fitting = REASONS.stream()
                .map(reasons -> state(sight, columns >= WIDE, reasons))
                .filter(state -> state.size() + 1 + LEAST_TIMELINE + tail.size() <= rows)
                .findFirst();
        List<String> lines = new ArrayList<>(fitting.orElseGet(() -> state(sight, columns >= WIDE, round -> false)));
        if (lines.get(0).length() > columns) {
            lines.set(0, summary(sight));
        }
        lines.add("");
        lines.addAll(tail);
        if (fitting.isEmpty()) {
            lines.removeIf(String::isEmpty);
        }
        int room = Math.min(timeline.size(), Math.max(0, rows - lines.size()));
        int end = lines.size() - (fitting.isPresent() ? tail.size() : 1);
        lines.addAll(end, timeline.subList(timeline.size() - room, timeline.size()));
        return lines.stream().limit(rows).map(line -> cut(line, columns)).toList();
    }

    /** The first page of a long answer. */
    static List<String> page(List<String> answer, int rows) {
        boolean whole = answer.size() <= rows - PAGE_FRAME;
        return Stream.concat(
                        answer.stream().limit(rows - (long) PAGE_FRAME),
                        Stream.of("", whole ? "(Enter: back)" : "(Enter: more, any command: back)"))
                .toList();
    }

    /** Wraps long lines between words. */
    static List<String> wrapped(List<String> lines, int columns) {
        List<String> parts = new ArrayList<>();
        for (String line : lines) {
            String left = line;
            while (left.length() > columns) {
                int space = left.lastIndexOf(' ', columns);
                int end = space > columns / 2 ? space : columns;
                parts.add(left.substring(0, end));
                left = left.substring(end).stripLeading();
            }
            parts.add(left);
        }
        return parts;
    }

    private static String cut(String line, int columns) {
        return line.length() <= columns ? line : line.substring(0, Math.max(1, columns - 1)) + "…";
    }

    private static String summary(Sight sight) {
        return sight.inService() + " of " + sight.desired() + " instances in service; etcd: " + members(sight)
                + (sight.refreshing() ? "; instance refresh" : "")
                + (sight.converged() ? "; no change needed" : "");
    }

    private static String members(Sight sight) {
        if (sight.members().isEmpty()) {
            return "no answer";
        }
        String quorum = sight.hasQuorum() ? "" : sight.isLost() ? ", QUORUM LOST FOR GOOD" : ", NO QUORUM";
        return sight.serving() + " of " + SandboxTimeline.count(sight.voters(), "voter") + " healthy" + quorum
                + (sight.hasQuorum() && !sight.hasLeader() ? ", no leader" : "");
    }

    private static void addNode(List<String> lines, NodeSight node, String layout, Predicate<PastRound> reasons) {
        Optional<PastRound> latest = node.latest();
        String zone = node.instance().zone();
        lines.add(String.format(
                        layout,
                        node.instance().number(),
                        node.instance().id(),
                        node.instance().address(),
                        zone.substring(zone.length() - 2),
                        lifecycle(node),
                        etcd(node),
                        node.member().map(MemberSight::role).orElse("-"),
                        latest.map(PastRound::what).orElse(node.machine().isPresent() ? "none yet" : "-"))
                .stripTrailing());
        latest.filter(reasons)
                .filter(decided -> !decided.why().isEmpty())
                .ifPresent(decided -> lines.add(INDENT + decided.why() + " (rule " + decided.rule() + ")"));
    }

    private static String lifecycle(NodeSight node) {
        String lifecycle = node.instance().lifecycle();
        return node.instance().inService() || !lifecycle.equals("InService") ? lifecycle : lifecycle + ", lost";
    }

    private static String etcd(NodeSight node) {
        if (node.cutOff()) {
            return "isolated";
        }
        return node.machine()
                .map(EtcdState::name)
                .map(name -> name.toLowerCase(Locale.ROOT))
                .orElse("-");
    }
}
