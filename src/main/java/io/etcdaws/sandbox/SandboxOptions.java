package io.etcdaws.sandbox;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The options of the sandbox.
 *
 * @param etcd the etcd program or its directory; otherwise the one on the PATH
 * @param script a file with commands; otherwise they are typed
 * @param brief whether to show the {@link BriefTimeline}
 */
public record SandboxOptions(
        int nodes, Optional<Path> etcd, Optional<Path> script, boolean automaticRecovery, boolean brief) {}
