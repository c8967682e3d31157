package io.etcdaws.membership.local;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.etcd.EtcdConfigFile;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.released.EachRelease;
import io.etcdaws.released.Release;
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

    @ParameterizedTest
    @EachRelease(since = "0.2.0", rows = "ignored")
    void findsTheFileOfAnEtcdThatAReleaseHasStopped(Release release, String file) {
        Path stored = release.files().resolve("stored");
        EtcdData data = new EtcdData(stored.resolve("ignored"), EtcdData.Origin.SETTING, Optional.empty());
        ConfigFileSearch search = new ConfigFileSearch(data, stored.resolve("peers/etcd-peers"));

        assertEquals(
                Optional.of(new EtcdConfigFile(file, EtcdConfigFile.Source.STOPPED_PROCESS, false)),
                search.find(data.inspect().directory(), Optional.empty()));
    }
}
