package io.etcdaws.backup.restore;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.etcdaws.backup.restore.rules.stages.RestoreRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** Changes the record of an interrupted restore for tests of the whole program. */
public final class Records {
    private Records() {}

    /** As if its data was put in place so much earlier. */
    public static void age(Path dataDirectory, Duration time) throws IOException {
        RestoreRecordFile file = new RestoreRecordFile(dataDirectory.resolve("restoring"));
        RestoreRecord record = assertDoesNotThrow(file::read).orElseThrow();
        RestoreRecord.Placing placing = (RestoreRecord.Placing) record.stage();
        file.write(record.at(new RestoreRecord.Placing(placing.at().minus(time), placing.boot())));
    }
}
