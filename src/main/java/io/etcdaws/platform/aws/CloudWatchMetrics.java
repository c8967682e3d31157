package io.etcdaws.platform.aws;

import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.cloudwatch.CloudWatchAsyncClient;
import software.amazon.awssdk.services.cloudwatch.model.Dimension;
import software.amazon.awssdk.services.cloudwatch.model.MetricDatum;

/** Sends the metrics of a group to CloudWatch. */
public final class CloudWatchMetrics {
    private final AwsClients aws;
    private final CloudWatchAsyncClient client;

    /** This may read the instance metadata, and fail like {@link #put}. */
    public CloudWatchMetrics(AwsClients aws) {
        this.aws = aws;
        this.client = aws.client(CloudWatchAsyncClient.builder());
    }

    /** Blocks, and fails with {@link AwsCallException}. */
    public void put(String group, Map<String, Long> values) {
        Dimension dimension = Dimension.builder().name("Group").value(group).build();
        List<MetricDatum> data = values.entrySet().stream()
                .map(metric -> MetricDatum.builder()
                        .metricName(metric.getKey())
                        .value(metric.getValue().doubleValue())
                        .dimensions(dimension)
                        .build())
                .toList();
        aws.call(
                "cloudwatch:PutMetricData",
                () -> client.putMetricData(
                        request -> request.namespace("etcd-aws").metricData(data)));
    }
}
