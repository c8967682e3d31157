package io.etcdaws.platform.etcd.client;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdErrorClassifierTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            write tcp 127.0.0.1:41234->127.0.0.1:2379: write: broken pipe           | clientAuth
            read tcp 127.0.0.1:41234->127.0.0.1:2379: read: connection reset by peer | clientAuth
            error reading server preface: remote error: tls: bad certificate         | clientAuth
            connection closed                                                        | clientAuth
            connection error: Error while dialing: dial tcp 10.0.9.9:3128: refused   | NO_PROXY
            Error while dialing failed to do connect handshake, response: <html>     | NO_PROXY
            CommonName of client sending a request against gateway will be ignored   | a certificate without one
            etcdserver: authentication failed, invalid user ID or password           | correct ETCD_AWS_ETCD_USERNAME
            """)
    void namesTheStepThatHelps(String message, String advice) {
        HttpReply reply = new HttpReply(
                "POST https://10.0.0.1:2379/v3/kv/range",
                503,
                Optional.empty(),
                Optional.empty(),
                "{\"message\": \"" + message + "\"}");
        String said = EtcdErrorClassifier.of(reply).detail();

        assertTrue(said.contains(advice) && !said.contains("<html>"), said);
    }
}
