package io.etcdaws.membership.report;

import com.google.gson.JsonArray;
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
import io.etcdaws.model.tag.OperatorPause;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** An observation as JSON, for programs that read plans and the status. */
public final class ObservationJson {
    private ObservationJson() {}

    public static JsonObject of(Observation observation, Instant at) {
        JsonObject json = new JsonObject();
        json.addProperty("at", at.toString());
        json.addProperty("instance", observation.self().id().value());
        json.addProperty("address", observation.self().address().host());
        json.add("group", group(observation));
        json.add("dataDirectory", dataDirectory(observation.dataDirectory()));
        json.addProperty("peersFilePresent", observation.peersFilePresent());
        JsonArray peers = new JsonArray();
        observation.peers().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(peer -> peers.add(peer(peer.getKey(), peer.getValue())));
        json.add("peers", peers);
        return json;
    }

    private static JsonObject dataDirectory(DataDirectory directory) {
        JsonObject json = new JsonObject();
        json.addProperty("content", directory.content().name().toLowerCase(Locale.ROOT));
        directory.identity().ifPresent(identity -> {
            json.addProperty("member", identity.member().toString());
            json.addProperty("cluster", identity.cluster().toString());
        });
        directory.writtenOn().ifPresent(instance -> json.addProperty("writtenOn", instance.value()));
        return json;
    }

    private static JsonObject group(Observation observation) {
        ScalingGroup group = observation.group();
        JsonObject json = new JsonObject();
        json.addProperty("name", group.name());
        json.addProperty("desiredCapacity", group.desiredCapacity());
        json.addProperty("desiredInstances", group.desiredInstances());
        group.clusterTag().ifPresent(tag -> json.addProperty("clusterTag", tag.toString()));
        observation.pause().ifPresent(pause -> json.add("pause", pause(pause)));
        json.addProperty(
                "unchangedForMillis",
                observation.history().stability().lasting().toMillis());
        JsonArray instances = new JsonArray();
        group.instances().forEach(instance -> instances.add(instance(instance)));
        json.add("instances", instances);
        return json;
    }

    private static JsonObject pause(OperatorPause pause) {
        JsonObject json = new JsonObject();
        json.addProperty("by", pause.by());
        json.addProperty("until", pause.until().toString());
        json.addProperty("reason", pause.reason());
        return json;
    }

    private static JsonObject instance(Instance instance) {
        JsonObject json = new JsonObject();
        json.addProperty("id", instance.id().value());
        instance.address().ifPresent(address -> json.addProperty("address", address.host()));
        instance.lifecycle().ifPresent(state -> json.addProperty("lifecycleState", state.apiName()));
        json.addProperty("state", ObservationText.name(instance.state()));
        json.addProperty("zone", instance.zone());
        json.addProperty("expected", instance.expected());
        return json;
    }

    private static JsonObject peer(HostAddress address, PeerState state) {
        JsonObject json = new JsonObject();
        json.addProperty("address", address.host());
        json.addProperty("state", state.kind().inJson());
        json.addProperty("detail", state.describe());
        switch (state) {
            case Serving serving -> {
                addCluster(json, serving.cluster(), serving.members());
                json.addProperty("version", serving.versions().server());
                json.addProperty("clusterVersion", serving.clusterVersion());
                json.addProperty("healthy", serving.healthy());
            }
            case Forming(var cluster, var members) -> addCluster(json, cluster, members);
            case HoldsData(var cluster, var members, var _) -> addCluster(json, cluster, members);
            case NotServing _, Silent _, Rejected _ -> {}
        }
        return json;
    }

    private static void addCluster(JsonObject json, ClusterId cluster, List<Member> members) {
        json.addProperty("cluster", cluster.toString());
        json.add("members", MembersJson.of(members));
    }
}
