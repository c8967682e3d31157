package io.etcdaws.platform.aws;

import static io.etcdaws.platform.aws.AwsApiFixture.element;

import io.etcdaws.ScriptedServer;
import java.time.Instant;

/** Answers of STS, in the shape of its service model. */
public final class StsAnswers {
    private StsAnswers() {}

    public static ScriptedServer.Answer webIdentity(String accessKey, Instant expiration) {
        return ScriptedServer.xml(
                200,
                element(
                        "AssumeRoleWithWebIdentityResponse/AssumeRoleWithWebIdentityResult",
                        element("AssumedRoleUser/Arn", "arn:aws:sts::123456789012:assumed-role/etcd/session"),
                        element(
                                "Credentials",
                                element("AccessKeyId", accessKey),
                                element("SecretAccessKey", "secret"),
                                element("SessionToken", "token"),
                                element("Expiration", expiration.toString()))));
    }
}
