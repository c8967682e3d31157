package io.etcdaws.backup.rules.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.rules.undo.NamespaceKeys;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NamespaceKeysTest {
    @ParameterizedTest
    @CsvSource({
        "shop, namespaces/shop, true",
        "shop, namespaces/shopping, false",
        "shop, pods/shop/a, true",
        "shop, pods/other/shop, false",
        "shop, clusterroles/shop, false",
        "shop, services/specs/shop/a, true",
        "shop, example.com/widgets/shop/a, true",
        "shop, example.com/tenants/shop, false",
        "endpoints, services/endpoints/other/a, false",
        "endpoints, services/endpoints/endpoints/a, true",
        "specs, services/specs/other/a, false",
        "widgets, example.com/widgets/other/a, false",
        "tenants, example.com/tenants/a, false",
        "namespaces, namespaces/a, false"
    })
    void hasOnlyItsOwnKeysEvenIfItIsNamedLikeAKind(String name, String key, boolean expected) {
        assertEquals(expected, NamespaceKeys.parse(name).contains(new EtcdKey("/registry/" + key)));
    }
}
