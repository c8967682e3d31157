package io.etcdaws.platform.aws;

import java.util.Optional;
import software.amazon.awssdk.services.cloudformation.CloudFormationAsyncClient;
import software.amazon.awssdk.services.cloudformation.model.CloudFormationException;
import software.amazon.awssdk.services.cloudformation.model.ResourceSignalStatus;

/** Signals a stack. Blocks, and fails with {@link AwsCallException}. */
public final class CloudFormation {
    private final AwsClients aws;
    private final CloudFormationAsyncClient client;

    public CloudFormation(AwsClients aws) {
        this.aws = aws;
        this.client = aws.client(CloudFormationAsyncClient.builder());
    }

    /** Returns why the stack has rejected the signal of this instance, if it is not waiting for one. */
    public Optional<String> signal(String stack, String resource, boolean success) {
        String instance = aws.node().id().toString();
        try {
            aws.call(
                    "cloudformation:SignalResource",
                    () -> client.signalResource(request -> request.stackName(stack)
                            .logicalResourceId(resource)
                            .uniqueId(instance)
                            .status(success ? ResourceSignalStatus.SUCCESS : ResourceSignalStatus.FAILURE)));
            return Optional.empty();
        } catch (AwsCallException e) {
            if (e.getCause() instanceof CloudFormationException answer
                    && "ValidationError".equals(answer.awsErrorDetails().errorCode())) {
                return Optional.of(String.valueOf(answer.awsErrorDetails().errorMessage()));
            }
            throw e;
        }
    }
}
