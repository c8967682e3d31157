package io.etcdaws.platform.etcd.client;

import io.etcdaws.model.etcd.ClusterId;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The token for each member, by the URL of its gateway. Two members may belong to different clusters, so they share no token of a login. Thread-safe. */
final class MemberTokens {
    private static final int MOST_MEMBERS = 200;

    /**
     * What a request sends in place of a password.
     *
     * @param issuer the cluster that answered the login; empty for a token from {@code etcd.token-file}
     */
    record Token(String text, Optional<ClusterId> issuer) {
        /** A JWT has three parts, and a simple token has two. */
        boolean isSigned() {
            return text.indexOf('.') != text.lastIndexOf('.');
        }

        @Override
        public String toString() {
            return "token"; // no secrets
        }
    }

    private final List<Token> fromFile;

    /** The member that was asked longest ago comes first. */
    private final Map<String, Token> byMember = new LinkedHashMap<>(16, 0.75f, true);

    private final Set<String> checking = new HashSet<>();

    /** The last two members that have answered, the latest first. */
    private List<String> answering = List.of();

    MemberTokens(List<String> fromFile) {
        this.fromFile =
                fromFile.stream().map(it -> new Token(it, Optional.empty())).toList();
    }

    synchronized Optional<Token> of(String member) {
        return Optional.ofNullable(byMember.get(member))
                .or(() -> fromFile.stream().findFirst());
    }

    synchronized void use(String member, Token accepted) {
        byMember.put(member, accepted);
        if (byMember.size() > MOST_MEMBERS) {
            byMember.remove(byMember.keySet().iterator().next());
        }
    }

    synchronized void forget(String member) {
        byMember.remove(member);
    }

    /**
     * Uses another token of the file in place of one that a member refused; empty if there is none. While etcd's key for tokens is
     * replaced, a member accepts either that of the old key or that of the new one.
     */
    Optional<Token> replace(String member, Optional<Token> refused) {
        Optional<Token> other =
                fromFile.stream().filter(it -> !Optional.of(it).equals(refused)).findFirst();
        other.ifPresent(it -> use(member, it));
        return other;
    }

    synchronized void noteAnswerOf(String member) {
        answering = Stream.concat(Stream.of(member), lastAnsweringExcept(member).stream())
                .toList();
    }

    /** Where to log in for a learner, which refuses logins. */
    synchronized Optional<String> lastAnsweringExcept(String member) {
        return answering.stream().filter(it -> !it.equals(member)).findFirst();
    }

    /** Returns false if this member's token is being checked already. A login is expensive, so a slow member must not get many at once. */
    synchronized boolean beginCheck(String member) {
        return checking.add(member);
    }

    synchronized void endCheck(String member) {
        checking.remove(member);
    }
}
