package io.etcdaws.platform.aws;

import java.time.Instant;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsAsyncClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.InputLogEvent;
import software.amazon.awssdk.services.cloudwatchlogs.model.ResourceAlreadyExistsException;
import software.amazon.awssdk.services.cloudwatchlogs.model.ResourceNotFoundException;

/** Writes to log groups in CloudWatch Logs. All methods block, and fail with {@link AwsCallException}. */
public final class CloudWatchLogs {
    private final AwsClients aws;
    private final CloudWatchLogsAsyncClient client;

    public CloudWatchLogs(AwsClients aws) {
        this.aws = aws;
        this.client = aws.client(CloudWatchLogsAsyncClient.builder());
    }

    /** Also succeeds if the stream exists. */
    public void createStream(String group, String stream) {
        try {
            aws.call(
                    "logs:CreateLogStream",
                    () -> client.createLogStream(
                            request -> request.logGroupName(group).logStreamName(stream)));
        } catch (AwsCallException e) {
            if (!(e.getCause() instanceof ResourceAlreadyExistsException)) {
                throw e;
            }
        }
    }

    /**
     * Creates the stream if it is missing. Returns false if CloudWatch Logs has dropped the event because of its time.
     * Another attempt would not help.
     */
    public boolean put(String group, String stream, Instant time, String message) {
        InputLogEvent event = InputLogEvent.builder()
                .timestamp(time.toEpochMilli())
                .message(message)
                .build();
        try {
            return put(group, stream, event);
        } catch (AwsCallException e) {
            if (!(e.getCause() instanceof ResourceNotFoundException)) {
                throw e;
            }
            createStream(group, stream);
            return put(group, stream, event);
        }
    }

    private boolean put(String group, String stream, InputLogEvent event) {
        return aws.call(
                                "logs:PutLogEvents",
                                () -> client.putLogEvents(request -> request.logGroupName(group)
                                        .logStreamName(stream)
                                        .logEvents(event)))
                        .rejectedLogEventsInfo()
                == null;
    }
}
