package io.etcdaws.platform.aws;

/** Is notified of every call of the AWS API, on any thread. */
@FunctionalInterface
public interface AwsCallListener {
    AwsCallListener NONE = (_, _) -> {};

    /**
     * A call has ended.
     *
     * @param action as IAM policies spell it, such as {@code ec2:DescribeInstances}
     * @param outcome {@code ok}, {@code throttled}, {@code denied}, {@code unreachable}, {@code no-credentials} or
     *     {@code failed}
     */
    void called(String action, String outcome);
}
