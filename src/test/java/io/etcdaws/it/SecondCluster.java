package io.etcdaws.it;

import io.etcdaws.it.Tools.Etcd;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Sets up a second cluster in a group, with its own tag, ports and files. */
public final class SecondCluster {
    public static final String TAG = "etcd-aws:events";
    private static final int CLIENT_PORT = 4001;

    private SecondCluster() {}

    /** The second etcd and etcd-aws on the instance of a node. The caller closes it. Only the first has the lab's port. */
    public static LabNode beside(LabNode first, LabGroup group, Path directory) {
        LabNode second = new LabNode(
                group.cloud(), first.id(), first.address(), directory.resolve("second"), Etcd.CURRENT, List.of());
        Stream.of("AWS_ENDPOINT_URL", "AWS_EC2_METADATA_SERVICE_ENDPOINT")
                .forEach(name -> second.with(name, first.variable(name)));
        return second.withLabPort(false)
                .listening("http", CLIENT_PORT, "http", 7001)
                .with("ETCD_AWS_ETCD_CLIENT_PORT", Integer.toString(CLIENT_PORT))
                .with("ETCD_AWS_ETCD_PEER_PORT", "7001")
                .with("ETCD_AWS_GROUP_CLUSTER_TAG", TAG);
    }
}
