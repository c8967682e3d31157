package io.etcdaws.backup.restore;

import java.util.List;
import java.util.Optional;

/** The data, and who knows the alternatives to it. */
record FoundSource(Source source, Adviser adviser) {

    static FoundSource alone(Source source, Restore.Request request) {
        return new FoundSource(source, new Adviser(request, Optional.empty(), Optional.empty()));
    }

    List<String> warnings() {
        return adviser.recorded().flatMap(it -> it.until().warning()).stream().toList();
    }
}
