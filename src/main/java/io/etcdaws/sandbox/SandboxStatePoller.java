package io.etcdaws.sandbox;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import com.google.gson.annotations.SerializedName;
import io.etcdaws.sandbox.aws.EmulatedGroup;
import io.etcdaws.sandbox.aws.EmulatedInstance;
import io.etcdaws.sandbox.machine.BackgroundIo;
import io.etcdaws.sandbox.machine.SandboxMachine;
import io.etcdaws.sandbox.machine.SandboxMachine.EtcdState;
import io.etcdaws.sandbox.machine.SandboxNetwork;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.jspecify.annotations.Nullable;

/** Reads the state of the group, each etcd-aws and each etcd. */
record SandboxStatePoller(ActorSystem<?> system, EmulatedGroup emulatedGroup, SandboxNetwork network) {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Gson GSON = new Gson();

    /** As etcd reports it. It leaves out empty values. */
    record EtcdStatus(
            Map<String, BigInteger> header,
            @Nullable BigInteger leader,
            String version,
            long dbSize,
            @Nullable List<String> errors) {}

    private record ListAnswer(@Nullable List<ListedMember> members) {}

    private record ListedMember(
            @SerializedName("ID") BigInteger id, @Nullable String name, List<URI> peerURLs, boolean isLearner) {
        MemberState toState(Optional<BigInteger> leader) {
            String host = peerURLs.getFirst().getHost();
            boolean leads = leader.filter(id::equals).isPresent();
            return new MemberState(id.toString(16), Objects.toString(name, ""), host, isLearner, leads);
        }
    }

    /** Empty without an answer. */
    private record Answers(
            CompletableFuture<Optional<NodeStatus>> status,
            CompletableFuture<Optional<ListAnswer>> list,
            CompletableFuture<Optional<EtcdStatus>> etcd) {
        Optional<BigInteger> idIfLeader() {
            return etcd.join()
                    .filter(it -> Objects.equals(it.leader(), it.header().get("member_id")))
                    .map(EtcdStatus::leader);
        }

        List<MemberState> members() {
            List<ListedMember> listed = list.join().map(ListAnswer::members).orElse(List.of());
            return listed.stream().map(member -> member.toState(idIfLeader())).toList();
        }
    }

    /** Takes as long as the slowest answer. */
    SandboxState read(Map<String, SandboxMachine> machines) {
        Map<String, Answers> asked = new LinkedHashMap<>();
        machines.forEach((id, machine) -> asked.put(id, ask(machine)));
        // The leader's list, or else anybody's.
        List<MemberState> members = asked.values().stream()
                .filter(answers -> answers.list().join().isPresent())
                .max(Comparator.comparing(answers -> answers.idIfLeader().isPresent()))
                .map(Answers::members)
                .orElse(List.of());
        List<NodeState> nodes = new ArrayList<>();
        for (EmulatedInstance instance : emulatedGroup.inGroup()) {
            Optional<SandboxMachine> machine = Optional.ofNullable(machines.get(instance.id()));
            Optional<Answers> answers = Optional.ofNullable(asked.get(instance.id()));
            nodes.add(new NodeState(
                    instance,
                    machine.map(SandboxMachine::etcdState),
                    network.isIsolated(instance.id()),
                    members.stream().filter(member -> member.runsOn(instance)).findFirst(),
                    machine.map(SandboxMachine::programStarts).orElse(0),
                    answers.flatMap(it -> it.status().join()).orElse(NodeStatus.NONE),
                    answers.flatMap(it -> it.etcd().join())));
        }
        List<MemberState> strays = members.stream()
                .filter(member -> nodes.stream().map(NodeState::instance).noneMatch(member::runsOn))
                .toList();
        return new SandboxState(emulatedGroup.desired(), emulatedGroup.refreshing(), nodes, strays);
    }

    private Answers ask(SandboxMachine machine) {
        return new Answers(
                BackgroundIo.send(system, HttpRequest.GET(machine.managementUrl() + "/status"), TIMEOUT)
                        .thenApply(body -> parse(body.map(EmulatedInstance::withNodeNames), NodeStatus.class)),
                askEtcd(machine, "/v3/cluster/member/list", ListAnswer.class),
                askEtcd(machine, "/v3/maintenance/status", EtcdStatus.class));
    }

    private <T> CompletableFuture<Optional<T>> askEtcd(SandboxMachine machine, String path, Class<T> type) {
        HttpRequest post = HttpRequest.POST(machine.etcdUrl() + path).withEntity(ContentTypes.APPLICATION_JSON, "{}");
        return machine.etcdState() == EtcdState.HANGS
                ? CompletableFuture.completedFuture(Optional.empty())
                : BackgroundIo.send(system, post, TIMEOUT).thenApply(body -> parse(body, type));
    }

    private static <T> Optional<T> parse(Optional<String> body, Class<T> type) {
        try {
            return body.map(json -> GSON.fromJson(json, type));
        } catch (JsonParseException _) {
            return Optional.empty();
        }
    }
}
