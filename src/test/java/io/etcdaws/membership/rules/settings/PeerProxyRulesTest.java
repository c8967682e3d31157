package io.etcdaws.membership.rules.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.model.etcd.PeerUrl;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerProxyRulesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http://10.0.1.2:2380      | HTTP_PROXY=p                                  | HTTP_PROXY
            http://10.0.1.2:2380      | http_proxy=p                                  | http_proxy
            http://10.0.1.2:2380      | HTTPS_PROXY=p                                 |
            https://10.0.1.2:2380     | HTTP_PROXY=p                                  |
            https://10.0.1.2:2380     | HTTPS_PROXY=p NO_PROXY=169.254.169.254        | HTTPS_PROXY
            http://10.0.1.2:2380      | HTTP_PROXY=p NO_PROXY=*                       |
            http://10.0.1.2:2380      | HTTP_PROXY=p NO_PROXY=a.example,10.0.0.0/16   |
            http://10.0.1.2:2380      | HTTP_PROXY=p NO_PROXY=10.0.0.0/24             | HTTP_PROXY
            http://10.0.1.2:2380      | HTTP_PROXY=p NO_PROXY=10.0.*,10.0.0.0/99      | HTTP_PROXY
            http://10.0.1.2:2380      | HTTP_PROXY=p no_proxy=10.0.1.2                |
            http://10.0.1.2:2380      | HTTP_PROXY=p no_proxy=10.0.1.2 NO_PROXY=x     | HTTP_PROXY
            http://10.0.1.2:2380      | HTTP_PROXY=p NO_PROXY=10.0.1.2:2379           | HTTP_PROXY
            http://10.0.1.2:2380      | HTTP_PROXY=p NO_PROXY=10.0.1.2:2380           |
            http://127.0.0.2:2380     | HTTP_PROXY=p                                  |
            http://[fd00:1::2]:2380   | HTTP_PROXY=p NO_PROXY=fd00:1::/64             |
            http://[fd00:1::2]:2380   | HTTP_PROXY=p NO_PROXY=fd00:2::/64,0.0.0.0/0   | HTTP_PROXY
            http://a.example.com:2380 | HTTP_PROXY=p NO_PROXY=Example.com             |
            http://example.com:2380   | HTTP_PROXY=p NO_PROXY=.example.com            | HTTP_PROXY
            """)
    void readsTheVariablesAsGoDoes(String peer, String variables, @Nullable String proxy) {
        PeerProxyRules rules = new PeerProxyRules(
                HarmfulStartRulesTest.start(variables, 0).options().proxyVariables());

        assertEquals(
                Optional.ofNullable(proxy),
                rules.find(List.of(PeerUrl.parse(peer))).map(HarmfulSetting::variable));
    }

    @Test
    void neverShowsThePasswordOfTheProxy() {
        PeerProxyRules rules = new PeerProxyRules(Map.of("HTTP_PROXY", "http://user:secret@proxy:3128"));

        assertFalse(rules.find(List.of(PeerUrl.parse("http://10.0.1.2:2380")))
                .orElseThrow()
                .problem()
                .toString()
                .contains("secret"));
    }
}
