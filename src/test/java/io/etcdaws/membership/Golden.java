package io.etcdaws.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.Decision.ChangeMembership;
import io.etcdaws.membership.Decision.CompleteLifecycle;
import io.etcdaws.membership.Decision.Converged;
import io.etcdaws.membership.Decision.HoldLifecycle;
import io.etcdaws.membership.Decision.LeaveToOther;
import io.etcdaws.membership.Decision.Refuse;
import io.etcdaws.membership.Decision.TransferLeadership;
import io.etcdaws.membership.Decision.Wait;
import io.etcdaws.membership.Decision.WriteMark;
import io.etcdaws.membership.Decision.WritePeersFile;
import io.etcdaws.membership.InitialCluster.Entry;
import io.etcdaws.membership.MembershipChange.Add;
import io.etcdaws.membership.MembershipChange.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Formats a decision for comparison. */
final class Golden {
    private Golden() {}

    /** The kind of decision, such as {@code write new} or {@code wait for others}. */
    static String kind(Decision decision) {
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
        String name = decision.getClass().getSimpleName();
        return name.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
    }

    /** The content of the peers file, if the decision has any. */
    static Optional<InitialCluster> content(Decision decision) {
        if (decision instanceof WritePeersFile write) {
            return Optional.of(write.content());
        }
        return decision instanceof Converged converged ? Optional.of(converged.content()) : Optional.empty();
    }

    /** The entries of the file that is written, if one is. */
    static List<String> file(Decision decision) {
        return content(decision).stream()
                .flatMap(content -> content.entries().stream())
                .map(Entry::toString)
                .toList();
    }

    /** Formats a decision, with members as letters; see {@link Lines}. */
    static String decision(Decision decision) {
        if (decision instanceof ChangeMembership change) {
            return change(change.change());
        }
        if (decision instanceof LeaveToOther left) {
            return "leave to " + letter(left.to()) + ": " + change(left.change());
        }
        if (decision instanceof TransferLeadership move) {
            return "transfer leadership to " + letter(move.to());
        }
        return decision instanceof WriteMark write ? "write mark " + write.mark() : kind(decision);
    }

    static void assertDecides(String expected, Scene scene) {
        Decision decision = scene.decide();
        assertEquals(expected, decision(decision), told(decision));
    }

    private static String change(MembershipChange change) {
        if (change instanceof Add) {
            return change.toString();
        }
        String member = change.changedMember().map(Golden::letter).orElseThrow();
        return change.kind() + " " + member + (change instanceof Update update ? " to " + update.peerUrl() : "");
    }

    private static String letter(Member member) {
        return letter(member.id());
    }

    private static String letter(MemberId id) {
        return String.valueOf((char) ('a' + id.value() - 1));
    }

    /** All the text that a decision shows to operators. */
    static String told(Decision decision) {
        List<String> told = new ArrayList<>();
        told.add(decision.reason().why());
        if (decision instanceof Wait wait) {
            told.add("waiting for " + wait.waitingFor());
            told.add(wait.wayOut());
        }
        if (decision instanceof HoldLifecycle hold) {
            told.add("waiting for " + hold.waitingFor());
            told.add(hold.wayOut());
        }
        if (decision instanceof Refuse refuse) {
            told.add(refuse.wayOut());
        }
        told.addAll(decision.reason().evidence());
        return String.join("\n", told);
    }
}
