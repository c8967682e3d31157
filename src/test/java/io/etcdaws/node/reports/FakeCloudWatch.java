package io.etcdaws.node.reports;

import io.etcdaws.ScriptedServer;
import io.etcdaws.startup.wiring.CommandLines;
import java.util.Properties;

/** Points the AWS SDK of this process at a server that accepts every call, until it is closed. */
public final class FakeCloudWatch implements AutoCloseable {
    public final ScriptedServer server = ScriptedServer.start().otherwise(answer(200, ""));

    private final Properties before = (Properties) System.getProperties().clone();

    public FakeCloudWatch(CommandLines commandLines) {
        System.setProperty("aws.endpointUrl", server.url().toString());
        System.setProperty("aws.accessKeyId", "test");
        System.setProperty("aws.secretAccessKey", "test");
        commandLines.environment.put("AWS_REGION", "eu-west-1");
    }

    public static ScriptedServer.Answer answer(int status, String body) {
        return ScriptedServer.http(
                status, "application/x-amz-json-1.1", body, "x-amzn-RequestId: 1", "smithy-protocol: rpc-v2-cbor");
    }

    @Override
    public void close() {
        System.setProperties(before);
        server.close();
    }
}
