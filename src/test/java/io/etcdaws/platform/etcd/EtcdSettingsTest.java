package io.etcdaws.platform.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.Samples;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.tag.TlsStage;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.config.Settings;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdSettingsTest {
    @ParameterizedTest
    @CsvSource({"https, peers, https", "http, trust, http", "https, '', http"})
    void onTheWayToTlsAPlainUrlOfAMemberGetsNoToken(String scheme, String stage, String expected) {
        EtcdSettings settings = Settings.load(
                        Defaults.PERIODIC_MODE, Map.of("ETCD_CLIENT_SCHEME", scheme, TlsStage.VARIABLE, stage))
                .etcd();

        assertEquals(
                expected + "://10.0.0.1:2379",
                settings.httpUrlOf(
                        new EtcdEndpoint(Samples.address(1), "http://10.0.0.1:2379", "http://10.0.0.1:2380")));
    }
}
