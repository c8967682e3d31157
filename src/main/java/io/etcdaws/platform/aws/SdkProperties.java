package io.etcdaws.platform.aws;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.services.s3.S3SystemSetting;
import software.amazon.awssdk.utils.SystemSetting;

/** Gives the AWS SDK variables that are not in the environment. It has a system property for each variable, and prefers that. */
public final class SdkProperties {
    /** By the end of their variable. The SDK spells the property in its own way. */
    private static final Map<String, String> ENDPOINTS = Map.of(
            "", "",
            "_AUTO_SCALING", "AutoScaling",
            "_CLOUDFORMATION", "CloudFormation",
            "_CLOUDWATCH", "CloudWatch",
            "_CLOUDWATCH_LOGS", "CloudWatchLogs",
            "_EC2", "Ec2",
            "_S3", "S3",
            "_SECRETS_MANAGER", "SecretsManager",
            "_SSM", "Ssm",
            "_STS", "Sts");

    private SdkProperties() {}

    /** Pass the environment, too. Otherwise a general property would hide a more specific variable. */
    public static Map<String, String> of(Map<String, String> variables) {
        Map<String, String> names = new HashMap<>();
        Stream.<SystemSetting[]>of(
                        SdkSystemSetting.values(), ProfileFileSystemSetting.values(), S3SystemSetting.values())
                .flatMap(Stream::of)
                .forEach(it -> names.put(it.environmentVariable(), it.property()));
        ENDPOINTS.forEach(
                (variable, property) -> names.put("AWS_ENDPOINT_URL" + variable, "aws.endpointUrl" + property));
        Map<String, String> properties = new HashMap<>();
        variables.forEach((name, value) -> {
            String property = names.get(name);
            if (property != null && !value.isBlank()) {
                properties.put(property, value);
            }
        });
        return properties;
    }
}
