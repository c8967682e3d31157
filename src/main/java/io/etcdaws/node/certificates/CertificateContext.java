package io.etcdaws.node.certificates;

import io.etcdaws.model.tag.TlsStage;
import io.etcdaws.node.Downloader;
import io.etcdaws.node.Machine;
import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.rules.certificates.InstalledPkiFiles;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.TlsStageSettings;
import io.etcdaws.platform.config.EnvironmentFile;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Where certificates are managed. */
public record CertificateContext(Machine machine, Downloader downloader, EtcdLocator locator) {
    /** Finds the host and port of a machine's etcd. */
    public interface EtcdLocator {
        String endpointOn(Machine machine) throws IOException;
    }

    private static final String LAUNCHER = "/opt/etcd-aws/etcd-aws";

    public NodeCertificates certificates() {
        return new NodeCertificates(machine, downloader);
    }

    /** The host and port of this node's etcd. */
    String etcd() throws IOException {
        return locator.endpointOn(machine);
    }

    /** Empty if no command has changed the TLS of this node. */
    Optional<TlsStage> tlsStage() throws IOException {
        return TlsStageSettings.namedIn(
                EnvironmentFile.soundVariables(machine.read(NodePaths.SETTINGS).orElse("")));
    }

    TlsSourceStore store() {
        return new TlsSourceStore(machine, downloader);
    }

    TlsSourceReader sources() {
        return new TlsSourceReader(store());
    }

    InstalledPkiFiles installed() throws IOException {
        return new PkiDirectory(machine).read();
    }

    /** The launcher runs the command as etcd's user and with the node's settings. */
    ProgramRunner.Result launch(String... arguments) throws IOException {
        return machine.programs()
                .run(Stream.concat(Stream.of(LAUNCHER), Stream.of(arguments)).toList(), Map.of());
    }
}
