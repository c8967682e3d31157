package io.etcdaws.platform.etcd.options;

import io.etcdaws.model.tag.TlsStage;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The settings of the peers file. {@code application.conf} explains them.
 *
 * @param tlsStage decides the schemes at which etcd listens
 * @param dataDirectory etcd's data directory, if the operator set it
 */
public record PeersFileSettings(
        Path path,
        PeersFileFormat format,
        boolean extended,
        String clientScheme,
        Optional<TlsStage> tlsStage,
        int clientPort,
        Optional<Path> dataDirectory) {}
