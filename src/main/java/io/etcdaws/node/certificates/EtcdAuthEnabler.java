package io.etcdaws.node.certificates;

import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.tag.TlsStage;
import io.etcdaws.platform.ProblemIOException;
import io.etcdaws.platform.etcd.ClientRestriction;
import io.etcdaws.platform.etcd.client.GatewayAnswer;
import io.etcdaws.platform.etcd.client.GatewayRequest;
import io.etcdaws.platform.os.Retry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Turns on etcd's authentication, so that clients only read and write keys. All members may do this at the same time. */
public record EtcdAuthEnabler(CertificateContext context) {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final String STEP = "create etcd's users root and client, and turn on its authentication";

    private static final String MARK_STEP =
            "create etcd's role " + ClientRestriction.MARK + ", which records that clients are restricted";

    // Each is the name of a user, and of its role.
    private static final String ROOT = "root";
    private static final String CLIENT = "client";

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

    /** Empty if clients are restricted already, or if the command tls decides that. */
    public List<String> plan() throws IOException {
        LocalEtcdClient etcd = LocalEtcdClient.at(context);
        if (!etcd.node().separatesClients()) {
            throw new ProblemIOException(
                    ProblemText.unchanged("only a member with an authority of format 2 can restrict clients"));
        }
        if (context.tlsStage().filter(it -> it != TlsStage.CLOSED).isPresent()) {
            return List.of();
        }
        return switch (inspect(etcd).state()) {
            case UNANSWERED, UNRESTRICTED -> List.of(STEP);
            case UNMARKED -> List.of(MARK_STEP);
            case RESTRICTED -> List.of();
        };
    }

    /** Returns whether etcd refuses anonymous calls. */
    public ReadResult<Boolean> isOn() throws IOException {
        GatewayAnswer anonymous = LocalEtcdClient.at(context).callAnonymously(GatewayRequest.LIST_ROLES);
        return anonymous.lacksUser() || anonymous.succeeded()
                ? new ReadResult.Known<>(anonymous.lacksUser())
                : new ReadResult.Unreadable<>(anonymous.text());
    }

    /** The users and roles stay. */
    public void turnOff() throws IOException {
        GatewayAnswer answer = LocalEtcdClient.at(context).callAsRoot(GatewayRequest.DISABLE_AUTHENTICATION);
        if (!answer.succeeded()) {
            throw new IOException("cannot turn off etcd's authentication: " + answer.text());
        }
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
                failure = hasBegun ? turnOn(etcd) : send(etcd, List.of(GatewayRequest.addRole(ClientRestriction.MARK)));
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
        GatewayAnswer anonymous = etcd.callAnonymously(GatewayRequest.LIST_ROLES);
        if (!anonymous.lacksUser()) {
            return new Found(anonymous.succeeded() ? State.UNRESTRICTED : State.UNANSWERED, anonymous.text());
        }
        GatewayAnswer answer = etcd.callAsRoot(GatewayRequest.LIST_ROLES);
        State state = answer.succeeded() ? State.UNRESTRICTED : State.UNANSWERED;
        if (answer.roles().contains(ClientRestriction.MARK)) {
            state = State.RESTRICTED;
        } else if (answer.roles().contains(CLIENT)) {
            state = State.UNMARKED;
        }
        return new Found(state, answer.text());
    }

    /** Returns the answer to the call that has failed. */
    private static Optional<String> turnOn(LocalEtcdClient etcd) {
        // Anybody could have created these users and roles while authentication was off. Once it is on, etcd refuses
        // these calls. A user can have the role root although it does not exist, and only its deletion takes it away.
        for (GatewayRequest request : List.of(
                GatewayRequest.addRole(ROOT),
                GatewayRequest.deleteRole(ROOT),
                GatewayRequest.deleteRole(CLIENT),
                GatewayRequest.deleteUser(ROOT),
                GatewayRequest.deleteUser(CLIENT))) {
            GatewayAnswer answer = etcd.callAnonymously(request);
            if (!answer.wasAnswered()) {
                return Optional.of(answer.text());
            }
        }
        List<GatewayRequest> requests = new ArrayList<>(List.of(GatewayRequest.addRole(CLIENT)));
        ClientRestriction.PERMISSIONS.forEach(it -> requests.add(GatewayRequest.grantPermission(CLIENT, it)));
        requests.addAll(List.of(
                GatewayRequest.addUserWithoutPassword(CLIENT),
                GatewayRequest.grantRole(CLIENT, CLIENT),
                GatewayRequest.addRole(ROOT),
                GatewayRequest.addUserWithoutPassword(ROOT),
                GatewayRequest.grantRole(ROOT, ROOT),
                GatewayRequest.ENABLE_AUTHENTICATION,
                GatewayRequest.addRole(ClientRestriction.MARK)));
        return send(etcd, requests);
    }

    private static Optional<String> send(LocalEtcdClient etcd, List<GatewayRequest> requests) {
        for (GatewayRequest request : requests) {
            GatewayAnswer answer = etcd.callAsRoot(request);
            if (!answer.isDone()) {
                return Optional.of(answer.text());
            }
        }
        return Optional.empty();
    }
}
