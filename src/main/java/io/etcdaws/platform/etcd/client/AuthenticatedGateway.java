package io.etcdaws.platform.etcd.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.client.MemberTokens.Token;
import io.etcdaws.platform.etcd.credentials.Credentials.Login;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Sends requests to a member's JSON gateway with a token that the member accepts.
 *
 * @param prefix of all paths, such as {@code /v3}
 */
record AuthenticatedGateway(TimedRequestSequence requests, String baseUrl, String prefix) {
    /** After this time without an answer, a login shows whether the token is from another cluster. */
    private static final Duration LATE = Duration.ofMillis(500);

    private static final String LOGIN = "/auth/authenticate";

    /** Whether a call has failed because its login ran out of time, here or in etcd. */
    static boolean isUnansweredLogin(EtcdException failure) {
        return failure.detail().contains(LOGIN)
                && (failure.kind() == EtcdException.Kind.TIMED_OUT || failure.kind() == EtcdException.Kind.UNDECIDED);
    }

    /** Logs in or takes another token if etcd requires it, and tries again. Fails if etcd refuses the request. */
    CompletionStage<HttpReply> call(String path, EtcdJson request) {
        Optional<Token> first = tokens().of(baseUrl);
        return postCheckingIssuer(path, request, first)
                .thenCompose(reply -> {
                    if (reply.ok() || !mayNeedToken(reply, first)) {
                        return completedFuture(reply);
                    }
                    // Nothing was done, so a retry is safe. No login in advance, because it needs a quorum.
                    if (requests.login().isPresent()) {
                        return logIn(requests.login().get()).thenCompose(token -> post(path, request, token));
                    }
                    if (EtcdErrorClassifier.needsTransaction(EtcdErrorClassifier.of(reply))) {
                        return completedFuture(reply); // The member has accepted this token's key.
                    }
                    Optional<Token> other = tokens().replace(baseUrl, first);
                    return other.isPresent() ? post(path, request, other) : completedFuture(reply);
                })
                .thenApply(HttpReply::orRefusal);
    }

    /** If etcd checks client certificates, a request without a token can count as one of the gateway's own user, who has no permissions. */
    private static boolean mayNeedToken(HttpReply refusal, Optional<Token> sent) {
        return EtcdErrorClassifier.asksForLogin(refusal)
                || (sent.isEmpty() && EtcdErrorClassifier.of(refusal).kind() == EtcdException.Kind.DENIED);
    }

    /** For many requests at once, which must not each log in. Fails if etcd refuses the present token. */
    CompletionStage<HttpReply> callWithoutLogin(String path, EtcdJson request) {
        return post(path, request, tokens().of(baseUrl)).thenApply(HttpReply::orRefusal);
    }

    /** Any HTTP status counts as an answer. */
    CompletionStage<HttpReply> postAnonymously(String path, EtcdJson request) {
        return post(path, request, Optional.empty());
    }

    /** A token for calls that do not go through the gateway, if there is one or a user to log in as. */
    CompletionStage<Optional<String>> token() {
        return acceptedToken().thenApply(token -> token.map(Token::text));
    }

    private CompletionStage<Optional<Token>> acceptedToken() {
        if (requests.login().isEmpty()) {
            // After any call, the current token is one that this member accepts.
            return tokens().of(baseUrl).isEmpty()
                    ? completedFuture(Optional.empty())
                    : call("/auth/role/list", new EtcdJson()).handle((_, _) -> tokens().of(baseUrl));
        }
        return logIn(requests.login().get()).exceptionally(failure -> {
            // Without quorum nobody can log in, but a member still accepts a token that it knows.
            return Optional.of(tokens().of(baseUrl).orElseThrow(() -> EtcdException.of(failure)));
        });
    }

    /**
     * Repeats a late request if its token is from another cluster, as after a restore. etcd does not refuse such a token: it waits
     * until its log reaches the index in the token. It never carries that request out, so the repetition is safe. A signed token is
     * different: the restored cluster accepts it, so its request is only slow.
     *
     * <p>A timeout alone must not drop the token. Without quorum, it is the only way to save a snapshot.
     */
    private CompletionStage<HttpReply> postCheckingIssuer(String path, EtcdJson request, Optional<Token> token) {
        CompletionStage<HttpReply> sent = post(path, request, token);
        Optional<ClusterId> issuer = token.filter(it -> !it.isSigned()).flatMap(Token::issuer);
        if (issuer.isEmpty()) {
            return sent;
        }
        CompletableFuture<Optional<Token>> replacement = new CompletableFuture<>();
        Cancellable timer = requests.after(LATE, () -> checkIssuer(issuer.get(), replacement));
        sent.whenComplete((_, _) -> {
            timer.cancel();
            replacement.complete(Optional.empty());
        });
        return replacement.thenCompose(other -> other.isPresent() ? post(path, request, other) : sent);
    }

    /** Completes the replacement if the member now belongs to another cluster. In any case, later requests use the new token. */
    private void checkIssuer(ClusterId issuer, CompletableFuture<Optional<Token>> replacement) {
        if (tokens().beginCheck(baseUrl)) {
            logIn(requests.login().orElseThrow()).whenComplete((token, failure) -> {
                tokens().endCheck(baseUrl);
                if (failure == null
                        && token.isPresent()
                        && !token.get().issuer().equals(Optional.of(issuer))) {
                    replacement.complete(token);
                }
            });
        }
    }

    /**
     * Empty if authentication is off. etcd 3.4 then refuses the token of an earlier login.
     *
     * <p>A learner refuses logins, and knows only the tokens in its own log. So it needs a new token from another member.
     */
    private CompletionStage<Optional<Token>> logIn(Login as) {
        return authenticate(as)
                .thenCompose(reply -> {
                    Optional<String> other = tokens().lastAnsweringExcept(baseUrl);
                    return !reply.ok()
                                    && EtcdErrorClassifier.of(reply).kind() == EtcdException.Kind.LEARNER
                                    && other.isPresent()
                            ? new AuthenticatedGateway(requests, other.get(), prefix).authenticate(as)
                            : completedFuture(reply);
                })
                .thenApply(reply -> {
                    if (EtcdErrorClassifier.isAuthenticationOff(reply)) {
                        tokens().forget(baseUrl);
                        return Optional.empty();
                    }
                    Token token = reply.orRefusal()
                            .readJson(answer -> new Token(
                                    answer.text("token"),
                                    Optional.of(new ClusterId(
                                            answer.object("header").unsigned("cluster_id")))));
                    tokens().use(baseUrl, token);
                    return Optional.of(token);
                });
    }

    private CompletionStage<HttpReply> authenticate(Login as) {
        return postAnonymously(LOGIN, new EtcdJson().put("name", as.username()).put("password", as.password()));
    }

    private CompletionStage<HttpReply> post(String path, EtcdJson body, Optional<Token> token) {
        HttpRequest request = body.asBodyOf(HttpRequest.POST(prefix + path));
        // etcd rejects a token with "Bearer" before it.
        Optional<RawHeader> header = token.map(it -> RawHeader.create("Authorization", it.text()));
        return requests.send(baseUrl, header.map(request::addHeader).orElse(request))
                .thenApply(reply -> {
                    tokens().noteAnswerOf(baseUrl);
                    return reply;
                });
    }

    private MemberTokens tokens() {
        return requests.connections().tokens();
    }
}
