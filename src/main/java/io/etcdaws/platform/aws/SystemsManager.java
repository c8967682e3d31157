package io.etcdaws.platform.aws;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.platform.os.Retry;
import io.etcdaws.platform.os.Threads;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.stream.Gatherers;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.ssm.SsmAsyncClient;
import software.amazon.awssdk.services.ssm.model.CommandInvocationStatus;
import software.amazon.awssdk.services.ssm.model.DescribeInstanceInformationResponse;
import software.amazon.awssdk.services.ssm.model.GetCommandInvocationResponse;
import software.amazon.awssdk.services.ssm.model.InstanceInformationStringFilter;
import software.amazon.awssdk.services.ssm.model.PingStatus;

/** Runs shell scripts on instances, through the Run Command of Systems Manager. All methods block, and fail with {@link AwsCallException}. */
public final class SystemsManager {
    private static final String SEND = "ssm:SendCommand";
    /** The shortest time for the delivery that AWS accepts. */
    private static final int DELIVERY_SECONDS = 30;

    private static final int EXECUTION_SECONDS = 60;
    private static final Duration FOR_RESULT = Duration.ofSeconds(DELIVERY_SECONDS + EXECUTION_SECONDS + 10);
    private static final Duration PAUSE = Duration.ofMillis(400);
    private static final int LONGEST_COMMENT = 100;
    private static final int IDS_IN_A_FILTER = 50;

    private final AwsClients aws;
    private final SsmAsyncClient client;

    public SystemsManager(AwsClients aws) {
        this.aws = aws;
        this.client = aws.client(SsmAsyncClient.builder());
    }

    /** Returns those of the instances whose agent is connected. */
    public Set<InstanceId> online(List<InstanceId> instances) {
        Set<InstanceId> online = new HashSet<>();
        for (List<String> ids : instances.stream()
                .map(InstanceId::value)
                .gather(Gatherers.windowFixed(IDS_IN_A_FILTER))
                .toList()) {
            InstanceInformationStringFilter filter = InstanceInformationStringFilter.builder()
                    .key("InstanceIds")
                    .values(ids)
                    .build();
            Optional<String> next = Optional.empty();
            do {
                Optional<String> token = next;
                DescribeInstanceInformationResponse page = aws.call(
                        "ssm:DescribeInstanceInformation",
                        () -> client.describeInstanceInformation(
                                it -> it.filters(filter).nextToken(token.orElse(null))));
                page.instanceInformationList().stream()
                        .filter(it -> it.pingStatus() == PingStatus.ONLINE)
                        .forEach(it -> online.add(new InstanceId(it.instanceId())));
                next = Optional.ofNullable(page.nextToken()).filter(it -> !it.isEmpty());
            } while (next.isPresent());
        }
        return online;
    }

    /**
     * Sends a script once, and returns its id. Only a request that AWS has refused is repeated. After a failure that is {@linkplain
     * AwsCallException#retryable retryable}, the script may run all the same.
     */
    public String send(InstanceId instance, String script, String comment) {
        Map<String, List<String>> parameters =
                Map.of("commands", List.of(script), "executionTimeout", List.of("" + EXECUTION_SECONDS));
        String shown = AwsCallException.shorten(comment.replaceAll("[^ -~]", "?"), LONGEST_COMMENT - 3)
                .replace("…", "...");
        Retry.Policy ifThrottled = (failures, last) ->
                last instanceof AwsCallException why && why.kind() == AwsCallException.Kind.THROTTLED
                        ? AwsRetryPause.beforeRetry(aws.settings(), failures, why, false, new SplittableRandom())
                        : Optional.empty();
        return Retry.callWith(ifThrottled, () -> {
            try {
                return Threads.await(client.sendCommand(it -> it.instanceIds(instance.value())
                                .documentName("AWS-RunShellScript")
                                .parameters(parameters)
                                .timeoutSeconds(DELIVERY_SECONDS)
                                .comment(shown)))
                        .command()
                        .commandId();
            } catch (CompletionException e) {
                throw AwsCallException.from(SEND, e);
            }
        });
    }

    /** Returns what a script has printed. The failure is retryable if the script has not run to its end. */
    public String outputOf(String id, InstanceId instance) {
        Retry retry = Retry.within(FOR_RESULT, PAUSE);
        while (retry.pause()) {
            GetCommandInvocationResponse answer;
            try {
                answer = aws.call(
                        "ssm:GetCommandInvocation",
                        () -> client.getCommandInvocation(it -> it.commandId(id).instanceId(instance.value())));
            } catch (AwsCallException e) {
                // The API is eventually consistent.
                if (e.code().equals(Optional.of("InvocationDoesNotExist"))) {
                    continue;
                }
                throw e;
            }
            switch (answer.status()) {
                case PENDING, IN_PROGRESS, DELAYED, CANCELLING, UNKNOWN_TO_SDK_VERSION -> {}
                case SUCCESS -> {
                    return answer.standardOutputContent();
                }
                case FAILED, CANCELLED, TIMED_OUT -> throw failureOf(answer, instance);
            }
        }
        throw new AwsCallException(
                AwsCallException.Kind.UNREACHABLE, "Systems Manager has no result from " + instance, true, null);
    }

    private static AwsCallException failureOf(GetCommandInvocationResponse answer, InstanceId instance) {
        String said = Objects.toString(answer.standardErrorContent(), "").strip();
        boolean hasRun = answer.status() == CommandInvocationStatus.FAILED && !said.isEmpty();
        return new AwsCallException(
                AwsCallException.Kind.OTHER,
                "Systems Manager reports '" + answer.statusDetails() + "' for " + instance
                        + (hasRun ? ": " + AwsCallException.shorten(said, 400) : ""),
                !hasRun,
                null);
    }

    /** Returns what was denied, without the advice for a node's role. Systems Manager answers a denial with the status 400. */
    public static Optional<String> denial(AwsCallException failure) {
        boolean isDenied = failure.kind() == AwsCallException.Kind.DENIED
                || failure.code().equals(Optional.of("AccessDeniedException"));
        String action = failure.getMessage().split(" ", 2)[0];
        return isDenied && failure.getCause() instanceof AwsServiceException answer
                ? Optional.of(action + " was denied: "
                        + Optional.ofNullable(answer.awsErrorDetails())
                                .map(AwsErrorDetails::errorMessage)
                                .orElse("HTTP " + answer.statusCode()))
                : Optional.empty();
    }
}
