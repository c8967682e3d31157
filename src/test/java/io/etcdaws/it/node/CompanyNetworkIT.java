package io.etcdaws.it.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.TestProxy;
import io.etcdaws.it.Capability;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.platform.aws.StsAnswers;
import io.etcdaws.platform.etcd.credentials.PemFixtures;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The packed jar behind a proxy, with a private authority, and beside an etcd whose client port serves only gRPC. */
@Capability
@Tag("status")
class CompanyNetworkIT extends WholeProgramTest {
    @Test
    void reachesAwsThroughAProxyOverIpv6AndTheMetadataWithoutIt() throws Exception {
        LabNode node = groupOf(1).node(0);
        try (TestProxy proxy = new TestProxy("::1");
                ScriptedServer secure = ScriptedServer.tls(PemFixtures.serverContext())) {
            secure.on(
                            "POST /",
                            StsAnswers.webIdentity("ASIAOFSTS", Instant.now().plusSeconds(3600)))
                    .otherwise(ScriptedServer.xml(
                            200, "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>"));
            URI metadata = URI.create(node.variable("AWS_EC2_METADATA_SERVICE_ENDPOINT"));
            String apis = "http://aws.test:"
                    + URI.create(node.variable("AWS_ENDPOINT_URL")).getPort();
            // Names, because loopback addresses never use a proxy. Only the proxy knows aws.test.
            // The proxy's IPv4 address must refuse connections, but other tests listen at 127.0.0.1.
            String hosts = node.address() + " proxy.test\n::1 proxy.test\n" + metadata.getHost() + " metadata.test\n";
            String password = URLEncoder.encode(TestProxy.PASSWORD, StandardCharsets.UTF_8);
            String url = "http://" + TestProxy.USER + ":" + password + "@proxy.test:" + proxy.port();
            node.with("JVM_OPTIONS", "-Djdk.net.hosts.file=" + file("hosts", hosts))
                    .with("HTTP_PROXY", url)
                    .with("https_proxy", url)
                    .with("AWS_ENDPOINT_URL", apis)
                    .with("AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://metadata.test:" + metadata.getPort())
                    .with("ETCD_AWS_LOG_LEVEL", "trace");

            Result once = node.run("--once");
            once.succeeded();
            assertEquals(
                    1,
                    once.stderr()
                            .lines()
                            .filter(it -> it.contains("use the proxy proxy.test:"))
                            .count());
            assertFalse(once.stderr().contains(password) || once.stderr().contains(TestProxy.PASSWORD));
            assertEquals(
                    List.of("POST " + apis + "/"),
                    proxy.asked().stream().distinct().toList());

            node.with("ETCD_AWS_LOG_LEVEL", "info")
                    .with("ETCD_AWS_SNAPSHOT_LOCATION", "s3://bucket")
                    .with("ETCD_AWS_SNAPSHOT_ENDPOINT", "https://aws.test:" + secure.port());
            assertEnds(5, "set AWS_CA_BUNDLE", node.run("snapshot", "list"));

            node.with("AWS_CA_BUNDLE", file("ca.pem", PemFixtures.CA))
                    .with("AWS_WEB_IDENTITY_TOKEN_FILE", file("token", "jwt"))
                    .with("AWS_ROLE_ARN", "arn:aws:iam::123456789012:role/etcd")
                    .with("AWS_ENDPOINT_URL_STS", "https://aws.test:" + secure.port())
                    .run("snapshot", "list")
                    .succeeded();
            ScriptedServer.Request listing = secure.requests().getLast();
            assertTrue(listing.header("Authorization").orElseThrow().contains("ASIAOFSTS"), listing::toString);
        }
    }

    private String file(String name, String content) throws Exception {
        return Files.writeString(directory.resolve(name), content).toString();
    }

    @Test
    void namesAClientPortThatServesOnlyGrpcAndJoinsThroughTheHttpPort() {
        LabGroup group = groupOf(1);
        LabNode first = withHttpPort(group.node(0));
        group.serving();
        String id = first.etcdctl("member", "list", "-w", "json")
                .succeeded()
                .replaceFirst("(?s).*\"cluster_id\":(\\d+).*", "$1");
        group.cloud().tag("etcd-aws:cluster-id", Long.toHexString(Long.parseUnsignedLong(id)));
        group.cloud().setDesired(2);
        LabNode second = withHttpPort(group.launch());

        for (Result run : List.of(second.run("plan"), first.run("doctor"))) {
            String said = run.stdout() + run.stderr();
            assertTrue(said.contains("serves only gRPC") && said.contains("set etcd.client-http-port"), said);
            assertFalse(
                    said.contains("00 00") || said.contains("snapshot restore") || said.contains("force-new"), said);
        }

        second.with("ETCD_AWS_ETCD_CLIENT_HTTP_PORT", "2381").decideAndStartEtcd();
        Awaitility.await("the second node to serve")
                .until(() -> second.etcdctl("endpoint", "status").exitCode() == 0);
    }

    private static LabNode withHttpPort(LabNode node) {
        return node.withEtcdFlag("--listen-client-http-urls=http://" + node.address() + ":2381");
    }
}
