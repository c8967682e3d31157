package io.etcdaws.membership.rules.comparison;

import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.comparison.MemberDataComparison.Reading;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.tag.LastAgreement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Builds comparisons from one word for each voter, such as {@code a=1 b=1 c=2}. */
public final class Comparisons {
    private Comparisons() {}

    /** After the hash, {@code @} means another compaction, and {@code v} another version. {@code +} is a received database, and {@code ?} unknown metrics. Without a hash, it is silent. */
    public static MemberDataComparison of(String words) {
        return of(words, Optional.empty());
    }

    /** All voters are witnesses. */
    public static MemberDataComparison of(List<Member> voters, List<Reading> readings) {
        return new MemberDataComparison(
                voters,
                readings,
                Map.of(),
                new Witnesses(
                        assumed(voters), ids(voters).stream().collect(Collectors.toMap(it -> it, _ -> "")), List.of()));
    }

    private static LastAgreement assumed(List<Member> voters) {
        return LastAgreement.assumed(new ClusterId(0xc1), ids(voters));
    }

    private static List<MemberId> ids(List<Member> members) {
        return members.stream().map(Member::id).toList();
    }

    public static MemberDataComparison of(String words, Optional<LastAgreement> last) {
        Map<MemberId, String> received = new HashMap<>();
        List<Member> voters = new ArrayList<>();
        List<Reading> readings = new ArrayList<>();
        Map<Member, String> unread = new HashMap<>();
        for (String word : words.split(" ", -1)) {
            Member member = member(word.charAt(0));
            voters.add(member);
            if (word.length() == 1) {
                unread.put(member, "it does not answer");
            } else {
                EtcdVersion version = new EtcdVersion(3, word.endsWith("v") ? 7 : 6);
                readings.add(Reading.ofHash(member, version, 20, word.endsWith("@") ? 15 : 10, word.charAt(2) - '0'));
                if (!word.endsWith("?")) {
                    received.put(member.id(), word.endsWith("+") ? "db" : "");
                }
            }
        }
        return new MemberDataComparison(
                voters, readings, unread, new Witnesses(last.orElseGet(() -> assumed(voters)), received, List.of()));
    }

    static Member member(char letter) {
        return Scene.running("" + letter, letter + " leader").view().members().getFirst();
    }

    static String letters(List<Member> members) {
        return members.stream()
                .map(it -> it.name().substring(it.name().length() - 1))
                .collect(Collectors.joining());
    }
}
