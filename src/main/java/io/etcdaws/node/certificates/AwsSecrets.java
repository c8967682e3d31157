package io.etcdaws.node.certificates;

import io.etcdaws.node.rules.certificates.TlsSource;
import io.etcdaws.node.rules.certificates.TlsSourceContent;
import io.etcdaws.platform.aws.AwsClients;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerAsyncClient;
import software.amazon.awssdk.services.secretsmanager.model.GetSecretValueResponse;
import software.amazon.awssdk.services.ssm.SsmAsyncClient;

/** Calls Secrets Manager and the Parameter Store. Its methods fail with {@link AwsCallException}. */
final class AwsSecrets {
    private final Supplier<AwsClients> aws;
    private @Nullable AwsClients clients;
    private @Nullable SecretsManagerAsyncClient secrets;

    AwsSecrets(Supplier<AwsClients> aws) {
        this.aws = aws;
    }

    TlsSourceContent getSecret(TlsSource source) throws IOException {
        SecretsManagerAsyncClient client = secrets();
        GetSecretValueResponse answer = clients()
                .call("secretsmanager:GetSecretValue", () -> client.getSecretValue(it -> it.secretId(source.name())));
        if (answer.secretString() == null) {
            throw new IOException(
                    "its value is binary. Store it as a string"); // It must not count as empty, and be replaced.
        }
        return new TlsSourceContent(source, answer.secretString(), Optional.ofNullable(answer.versionId()));
    }

    void putSecret(TlsSource source, String version, String content) {
        SecretsManagerAsyncClient client = secrets();
        clients()
                .call(
                        "secretsmanager:PutSecretValue",
                        () -> client.putSecretValue(it -> it.secretId(source.name())
                                .clientRequestToken(version)
                                .secretString(content)));
    }

    String getParameter(TlsSource source) {
        SsmAsyncClient client = clients().client(SsmAsyncClient.builder());
        return clients()
                .call(
                        "ssm:GetParameter",
                        () -> client.getParameter(it -> it.name(source.name()).withDecryption(true)))
                .parameter()
                .value();
    }

    /** Empty if AWS has not answered. */
    static String errorCode(Exception failure) {
        return failure.getCause() instanceof AwsServiceException answer && answer.awsErrorDetails() != null
                ? Objects.requireNonNullElse(answer.awsErrorDetails().errorCode(), "")
                : "";
    }

    private AwsClients clients() {
        if (clients == null) {
            clients = aws.get();
        }
        return clients;
    }

    private SecretsManagerAsyncClient secrets() {
        if (secrets == null) {
            secrets = clients().client(SecretsManagerAsyncClient.builder());
        }
        return secrets;
    }
}
