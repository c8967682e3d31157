package io.etcdaws.membership.report;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Forming;
import io.etcdaws.model.PeerState.HoldsData;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Rejected;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.platform.Json;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** An observation as JSON, for programs that read plans and the status. */
public final class ObservationJson {
    private record Whole(
            Instant at,
            String instance,
            String address,
            Group group,
            Directory dataDirectory,
            boolean peersFilePresent,
            List<JsonObject> peers) {}

    private record Directory(
            String content, Optional<String> member, Optional<String> cluster, Optional<String> writtenOn) {}

    private record Group(
            String name,
            int desiredCapacity,
            int desiredInstances,
            Optional<String> clusterTag,
            Optional<Pause> pause,
            long unchangedForMillis,
            List<GroupInstance> instances) {}

    private record Pause(String by, Instant until, String reason) {}

    private record GroupInstance(
            String id,
            Optional<String> address,
            Optional<String> lifecycleState,
            String state,
            String zone,
            boolean expected) {}

    private record Peer(String address, String state, String detail) {}

    private record Cluster(String cluster, List<MemberJson> members) {
        static Cluster of(ClusterId id, List<Member> members) {
            return new Cluster(id.toString(), MemberJson.of(members));
        }
    }

    private record Service(String version, String clusterVersion, boolean healthy, boolean leads, boolean learner) {}

    private ObservationJson() {}

    public static JsonElement of(Observation observation, Instant at) {
        return Json.tree(new Whole(
                at,
                observation.self().id().value(),
                observation.self().address().host(),
                group(observation),
                dataDirectory(observation.dataDirectory()),
                observation.peersFilePresent(),
                observation.peers().entrySet().stream()
                        .sorted(Map.Entry.comparingByKey())
                        .map(peer -> peer(peer.getKey(), peer.getValue()))
                        .toList()));
    }

    private static Directory dataDirectory(DataDirectory directory) {
        return new Directory(
                directory.content().name().toLowerCase(Locale.ROOT),
                directory.identity().map(it -> it.member().toString()),
                directory.identity().map(it -> it.cluster().toString()),
                directory.writtenOn().map(it -> it.value()));
    }

    private static Group group(Observation observation) {
        ScalingGroup group = observation.group();
        return new Group(
                group.name(),
                group.desiredCapacity(),
                group.desiredInstances(),
                group.clusterTag().map(String::valueOf),
                observation.pause().map(it -> new Pause(it.by(), it.until(), it.reason())),
                observation.history().stability().lasting().toMillis(),
                group.instances().stream().map(ObservationJson::instance).toList());
    }

    private static GroupInstance instance(Instance instance) {
        return new GroupInstance(
                instance.id().value(),
                instance.address().map(HostAddress::host),
                instance.lifecycle().map(it -> it.apiName()),
                ObservationText.name(instance.state()),
                instance.zone(),
                instance.expected());
    }

    private static JsonObject peer(HostAddress address, PeerState state) {
        Peer peer = new Peer(address.host(), state.kind().inJson(), state.describe());
        return switch (state) {
            case Serving serving ->
                Json.merged(
                        peer,
                        Cluster.of(serving.cluster(), serving.members()),
                        new Service(
                                serving.versions().server(),
                                serving.clusterVersion(),
                                serving.healthy(),
                                serving.leads(),
                                serving.learner()));
            case Forming(var cluster, var members) -> Json.merged(peer, Cluster.of(cluster, members));
            case HoldsData(var cluster, var members, var _) -> Json.merged(peer, Cluster.of(cluster, members));
            case NotServing _, Silent _, Rejected _ -> Json.merged(peer);
        };
    }
}
