package io.etcdaws.platform.aws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SdkPropertiesTest {
    /** The SDK's generated code is the only source for the two spellings. */
    @ParameterizedTest
    @CsvSource({
        "autoscaling, AutoScaling",
        "cloudformation, CloudFormation",
        "cloudwatch, CloudWatch",
        "cloudwatchlogs, CloudWatchLogs",
        "ec2, Ec2",
        "s3, S3",
        "secretsmanager, SecretsManager",
        "ssm, Ssm",
        "sts, Sts"
    })
    void eachClientGetsItsEndpoint(String service, String name) throws IOException {
        String builder = "/software/amazon/awssdk/services/" + service + "/Default" + name + "BaseClientBuilder.class";
        try (InputStream in = getClass().getResourceAsStream(builder)) {
            Matcher names = Pattern.compile("(?s)(AWS_ENDPOINT_URL_\\w+).*?(aws\\.endpointUrl\\w+)")
                    .matcher(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1));
            assertTrue(names.find());
            assertEquals(Map.of(names.group(2), "url"), SdkProperties.of(Map.of(names.group(1), "url")));
        }
    }

    @Test
    void credentialsAndProfilesArePassedButNoEmptyVariable() {
        assertEquals(
                Map.of("aws.accessKeyId", "key", "aws.profile", "backup"),
                SdkProperties.of(
                        Map.of("AWS_ACCESS_KEY_ID", "key", "AWS_PROFILE", "backup", "AWS_REGION", "", "OTHER", "1")));
    }
}
