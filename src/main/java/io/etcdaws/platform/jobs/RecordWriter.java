package io.etcdaws.platform.jobs;

import io.etcdaws.model.Observation;
import io.etcdaws.model.RecordChange;
import io.etcdaws.platform.CommandFailedException;
import java.io.IOException;
import java.time.Duration;

/** Writes a part of the group's record, blocks, and returns what AWS has done. */
public interface RecordWriter {
    /** AWS can take some seconds to show a new tag. */
    Duration UNTIL_SHOWN = Duration.ofSeconds(10);

    String write(RecordChange change, Observation seen) throws CommandFailedException, IOException;
}
