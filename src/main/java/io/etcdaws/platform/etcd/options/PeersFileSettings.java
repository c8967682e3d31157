package io.etcdaws.platform.etcd.options;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The settings of the peers file. {@code application.conf} explains them.
 *
 * @param dataDirectory etcd's data directory, if the operator set it
 */
public record PeersFileSettings(
        Path path,
        PeersFileFormat format,
        boolean extended,
        String clientScheme,
        int clientPort,
        Optional<Path> dataDirectory) {}
