package io.etcdaws.sandbox.aws;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** The Run Command of Systems Manager, as far as etcd-aws calls it, with the limits and the delays of AWS's API reference. */
public final class SystemsManagerApi {
    static final String TARGET = "AmazonSSM.";

    private static final int LONGEST_OUTPUT = 24_000;
    private static final int LONGEST_ERRORS = 8_000;
    private static final int LONGEST_COMMENT = 100;
    private static final int LARGEST_REQUEST = 64 * 1024;
    private static final int SHORTEST_DELIVERY_SECONDS = 30;
    private static final int PAGE = 2;
    /** The API is eventually consistent. */
    private static final Duration UNTIL_VISIBLE = Duration.ofMillis(500);

    public record Result(int exitCode, String output, String errors) {}

    /** The agents on the instances. */
    public interface Agents {
        boolean isOnline(String instance);

        /** Runs a script with {@code sh}. The result fails if the script is not delivered. */
        CompletableFuture<Result> run(String instance, String script);
    }

    private record Invocation(String instance, long sentAt, CompletableFuture<Result> result) {}

    private final EmulatedGroup group;
    private final Agents agents;
    private final Map<String, Invocation> invocations = new ConcurrentHashMap<>();

    public SystemsManagerApi(EmulatedGroup group, Agents agents) {
        this.group = group;
        this.agents = agents;
    }

    HttpResponse answer(String action, String body) {
        try {
            JsonObject request = JsonParser.parseString(body).getAsJsonObject();
            return json(
                    200,
                    switch (action) {
                        case "DescribeInstanceInformation" -> describe(request);
                        case "SendCommand" -> send(request, body.length());
                        case "GetCommandInvocation" -> invocation(request);
                        default ->
                            throw new AwsErrorException(
                                    "UnknownOperationException",
                                    "The sandbox's Systems Manager has no action '" + action + "'.");
                    });
        } catch (AwsErrorException e) {
            return refuse(e);
        }
    }

    static HttpResponse refuse(AwsErrorException error) {
        return json(error.status(), Map.of("__type", error.code(), "Message", String.valueOf(error.getMessage())));
    }

    private static HttpResponse json(int status, Map<String, ?> answer) {
        return HttpResponse.create()
                .withStatus(status)
                .addHeader(
                        RawHeader.create("x-amzn-RequestId", UUID.randomUUID().toString()))
                .withEntity(ContentTypes.APPLICATION_JSON, new Gson().toJson(answer));
    }

    /** It leaves out an instance that has stopped, or whose agent has never connected. */
    private Map<String, ?> describe(JsonObject request) {
        List<String> known = texts(request.getAsJsonArray("Filters")
                        .get(0)
                        .getAsJsonObject()
                        .get("Values"))
                .stream()
                .filter(this::isReachable)
                .toList();
        int first = request.has("NextToken") ? request.get("NextToken").getAsInt() : 0;
        List<?> page = known.stream()
                .skip(first)
                .limit(PAGE)
                .map(id -> Map.of("InstanceId", id, "PingStatus", "Online"))
                .toList();
        return first + PAGE < known.size()
                ? Map.of("InstanceInformationList", page, "NextToken", "" + (first + PAGE))
                : Map.of("InstanceInformationList", page);
    }

    private boolean isReachable(String id) {
        return group.find(id).filter(EmulatedInstance::runs).isPresent() && agents.isOnline(id);
    }

    private Map<String, ?> send(JsonObject request, int size) {
        String instance = texts(request.get("InstanceIds")).getFirst();
        String script =
                String.join("\n", texts(request.getAsJsonObject("Parameters").get("commands")));
        require(size <= LARGEST_REQUEST, "MaxDocumentSizeExceeded");
        require(request.get("DocumentName").getAsString().equals("AWS-RunShellScript"), "InvalidDocument");
        require(
                request.get("Comment").getAsString().length() <= LONGEST_COMMENT
                        && request.get("TimeoutSeconds").getAsInt() >= SHORTEST_DELIVERY_SECONDS,
                "ValidationException");
        // AWS would put a value of its Parameter Store there.
        require(!script.contains("{{"), "InvalidParameters");
        require(isReachable(instance), "InvalidInstanceId");
        String id = UUID.randomUUID().toString();
        invocations.put(id, new Invocation(instance, System.nanoTime(), agents.run(instance, script)));
        return Map.of("Command", Map.of("CommandId", id, "Status", "Pending"));
    }

    /** There is no output before the script has ended. */
    private Map<String, ?> invocation(JsonObject request) {
        Invocation found = Optional.ofNullable(
                        invocations.get(request.get("CommandId").getAsString()))
                .filter(it -> it.instance().equals(request.get("InstanceId").getAsString())
                        && System.nanoTime() - it.sentAt() >= UNTIL_VISIBLE.toNanos())
                .orElseThrow(() -> new AwsErrorException("InvocationDoesNotExist", ""));
        if (found.result().state() != Future.State.SUCCESS) {
            return found.result().isDone()
                    ? status("TimedOut", "DeliveryTimedOut", new Result(-1, "", ""))
                    : status("InProgress", "InProgress", new Result(-1, "", ""));
        }
        String status = found.result().join().exitCode() == 0 ? "Success" : "Failed";
        return status(status, status, found.result().join());
    }

    private static Map<String, ?> status(String status, String details, Result result) {
        return Map.of(
                "Status",
                status,
                "StatusDetails",
                details,
                "ResponseCode",
                result.exitCode(),
                "StandardOutputContent",
                result.output()
                        .substring(0, Math.min(LONGEST_OUTPUT, result.output().length())),
                "StandardErrorContent",
                result.errors()
                        .substring(0, Math.min(LONGEST_ERRORS, result.errors().length())));
    }

    private static List<String> texts(JsonElement list) {
        return list.getAsJsonArray().asList().stream()
                .map(JsonElement::getAsString)
                .toList();
    }

    private static void require(boolean holds, String code) {
        if (!holds) {
            throw new AwsErrorException(code, "The request is refused.");
        }
    }
}
