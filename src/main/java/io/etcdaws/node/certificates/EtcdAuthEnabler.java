package io.etcdaws.node.certificates;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.platform.ProblemIOException;
import io.etcdaws.platform.etcd.ClientRestriction;
import io.etcdaws.platform.os.Retry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** Turns on etcd's authentication, so that clients only read and write keys. All members may do this at the same time. */
public record EtcdAuthEnabler(CertificateContext context) {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final String STEP = "create etcd's users root and client, and turn on its authentication";

    private static final String MARK_STEP =
            "create etcd's role " + ClientRestriction.MARK + ", which records that clients are restricted";

    private enum State {
        /** Says nothing about the users, so none may be created. */
        UNANSWERED,
        /** Authentication is off, or the data is from a cluster with other users. */
        UNRESTRICTED,
        /** As earlier releases leave it. */
        UNMARKED,
        RESTRICTED
    }

    private record Found(State state, String answer) {}

    private record Request(String path, String body) {}

    /** Empty if clients are restricted already. */
    public List<String> plan() throws IOException {
        LocalEtcdClient etcd = LocalEtcdClient.at(context);
        if (!etcd.node().separatesClients()) {
            throw new ProblemIOException(
                    ProblemText.unchanged("only a member with an authority of format 2 can restrict clients"));
        }
        return switch (inspect(etcd).state()) {
            case UNANSWERED, UNRESTRICTED -> List.of(STEP);
            case UNMARKED -> List.of(MARK_STEP);
            case RESTRICTED -> List.of();
        };
    }

    /** Waits for etcd, which may have no quorum yet. Returns the steps that it took. */
    public List<String> apply() throws IOException {
        Retry retry = Retry.within(TIMEOUT, PAUSE);
        // A node that has begun must finish, because it may have deleted what another node has created.
        boolean hasBegun = false;
        while (true) {
            LocalEtcdClient etcd = LocalEtcdClient.at(context);
            Found found = inspect(etcd);
            hasBegun |= found.state() == State.UNRESTRICTED;
            if (!hasBegun && found.state() == State.RESTRICTED) {
                return List.of();
            }
            Optional<String> failure = Optional.of(found.answer());
            if (found.state() != State.UNANSWERED) {
                failure = hasBegun ? turnOn(etcd) : send(etcd, addRole(ClientRestriction.MARK));
            }
            if (failure.isEmpty() && inspect(etcd).state() == State.RESTRICTED) {
                return List.of(hasBegun ? STEP : MARK_STEP);
            }
            if (!retry.pause()) {
                throw new IOException("cannot turn on etcd's authentication, so clients get no certificate: "
                        + failure.orElse("etcd still accepts anonymous calls"));
            }
        }
    }

    private static Found inspect(LocalEtcdClient etcd) {
        EtcdTlsCall anonymous = etcd.callAnonymously("/v3/auth/role/list", "{}");
        if (!anonymous.answer().contains("user name is empty")) {
            return new Found(anonymous.succeeded() ? State.UNRESTRICTED : State.UNANSWERED, anonymous.answer());
        }
        EtcdTlsCall call = etcd.callAsRoot("/v3/auth/role/list", "{}");
        List<JsonElement> roles = call.list("roles").toList();
        State state = call.succeeded() ? State.UNRESTRICTED : State.UNANSWERED;
        if (roles.contains(new JsonPrimitive(ClientRestriction.MARK))) {
            state = State.RESTRICTED;
        } else if (roles.contains(new JsonPrimitive("client"))) {
            state = State.UNMARKED;
        }
        return new Found(state, call.answer());
    }

    /** Returns the answer to the call that has failed. */
    private static Optional<String> turnOn(LocalEtcdClient etcd) {
        // Anybody could have created these users and roles while authentication was off. Once it is on, etcd refuses
        // these calls.
        for (Request request : List.of(
                new Request("role/delete", "{\"role\": \"root\"}"),
                new Request("role/delete", "{\"role\": \"client\"}"),
                new Request("user/delete", "{\"name\": \"root\"}"),
                new Request("user/delete", "{\"name\": \"client\"}"))) {
            EtcdTlsCall call = etcd.callAnonymously("/v3/auth/" + request.path(), request.body());
            if (!call.wasAnswered()) {
                return Optional.of(call.answer());
            }
        }
        List<Request> requests = new ArrayList<>(List.of(addRole("client")));
        ClientRestriction.PERMISSIONS.forEach(
                it -> requests.add(allowClients(it.writes() ? "WRITE" : "READ", it.from(), it.to())));
        requests.addAll(List.of(
                addUser("client"),
                grantOwnRole("client"),
                addRole("root"),
                addUser("root"),
                grantOwnRole("root"),
                new Request("enable", "{}"),
                addRole(ClientRestriction.MARK)));
        return send(etcd, requests.toArray(Request[]::new));
    }

    private static Optional<String> send(LocalEtcdClient etcd, Request... requests) {
        for (Request request : requests) {
            EtcdTlsCall call = etcd.callAsRoot("/v3/auth/" + request.path(), request.body());
            if (!LocalEtcdClient.isDone(call)) {
                return Optional.of(call.answer());
            }
        }
        return Optional.empty();
    }

    private static Request addRole(String name) {
        return new Request("role/add", "{\"name\": \"%s\"}".formatted(name));
    }

    private static Request addUser(String name) {
        return new Request("user/add", "{\"name\": \"%s\", \"options\": {\"no_password\": true}}".formatted(name));
    }

    private static Request grantOwnRole(String name) {
        return new Request("user/grant", "{\"user\": \"%s\", \"role\": \"%s\"}".formatted(name, name));
    }

    private static Request allowClients(String access, String from, String to) {
        return new Request(
                "role/grant",
                "{\"name\": \"client\", \"perm\": {\"permType\": \"%s\", \"key\": \"%s\", \"range_end\": \"%s\"}}"
                        .formatted(access, base64(from), base64(to)));
    }

    private static String base64(String key) {
        return Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8));
    }
}
