package io.etcdaws.membership.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.CompleteLifecycle;
import io.etcdaws.membership.rules.decision.Decision.Converged;
import io.etcdaws.membership.rules.decision.Decision.HoldLifecycle;
import io.etcdaws.membership.rules.decision.Decision.TransferLeadership;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Decision.WaitForOtherNode;
import io.etcdaws.membership.rules.decision.Decision.WritePeersFile;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.MembershipChange.Add;
import io.etcdaws.model.MembershipChange.Update;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.InitialCluster.Entry;
import io.etcdaws.model.etcd.MemberId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the parts of a decision, and formats it for comparison. */
public final class Decisions {
    private static final Pattern BETWEEN_WORDS = Pattern.compile("(?<=[a-z])(?=[A-Z])");
    private static final Map<Class<?>, String> IN_WORDS = new ConcurrentHashMap<>();

    private Decisions() {}

    /** The kind of decision, such as {@code write new} or {@code wait for others}. */
    public static String kind(Decision decision) {
        if (decision instanceof WritePeersFile write) {
            return write.content().proxy()
                    ? "write proxy"
                    : "write " + write.content().state().name().toLowerCase(Locale.ROOT);
        }
        if (decision instanceof Wait wait) {
            return switch (wait.until()) {
                case TIME_PASSES -> "wait for time";
                case OTHERS_ACT -> "wait for others";
                case SAFE -> "wait until safe";
            };
        }
        if (decision instanceof CompleteLifecycle complete) {
            return "complete " + complete.transition().name().toLowerCase(Locale.ROOT);
        }
        if (decision instanceof HoldLifecycle hold) {
            return "hold " + hold.transition().name().toLowerCase(Locale.ROOT);
        }
        return inWords(decision.getClass());
    }

    /** The name of a class, such as {@code keep peers file}. */
    public static String inWords(Class<?> type) {
        return IN_WORDS.computeIfAbsent(
                type,
                _ -> BETWEEN_WORDS.matcher(type.getSimpleName()).replaceAll(" ").toLowerCase(Locale.ROOT));
    }

    /** The content of the peers file, if the decision has any. */
    public static Optional<InitialCluster> content(Decision decision) {
        if (decision instanceof WritePeersFile write) {
            return Optional.of(write.content());
        }
        return decision instanceof Converged converged ? Optional.of(converged.content()) : Optional.empty();
    }

    /** The entries of the file that is written, if one is. */
    public static List<Entry> file(Decision decision) {
        return content(decision).map(InitialCluster::entries).orElse(List.of());
    }

    /** The change that this node or another one makes. */
    public static Optional<MembershipChange> change(Decision decision) {
        if (decision instanceof ChangeMembership made) {
            return Optional.of(made.change());
        }
        return decision instanceof WaitForOtherNode left ? Optional.of(left.change()) : Optional.empty();
    }

    public static Optional<String> waitingFor(Decision decision) {
        if (decision instanceof Wait wait) {
            return Optional.of(wait.waitingFor());
        }
        return decision instanceof HoldLifecycle hold ? Optional.of(hold.waitingFor()) : Optional.empty();
    }

    /** Formats a decision, with members as letters; see {@link Lines}. */
    static String format(Decision decision) {
        if (decision instanceof ChangeMembership change) {
            return format(change.change());
        }
        if (decision instanceof WaitForOtherNode left) {
            return "leave to " + letter(left.to().id()) + ": " + format(left.change());
        }
        if (decision instanceof TransferLeadership move) {
            return "transfer leadership to " + letter(move.to().id());
        }
        return decision instanceof WriteTag write ? "write tag " + write.tag() : kind(decision);
    }

    public static void assertDecides(String expected, Scene scene) {
        Decision decision = scene.decide();
        assertEquals(expected, format(decision), explanation(decision));
    }

    /** Also checks the rule, and a part of the text shown to operators. */
    public static void assertDecides(String rule, String expected, String reason, Scene scene) {
        Decision decision = scene.decide();
        String text = explanation(decision);
        assertEquals(rule + ": " + expected, decision.reason().rule() + ": " + format(decision), text);
        assertTrue(text.contains(reason), text);
    }

    /** Checks the entries of the peers file, such as {@code a b etcd1=http://10.0.0.3:2380}. */
    public static void assertFile(String entries, Scene scene) {
        assertEquals(Stream.of(entries.split(" ")).map(Scenario::fileEntry).toList(), file(scene.decide()));
    }

    private static String format(MembershipChange change) {
        if (change instanceof Add) {
            return change.toString();
        }
        String member = change.changedMember().map(Decisions::letter).orElseThrow();
        return change.kind() + " " + member + (change instanceof Update update ? " to " + update.peerUrl() : "");
    }

    private static String letter(MemberId id) {
        return String.valueOf((char) ('a' + id.value() - 1));
    }

    /** All the text that a decision shows to operators. */
    public static String explanation(Decision decision) {
        String waiting =
                waitingFor(decision).map(event -> "waiting for " + event).orElse("");
        String evidence = String.join("\n", decision.reason().evidence());
        return String.join(
                "\n", decision.reason().why(), waiting, decision.fix().toString(), evidence);
    }
}
