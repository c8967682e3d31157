package io.etcdaws.node.setup.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.tag.TlsStage;
import io.etcdaws.node.StoredSetupOptions;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.UnitOverride;
import io.etcdaws.node.setup.MemberDatabase;
import io.etcdaws.platform.config.EnvironmentFile;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SetupTlsStageTest extends FreshMachineTest {
    private static final String WITH_TLS = "--tls-authority /ca";
    private static final String DESCRIBED =
            " --set ETCD_AWS_ETCD_CLIENT_SCHEME=http --set ETCD_AWS_PEERS_FILE_PATH=" + NodePaths.STATE_PEERS_FILE
                    + " --etcd-set ETCD_LISTEN_CLIENT_URLS=http://self:2379 --etcd-set ETCD_LISTEN_PEER_URLS=http://0.0.0.0:2380";

    private Map<String, String> installed() throws IOException {
        return EnvironmentFile.soundVariables(host.read(NodePaths.SETTINGS) + host.read(NodePaths.ETCD_SETTINGS));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # stage        | scheme | client URLs                         | certificate | token
            off            | http   | http://self:2379                    | false       | false
            trust          | http   | http://self:2379,https://self:2379  | true        | false
            peers          | https  | https://self:2379,http://self:2379  | true        | true
            authentication | https  | https://self:2379,http://self:2379  | true        | true
            closed         | https  | https://self:2379                   | true        | true
            """)
    void aNewInstanceFollowsTheGroupAndStoresWhatWasGiven(
            String stage, String scheme, String urls, boolean certificate, boolean token) throws IOException {
        setup.group.tags.put("etcd-aws:founders:tls", stage);

        host.write(NodePaths.PACKAGED_ETCD, "");
        setup.succeeds(WITH_TLS + DESCRIBED);

        assertEquals(scheme, installed().get("ETCD_AWS_ETCD_CLIENT_SCHEME"));
        assertEquals(scheme + "://0.0.0.0:2380", installed().get("ETCD_LISTEN_PEER_URLS"));
        assertEquals(urls, installed().get("ETCD_LISTEN_CLIENT_URLS"));
        assertEquals(certificate, installed().containsKey("ETCD_PEER_CERT_FILE"));
        assertEquals(token, installed().containsKey("ETCD_AWS_ETCD_TOKEN_FILE"));
        assertTrue(host.read(UnitOverride.FILE).contains(urls.replace("self", "$$host")), host.read(UnitOverride.FILE));
        assertTrue(host.read(StoredSetupOptions.FILE).contains("ETCD_LISTEN_CLIENT_URLS=http://self:2379\n"));
    }

    @Test
    void withoutAStageInTheGroupNothingNamesOne() throws IOException {
        setup.succeeds(WITH_TLS);

        assertEquals("https", installed().get("ETCD_AWS_ETCD_PEER_SCHEME"));
        assertFalse(installed().containsKey(TlsStage.VARIABLE));
    }

    @Test
    void theStageOfAClusterThatIsGoneOpensNoNewOne() throws IOException {
        setup.group.tags.put("etcd-aws:founders:tls", "off");
        setup.group.tag = Optional.empty();

        setup.succeeds(WITH_TLS);

        assertEquals("true", installed().get("ETCD_CLIENT_CERT_AUTH"));
    }

    @Test
    void aMemberKeepsItsStageWhateverTheGroupOrTheLineSays() throws IOException {
        setup.group.tags.put("etcd-aws:founders:tls", "trust");
        setup.succeeds(WITH_TLS);
        MemberDatabase.write(
                host.write("/var/lib/etcd/member/snap/db", ""), "http://10.0.0.1:2380", "http://10.0.0.1:2379");
        setup.group.tags.put("etcd-aws:founders:tls", "peers");

        setup.succeeds(WITH_TLS);
        setup.succeeds("--again");

        assertEquals("trust", installed().get(TlsStage.VARIABLE));
        setup.refuses("--no-tls", 2, "the TLS stage trust requires --tls-authority");
        setup.refuses("--again --set " + TlsStage.VARIABLE + "=peers", 2, "etcd-aws tls enable");
    }

    @Test
    void ownCertificatesAndPasswordsDoNotGoThroughTheStages() throws IOException {
        setup.group.tags.put("etcd-aws:founders:tls", "trust");

        setup.refuses(WITH_TLS + " --etcd-set ETCD_AUTH_TOKEN=simple", 2, "but this node has ETCD_AUTH_TOKEN");
    }
}
