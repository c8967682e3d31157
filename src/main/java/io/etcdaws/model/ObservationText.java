package io.etcdaws.model;

import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.model.tag.OperatorPause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Describes what was seen, for logs, plans and reasons. */
public final class ObservationText {
    public static final String LOCKED_OUT =
            "another etcd-aws process on this node holds the lock. Run this again when it has finished";

    private static final int LONGEST_QUOTE = 256;

    private ObservationText() {}

    /** What EC2 says about the instance of a member. */
    public static String sighting(InstanceSighting sighting) {
        String instance = sighting.instance().map(InstanceId::toString).orElse("its instance");
        String state = switch (sighting.state()) {
            case NOT_FOUND -> "unknown to EC2";
            case UNDESCRIBED -> "not described by EC2";
            default -> name(sighting.state());
        };
        return instance + " is " + state + (sighting.inGroup() ? " and in the group" : " and not in the group")
                + " (seen "
                + (sighting.reads() <= 1 ? "once" : sighting.reads() + " times in " + duration(sighting.lasting()))
                + ")";
    }

    /** An instance with its address and its states in Auto Scaling and EC2. */
    public static String instance(Instance instance) {
        return instance.id()
                + instance.address().map(address -> " at " + address).orElse("") + " (" + states(instance) + ")";
    }

    /** The lifecycle state, and EC2's state unless the instance runs. */
    public static String states(Instance instance) {
        return instance.lifecycle().map(LifecycleState::apiName).orElse("not in the group")
                + (instance.state() == InstanceState.RUNNING ? "" : ", " + name(instance.state()));
    }

    /** The answer of each peer. */
    public static List<String> peers(Observation observation) {
        return observation.peers().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(peer -> peer.getKey() + " " + peer.getValue().describe())
                .toList();
    }

    /** A member with what was seen of it. */
    public static String member(Member member, ClusterView view) {
        return member.details() + " " + view.stateOf(member).describe();
    }

    public static List<String> members(ClusterView view) {
        return view.members().stream().map(member -> member(member, view)).toList();
    }

    public static String toAllowTag(String refusal) {
        return "make AWS accept the group's tag: " + refusal;
    }

    /** Names the voters that do not count for the quorum; appended to a reason. */
    public static String missingVoters(List<Member> voters, ClusterView view) {
        return voters.stream()
                .filter(voter -> !view.isReachable(voter))
                .map(voter -> "; " + voter + (view.healthy(voter) ? " has a wrong peer URL" : " is not healthy"))
                .collect(Collectors.joining());
    }

    /** One line for the group, for each instance, for each other peer, and for this node's disk. */
    public static List<String> observation(Observation observation) {
        ScalingGroup group = observation.group();
        List<String> lines = new ArrayList<>();
        lines.add("group " + group.name() + " has " + group.fillingCapacity().size() + " of "
                + count(group.desiredInstances(), "instance")
                + group.clusterTag().map(tag -> ", cluster " + tag).orElse(""));
        observation.pause().map(OperatorPause::describe).ifPresent(lines::add);
        Set<HostAddress> described = new HashSet<>();
        for (Instance instance : group.instances()) {
            String etcd = instance.address()
                    .filter(described::add)
                    .map(address -> observation.peers().get(address))
                    .map(state -> " " + state.describe())
                    .orElse("");
            String self = observation.isSelf(instance.id()) ? " (this node)" : "";
            lines.add(instance(instance) + self + etcd);
        }
        observation.peers().entrySet().stream()
                .filter(peer -> !described.contains(peer.getKey()))
                .sorted(Map.Entry.comparingByKey())
                .forEach(peer -> lines.add(peer.getKey() + " (" + whose(peer.getKey(), observation.group()) + ") "
                        + peer.getValue().describe()));
        lines.add(ownData(observation.dataDirectory())
                + (observation.peersFilePresent() ? ", and a peers file" : ", and no peers file yet"));
        return lines;
    }

    private static String whose(HostAddress address, ScalingGroup group) {
        return group.instances().stream()
                .filter(instance -> instance.isAt(address))
                .map(instance -> "another address of " + instance.id())
                .findFirst()
                .orElse("not in the group");
    }

    public static String ownData(DataDirectory directory) {
        return "this node has " + data(directory);
    }

    public static String data(DataDirectory directory) {
        String written = directory
                .writtenOn()
                .map(instance -> ", last used on " + instance)
                .orElse("");
        Optional<String> known =
                directory.identity().map(it -> "data of member " + it.member() + " in cluster " + it.cluster());
        return switch (directory.content()) {
            case HOLDS_DATA -> known.orElse("data whose member id cannot be read") + written;
            case WITHOUT_LOG -> "data without a write-ahead log" + written;
            case EMPTY -> "no data";
            case UNKNOWN -> "no data that etcd-aws can see";
        };
    }

    public static String tagDiffers(ClusterTag tag, ClusterId serving) {
        return "the group's tag names cluster " + tag.cluster() + ", but cluster " + serving + " serves";
    }

    public static String toChangeTag(ClusterTag tag, ClusterId serving) {
        return "if the data of cluster " + tag.cluster()
                + " is no longer needed, set the group's tag (group.cluster-tag) to \"" + tag.replacedBy(serving)
                + "\"";
    }

    public static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** A duration in seconds, or minutes and seconds. */
    public static String duration(Duration duration) {
        if (duration.isNegative()) {
            return duration(Duration.ZERO);
        }
        long seconds = duration.toSeconds();
        if (seconds < 10) {
            return seconds + "." + duration.toMillisPart() / 100 + " s";
        }
        if (seconds < 120) {
            return seconds + " s";
        }
        return seconds / 60 + " min" + (seconds % 60 == 0 ? "" : " " + seconds % 60 + " s");
    }

    static String urls(List<Member> members) {
        return members.stream()
                .flatMap(member -> member.peerUrls().stream())
                .map(PeerUrl::text)
                .sorted()
                .collect(Collectors.joining(", "));
    }

    /** A constant as settings, JSON and messages spell it, such as {@code shutting-down}. */
    public static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** A size in units of 1000, rounded down. Megabytes are the largest unit, so that sizes near a quota can be compared. */
    public static String size(long bytes) {
        if (bytes < 1_000_000) {
            return bytes < 1000 ? bytes + " B" : bytes / 1000 + " kB";
        }
        long tenths = bytes / 100_000;
        return tenths / 10 + (tenths >= 100 || tenths % 10 == 0 ? "" : "." + tenths % 10) + " MB";
    }

    /** Quotes damaged content, which may be long or binary. */
    public static String quoted(String text) {
        String start = text.length() > LONGEST_QUOTE ? text.substring(0, LONGEST_QUOTE) + "..." : text;
        return "\"" + start.replaceAll("\\p{Cntrl}", "?") + "\"";
    }
}
