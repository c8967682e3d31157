package io.etcdaws.platform.etcd.client;

import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import java.util.List;
import java.util.stream.Stream;

/** Recognizes etcd's errors by their messages, because the HTTP status differs between versions. */
final class EtcdErrorClassifier {
    /** An error that has one of these texts in its message, and the hint that is added to it. */
    private record Known(Kind kind, String hint, List<String> texts) {}

    private static final String NO_LOGIN =
            " (etcd requires a login: set ETCD_AWS_ETCD_USERNAME and ETCD_AWS_ETCD_PASSWORD_FILE to a user with the"
                    + " root role, or ETCD_AWS_ETCD_TOKEN_FILE)";
    private static final String NOT_ROOT = " (the etcd user needs the root role)";
    private static final String NO_SPACE = " (delete and compact keys, or raise --quota-backend-bytes; see "
            + ManualPage.RUNBOOKS.section("The database is nearly full") + ")";
    private static final String NOT_ALL_CONNECTED =
            " (etcd changes its members only after all of them were connected for 5 s)";
    private static final String CLUSTER_TOO_OLD =
            " (etcd enables its v3 API when all members run 3.0 or later; if they do, restart this one)";
    private static final String KEY_USAGE =
            " (etcd's JSON gateway cannot call etcd itself. Unless etcd is stopping, its server certificate also needs the extended key usage"
                    + " clientAuth, or set --client-cert-file)";

    private static final String OWN_PROXY =
            " (if etcd has the variable HTTPS_PROXY, add the addresses at which it listens to its NO_PROXY, and restart it)";

    /** What follows these words is the answer of the proxy, often a whole web page. */
    private static final String PROXY_REFUSES = "failed to do connect handshake";

    private static final String COMMON_NAME =
            " (with authentication, etcd's JSON gateway refuses a client certificate that has a common name: give etcd-aws a certificate without one, and a login)";

    private static final String WRONG_LOGIN =
            " (correct ETCD_AWS_ETCD_USERNAME, or the password in ETCD_AWS_ETCD_PASSWORD_FILE)";

    /** When etcd rejects the certificate of its own gateway, a race decides which of these the gateway sees. */
    private static final List<String> GATEWAY_CUT_OFF = List.of(
            "connection closed",
            "connection error",
            "transport is closing",
            "broken pipe",
            "connection reset by peer",
            "use of closed network connection",
            "tls: bad certificate");

    private static final List<String> NO_USER = List.of("user name is empty");

    private static final List<String> OLD_TOKEN = List.of("invalid auth token", "revision of auth store is old");

    /** The more specific texts first. */
    private static final List<Known> KNOWN = List.of(
            new Known(Kind.DUPLICATE_URL, "", List.of("Peer URLs already exists", "peerURL exists")),
            // The id depends on URL, token and second, so another node has added the same member.
            new Known(Kind.DUPLICATE_URL, "", List.of("membership: ID exists", "member ID already exist")),
            new Known(Kind.INVALID, "", List.of("given member URLs are invalid")),
            new Known(Kind.NOT_FOUND, "", List.of("member not found", "No such member", "Member permanently removed")),
            new Known(Kind.NOT_FOUND, "", List.of("requested lease not found")),
            new Known(Kind.NOT_NOW, NOT_ALL_CONNECTED, List.of("unhealthy cluster")),
            new Known(Kind.NOT_NOW, "", List.of("not enough started members", "too many requests")),
            new Known(Kind.TOO_MANY_LEARNERS, "", List.of("too many learner members")),
            new Known(Kind.NOT_NOW, "", List.of("in sync with leader")),
            new Known(Kind.NOT_NOW, "", List.of("etcdserver: not leader", "bad leader transferee")),
            new Known(Kind.NO_SPACE, NO_SPACE, List.of("database space exceeded")),
            new Known(Kind.CORRUPT, "", List.of("corrupt cluster")),
            new Known(Kind.NOT_A_LEARNER, "", List.of("can only promote a learner member")),
            new Known(Kind.LEARNER, "", List.of("rpc not supported for learner")),
            new Known(Kind.DENIED, NO_LOGIN, NO_USER),
            new Known(Kind.DENIED, COMMON_NAME, List.of("CommonName of client")),
            new Known(Kind.DENIED, "", OLD_TOKEN),
            new Known(Kind.DENIED, NOT_ROOT, List.of("permission denied")),
            new Known(Kind.DENIED, WRONG_LOGIN, List.of("authentication failed")),
            new Known(Kind.DENIED, "", List.of("Insufficient credentials")),
            new Known(Kind.NOT_CAPABLE, CLUSTER_TOO_OLD, List.of("etcdserver: not capable")),
            new Known(Kind.GATEWAY, OWN_PROXY, List.of("Error while dialing")),
            new Known(Kind.GATEWAY, KEY_USAGE, GATEWAY_CUT_OFF));

    private EtcdErrorClassifier() {}

    /** The reason in a reply without success. */
    static EtcdException of(HttpReply reply) {
        String message = message(reply);
        Known error = KNOWN.stream()
                .filter(known -> known.texts().stream().anyMatch(message::contains))
                .findFirst()
                .orElse(new Known(kindOf(reply.status()), "", List.of()));
        boolean needsNoCertificate =
                error.hint().equals(KEY_USAGE) && reply.from().contains("http://");
        String said = message.contains(PROXY_REFUSES)
                ? "etcd's JSON gateway calls etcd itself through an HTTP proxy, which refuses that"
                : message;
        return new EtcdException(
                error.kind(),
                reply.from() + ": " + said + " (HTTP " + reply.status() + ")"
                        + (needsNoCertificate ? "" : error.hint()));
    }

    /**
     * Whether a read must go through the log. etcd only serves it directly if the token has exactly the present revision of the users and
     * roles, and a token of {@code etcd-aws certificates} has a later one. A transaction that could write takes that token.
     */
    static boolean needsTransaction(Throwable failure) {
        return EtcdException.of(failure).detail().contains("revision of auth store is old");
    }

    /** Whether a login may help. */
    static boolean asksForLogin(HttpReply reply) {
        return reply.status() == 401
                || Stream.concat(NO_USER.stream(), OLD_TOKEN.stream()).anyMatch(message(reply)::contains);
    }

    static boolean lacksUser(HttpReply reply) {
        return NO_USER.stream().anyMatch(message(reply)::contains);
    }

    /** Whether the user or the role that the request adds is there. */
    static boolean existsAlready(HttpReply reply) {
        return message(reply).contains("already exists");
    }

    /** Whether a login was refused because none is needed. */
    static boolean isAuthenticationOff(HttpReply reply) {
        return !reply.ok() && message(reply).contains("authentication is not enabled");
    }

    private static Kind kindOf(int status) {
        return switch (status) {
            case 401, 403 -> Kind.DENIED;
            case 400, 415 -> Kind.INVALID;
            case 404, 405, 501 -> Kind.UNSUPPORTED;
            case 429 -> Kind.NOT_NOW;
            default -> Kind.UNDECIDED;
        };
    }

    /** The field {@code message} or {@code error}, or else the text. */
    private static String message(HttpReply reply) {
        try {
            EtcdJson body = reply.json();
            return Stream.of(body.object("error"), body)
                    .flatMap(it -> Stream.of(it.text("message"), it.text("error")))
                    .filter(text -> !text.isEmpty())
                    .findFirst()
                    .orElseGet(reply::excerpt);
        } catch (EtcdException _) {
            return reply.excerpt();
        }
    }
}
