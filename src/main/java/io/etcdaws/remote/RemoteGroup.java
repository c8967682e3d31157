package io.etcdaws.remote;

import com.google.gson.JsonParseException;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.Json;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.AwsCallListener;
import io.etcdaws.platform.aws.AwsClients;
import io.etcdaws.platform.aws.AwsGroupSource;
import io.etcdaws.platform.aws.BlockingAwsCall;
import io.etcdaws.platform.aws.OffInstanceMetadata;
import io.etcdaws.platform.aws.SystemsManager;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.config.CommandLineOverrides;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.logging.Logging;
import io.etcdaws.platform.os.Stopwatch;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.remote.rules.JobState;
import io.etcdaws.remote.rules.MemberChoice;
import io.etcdaws.remote.rules.NodeSurvey;
import io.etcdaws.remote.rules.RemoteLine;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** The group as the machine of an operator reaches it: only through AWS. All methods block, and fail with {@link AwsCallException}. */
final class RemoteGroup {
    private static final RemoteLine SURVEY =
            new RemoteLine("plan", List.of(), List.of()).and("--output", "json").and("--timeout", "20s");
    private static final Duration FOR_SURVEY = Duration.ofSeconds(45);

    private final AwsClients aws;
    private final AwsGroupSource source;
    private final SystemsManager systemsManager;
    private final LocalNode outside;

    private record Plan(
            @Nullable Seen observation, @Nullable Long databaseRevision) {}

    private record Seen(Group group, Data dataDirectory, List<Peer> peers) {}

    private record Group(String name, List<Listed> instances) {}

    private record Listed(String id, @Nullable String address) {}

    private record Data(@Nullable String cluster) {}

    private record Urls(List<String> peerUrls, List<String> clientUrls) {}

    private record Peer(
            String address,
            boolean healthy,
            boolean leads,
            boolean learner,
            @Nullable List<Urls> members) {
        NodeSurvey.Role role() {
            return leads ? NodeSurvey.Role.LEADER : learner ? NodeSurvey.Role.LEARNER : NodeSurvey.Role.FOLLOWER;
        }
    }

    RemoteGroup(String name, CommandSession session) {
        CommandLineOverrides overrides = CommandLineOverrides.observing(Optional.empty(), Optional.empty())
                .lookingAt(Optional.of(name));
        // A node's own settings may name files that only etcd's user can read.
        Map<String, String> variables = new HashMap<>(session.environment());
        variables.keySet().removeIf(it -> it.matches("ETCD_(?!AWS_(AWS|METADATA|LOG)_).*"));
        Settings given = Settings.load(overrides, variables);
        Logging.applyForCommand(given.process().log());
        outside = OffInstanceMetadata.nodeFor(
                given.aws(), session.environment(), () -> session.aws(given).node());
        variables.put("AWS_REGION", outside.region());
        aws = session.aws(Settings.load(overrides, variables));
        source = AwsGroupSource.create(aws.system(), aws.settings(), AwsCallListener.NONE);
        session.atEnd(source::close);
        systemsManager = new SystemsManager(aws);
    }

    String region() {
        return outside.region();
    }

    SystemsManager systemsManager() {
        return systemsManager;
    }

    MemberChoice look() {
        ScalingGroup group = BlockingAwsCall.await(aws.settings(), () -> source.scan(outside));
        return new MemberChoice(
                group,
                systemsManager.online(
                        group.instances().stream().map(Instance::id).toList()));
    }

    /** Returns the survey of the first of these nodes that gives one. */
    Optional<NodeSurvey> surveyByAny(List<InstanceId> instances) {
        for (InstanceId instance : instances) {
            Optional<NodeSurvey> survey = survey(instance);
            if (survey.isPresent()) {
                return survey;
            }
        }
        return Optional.empty();
    }

    /** Asks all at once, and leaves out those that give none. */
    List<NodeSurvey> surveys(List<InstanceId> instances) {
        List<Threads.Task<Optional<NodeSurvey>>> asked = instances.stream()
                .map(it -> Threads.start("survey", () -> survey(it)))
                .toList();
        try {
            return asked.stream()
                    .flatMap(it -> Threads.await(it.result()).stream())
                    .toList();
        } catch (CompletionException e) {
            throw AwsCallException.unwrap(e);
        }
    }

    private Optional<NodeSurvey> survey(InstanceId instance) {
        RemoteJob job = RemoteJob.on(instance, systemsManager);
        Stopwatch waited = Threads.stopwatch();
        try {
            job.start(SURVEY);
            ByteString output = ByteString.emptyByteString();
            RemoteJob.Report report;
            do {
                report = job.next(Duration.ZERO);
                output = output.concat(report.output());
            } while (report.hasMore() || (report.state() == JobState.RUNNING && !waited.hasReached(FOR_SURVEY)));
            return surveyIn(Json.read(output.utf8String(), Plan.class), instance);
        } catch (JsonParseException _) {
            return Optional.empty();
        } catch (AwsCallException e) {
            if (SystemsManager.denial(e).isPresent() || e.kind() == AwsCallException.Kind.NO_CREDENTIALS) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private static Optional<NodeSurvey> surveyIn(Plan plan, InstanceId by) {
        Seen seen = plan.observation();
        if (seen == null) {
            return Optional.empty();
        }
        Map<InstanceId, NodeSurvey.Role> roles = new HashMap<>();
        for (Listed listed : seen.group().instances()) {
            seen.peers().stream()
                    .filter(it -> it.healthy() && it.address().equals(listed.address()))
                    .forEach(it -> roles.put(new InstanceId(listed.id()), it.role()));
        }
        Long revision = plan.databaseRevision();
        return Optional.of(new NodeSurvey(
                by,
                seen.group().name(),
                roles,
                Optional.ofNullable(seen.dataDirectory().cluster()).map(ClusterId::parseHex),
                revision == null ? OptionalLong.empty() : OptionalLong.of(revision),
                seen.peers().stream()
                        .filter(Peer::healthy)
                        .flatMap(it -> Stream.ofNullable(it.members()).flatMap(List::stream))
                        .flatMap(it -> Stream.concat(it.peerUrls().stream(), it.clientUrls().stream()))
                        .collect(Collectors.toSet())));
    }
}
