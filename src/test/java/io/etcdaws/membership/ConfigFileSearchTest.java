package io.etcdaws.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigFileSearchTest {

    @ParameterizedTest
    @CsvSource({
        "ExecStart={ path=/bin/etcd ; argv[]=/bin/etcd --config-file /e.yml ; pid=0 }, /e.yml",
        "argv[]=/bin/etcd --config-file=/e.yml ;, /e.yml",
        "Environment=ETCD_CONFIG_FILE=/e.yml A=b, /e.yml",
        "Environment=AWS_CONFIG_FILE=/aws,"
    })
    void findsTheFileInAUnit(String unit, @Nullable Path file) {
        assertEquals(Optional.ofNullable(file), ConfigFileSearch.namedIn(unit));
    }
}
