package io.etcdaws.platform.aws;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

class AwsCallExceptionTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            AccessDenied | because no identity-based policy allows the action | Allow the action
            AccessDenied | with an explicit deny in an identity-based policy  | Change the policy that denies
            AccessDenied | with an explicit deny in a service control policy  | Change the service control policy
            AccessDenied | because no permissions boundary allows the action  | Change the permissions boundary
            AccessDenied | because no VPC endpoint policy allows the action   | Change the VPC endpoint policy
            ExpiredToken | The security token has expired                     | Renew them
            """)
    void namesThePlaceAtWhichARefusalCanBeCorrected(String code, String reason, String advice) {
        AwsServiceException answer = AwsServiceException.builder()
                .statusCode(403)
                .awsErrorDetails(AwsErrorDetails.builder()
                        .errorCode(code)
                        .errorMessage(reason)
                        .build())
                .build();
        String said = AwsCallException.from("ec2:DescribeInstances", answer).getMessage();

        assertTrue(said.contains("). " + advice), said);
    }
}
