package io.etcdaws.etcd;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.etcdaws.etcd.EtcdException.Kind;
import java.util.LinkedHashMap;
import java.util.Map;

/** Recognizes etcd's errors by their messages, because the HTTP status differs between versions. */
final class Refusals {
    /** Parts of messages, the more specific ones first. */
    private static final Map<String, Kind> BY_MESSAGE = byMessage();

    private static final String NO_LOGIN =
            " (etcd requires a login: set ETCD_AWS_ETCD_USERNAME and ETCD_AWS_ETCD_PASSWORD_FILE to a user with the"
                    + " root role, or ETCD_AWS_ETCD_TOKEN_FILE)";
    private static final String NOT_ROOT = " (the etcd user needs the root role)";
    private static final String NO_SPACE =
            " (delete and compact keys, or raise --quota-backend-bytes; see \"The database is nearly full\" in the documentation)";
    private static final String NOT_ALL_CONNECTED =
            " (etcd changes its members only after all of them were connected for 5 s)";
    private static final String CLUSTER_TOO_OLD =
            " (etcd enables its v3 API when all members run 3.0 or later; if they do, restart this one)";
    private static final String WRONG_USAGE =
            " (etcd's JSON gateway cannot call etcd itself: its server certificate also needs the extended key usage"
                    + " clientAuth, or set --client-cert-file)";

    private Refusals() {}

    private static Map<String, Kind> byMessage() {
        Map<String, Kind> kinds = new LinkedHashMap<>();
        kinds.put("Peer URLs already exists", Kind.DUPLICATE_URL);
        kinds.put("peerURL exists", Kind.DUPLICATE_URL);
        // The id depends on URL, token and second, so another node has added the same member.
        kinds.put("membership: ID exists", Kind.DUPLICATE_URL);
        kinds.put("member ID already exist", Kind.DUPLICATE_URL);
        kinds.put("given member URLs are invalid", Kind.INVALID);
        kinds.put("member not found", Kind.NOT_FOUND);
        kinds.put("No such member", Kind.NOT_FOUND);
        kinds.put("Member permanently removed", Kind.NOT_FOUND);
        kinds.put("requested lease not found", Kind.NOT_FOUND);
        kinds.put("unhealthy cluster", Kind.NOT_NOW);
        kinds.put("not enough started members", Kind.NOT_NOW);
        kinds.put("too many learner members", Kind.NOT_NOW);
        kinds.put("in sync with leader", Kind.NOT_NOW);
        kinds.put("etcdserver: not leader", Kind.NOT_NOW);
        kinds.put("bad leader transferee", Kind.NOT_NOW);
        kinds.put("too many requests", Kind.NOT_NOW);
        kinds.put("database space exceeded", Kind.NO_SPACE);
        kinds.put("can only promote a learner member", Kind.NOT_A_LEARNER);
        kinds.put("rpc not supported for learner", Kind.LEARNER);
        kinds.put("user name is empty", Kind.DENIED);
        kinds.put("CommonName of client", Kind.DENIED);
        kinds.put("invalid auth token", Kind.DENIED);
        kinds.put("revision of auth store is old", Kind.DENIED);
        kinds.put("permission denied", Kind.DENIED);
        kinds.put("authentication failed", Kind.DENIED);
        kinds.put("Insufficient credentials", Kind.DENIED);
        kinds.put("etcdserver: not capable", Kind.NOT_CAPABLE);
        kinds.put("connection closed", Kind.GATEWAY);
        kinds.put("connection error", Kind.GATEWAY);
        kinds.put("transport is closing", Kind.GATEWAY);
        return kinds;
    }

    /** The reason in a reply without success. */
    static EtcdException of(HttpReply reply) {
        String message = message(reply);
        Kind kind = BY_MESSAGE.entrySet().stream()
                .filter(entry -> message.contains(entry.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElseGet(() -> kindOf(reply.status()));
        return new EtcdException(
                kind, reply.from() + ": " + message + " (HTTP " + reply.status() + ")" + hint(kind, message));
    }

    /** Whether a login may help. */
    static boolean asksForLogin(HttpReply reply) {
        String message = message(reply);
        return reply.status() == 401
                || message.contains("user name is empty")
                // The same to a client that has shown a certificate.
                || message.contains("CommonName of client")
                || message.contains("invalid auth token")
                || message.contains("revision of auth store is old");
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

    private static String hint(Kind kind, String message) {
        if (kind == Kind.DENIED
                && (message.contains("user name is empty") || message.contains("CommonName of client"))) {
            return NO_LOGIN;
        }
        if (kind == Kind.DENIED && message.contains("permission denied")) {
            return NOT_ROOT;
        }
        if (message.contains("database space exceeded")) {
            return NO_SPACE;
        }
        if (message.contains("unhealthy cluster")) {
            return NOT_ALL_CONNECTED;
        }
        return switch (kind) {
            case NOT_CAPABLE -> CLUSTER_TOO_OLD;
            case GATEWAY -> WRONG_USAGE;
            default -> "";
        };
    }

    /** The field {@code message} or {@code error}, or else the text. */
    private static String message(HttpReply reply) {
        if (!reply.body().stripLeading().startsWith("{")) {
            return reply.excerpt();
        }
        try {
            JsonObject body = EtcdJson.object(reply);
            JsonElement error = body.get("error");
            JsonObject source = error instanceof JsonObject inner ? inner : body;
            String message = EtcdJson.text(source, "message");
            String found = message.isEmpty() ? EtcdJson.text(source, "error") : message;
            return found.isEmpty() ? reply.excerpt() : found;
        } catch (EtcdException notJson) {
            return reply.excerpt();
        }
    }
}
