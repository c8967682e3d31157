package io.etcdaws.node.certificates;

import io.etcdaws.node.Downloads;
import io.etcdaws.node.Machine;
import io.etcdaws.node.Programs;
import io.etcdaws.node.rules.certificates.Installed;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Map;
import java.util.stream.Stream;

/** Where certificates are managed. */
public record TlsSite(Machine machine, Downloads downloads, InstantSource clock, EtcdLocator locator) {
    /** Finds the host and port of a machine's etcd. */
    public interface EtcdLocator {
        String endpointOn(Machine machine) throws IOException;
    }

    private static final String LAUNCHER = "/opt/etcd-aws/etcd-aws";

    public NodeCertificates certificates() {
        return new NodeCertificates(machine, downloads, clock);
    }

    /** The host and port of this node's etcd. */
    String etcd() throws IOException {
        return locator.endpointOn(machine);
    }

    Store store() {
        return new Store(machine, downloads);
    }

    TlsSources sources() {
        return new TlsSources(store(), clock);
    }

    Installed installed() throws IOException {
        return new PkiDirectory(machine).read();
    }

    /** The launcher runs the command as etcd's user and with the node's settings. */
    Programs.Result launch(String... arguments) throws IOException {
        return machine.programs()
                .run(Stream.concat(Stream.of(LAUNCHER), Stream.of(arguments)).toList(), Map.of());
    }
}
