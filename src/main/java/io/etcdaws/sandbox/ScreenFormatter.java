package io.etcdaws.sandbox;

import io.etcdaws.sandbox.NodeStatus.ReportedRound;
import io.etcdaws.sandbox.aws.EmulatedInstance;
import io.etcdaws.sandbox.machine.SandboxMachine.EtcdState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Formats the state as text. */
final class ScreenFormatter {
    private static final String INDENT = " ".repeat(6);
    private static final String COMMANDS =
            "help  quit  status  kill|hang|resume|wipe|cut|heal|terminate|lose N  add  capacity N  refresh  log N  show";
    private static final String ABOUT = "etcd-aws sandbox: group ";

    private static final int WIDE = 110;

    /** The timeline has priority over the reasons. */
    private static final int LEAST_TIMELINE = 5;

    /** Whose reasons are shown, depending on the space. */
    private static final List<Predicate<ReportedRound>> REASONS =
            List.of(_ -> true, round -> !round.converged(), _ -> false);

    static final int PAGE_FRAME = 2;

    private ScreenFormatter() {}

    static List<String> state(SandboxState state) {
        return state(state, true, _ -> true);
    }

    private static List<String> state(SandboxState state, boolean wide, Predicate<ReportedRound> reasons) {
        List<String> lines = new ArrayList<>();
        lines.add(ABOUT + Sandbox.GROUP + ", " + summary(state));
        lines.add("");
        String layout = layout(state, wide);
        lines.add(String.format(
                layout, "node", "instance", "address", "zone", "state", "etcd", "member", "last decision"));
        state.nodes().forEach(node -> addNode(lines, node, layout, reasons));
        for (MemberState member : state.strays()) {
            String name = member.id() + " (" + member.nameOrAddress() + ")";
            lines.add(INDENT + "member " + name + ", a " + member.role() + ", has no instance");
        }
        return lines;
    }

    /** A narrow terminal omits the columns that the node number implies. */
    private static String layout(SandboxState state, boolean wide) {
        int widest = state.nodes().stream()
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
    static List<String> full(SandboxState state, List<String> timeline, int rows, int columns) {
        List<String> tail = List.of("", COMMANDS);
        Optional<List<String>> fitting = REASONS.stream()
                .map(reasons -> state(state, columns >= WIDE, reasons))
                .filter(table -> table.size() + 1 + LEAST_TIMELINE + tail.size() <= rows)
                .findFirst();
        List<String> lines = new ArrayList<>(fitting.orElseGet(() -> state(state, columns >= WIDE, _ -> false)));
        if (lines.getFirst().length() > columns) {
            lines.set(0, summary(state));
        }
        lines.add("");
        lines.addAll(tail);
        if (fitting.isEmpty()) {
            lines.removeIf(String::isEmpty);
        }
        int room = Math.clamp(rows - lines.size(), 0, timeline.size());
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

    private static String summary(SandboxState state) {
        return state.inService() + " of " + state.desired() + " instances in service; etcd: " + members(state)
                + (state.refreshing() ? "; instance refresh" : "")
                + (state.converged() ? "; no change needed" : "");
    }

    private static String members(SandboxState state) {
        if (state.members().isEmpty()) {
            return "no answer";
        }
        String quorum = state.hasQuorum() ? "" : state.isLost() ? ", QUORUM LOST FOR GOOD" : ", NO QUORUM";
        return state.serving() + " of " + SandboxTimeline.count(state.voters(), "voter") + " healthy" + quorum
                + (state.hasQuorum() && !state.hasLeader() ? ", no leader" : "");
    }

    private static void addNode(List<String> lines, NodeState node, String layout, Predicate<ReportedRound> reasons) {
        Optional<ReportedRound> latest = node.latest();
        EmulatedInstance it = node.instance();
        String zone = it.zone().substring(it.zone().length() - 2);
        String role = node.member().map(MemberState::role).orElse("-");
        String what = latest.map(ReportedRound::what).orElse(node.etcd().isPresent() ? "none yet" : "-");
        lines.add(layout.formatted(it.number(), it.id(), it.address(), zone, lifecycle(node), etcd(node), role, what));
        latest.filter(reasons)
                .filter(decided -> !decided.why().isEmpty())
                .ifPresent(decided -> lines.add(INDENT + decided.why() + " (rule " + decided.rule() + ")"));
    }

    private static String lifecycle(NodeState node) {
        return node.instance().lifecycle() + (node.isLost() ? ", lost" : "");
    }

    private static String etcd(NodeState node) {
        String state = node.etcd().map(EtcdState::name).orElse("-");
        return node.isolated() ? "isolated" : state.toLowerCase(Locale.ROOT);
    }
}
