package io.etcdaws.membership.rules.comparison;

import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.comparison.MemberDataComparison.Reading;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.Member;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Builds comparisons from one word for each voter, such as {@code a=1 b=1 c=2}. */
public final class Comparisons {
    private Comparisons() {}

    /** After the hash, {@code @} means another compaction, and {@code v} another version. Without a hash, it is silent. */
    public static MemberDataComparison of(String words) {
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
            }
        }
        return new MemberDataComparison(voters, readings, unread);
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
