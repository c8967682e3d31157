package io.etcdaws.it;

import io.etcdaws.backup.store.S3Store;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.platform.config.Defaults;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.awaitility.Awaitility;

/** An S3 server that checks signatures and checksums: SeaweedFS, a process that exits with this one. */
public final class S3Server {
    /** Its objects cannot be deleted for a day: deleting one only hides it. */
    static final String BUCKET = "backups";

    /** The user {@code lab} may do everything, {@code reader} may not write. */
    private static final String USERS = """
            {"identities": [
              {"name": "lab", "credentials": [{"accessKey": "lab", "secretKey": "lab"}],
               "actions": ["Admin", "Read", "Write", "List"]},
              {"name": "reader", "credentials": [{"accessKey": "reader", "secretKey": "reader"}],
               "actions": ["Read", "List"]}]}
            """;

    /** SeaweedFS names sockets in /tmp after its ports, so servers with the same ports would talk to each other's parts. */
    private static final int PORT = 10_000 + 4 * Tools.networkNumber();

    /** No node has this address, so the server's many ports are free. */
    private static final String ADDRESS = Tools.network() + "255.1";

    public static final String URL = "http://" + ADDRESS + ":" + PORT;

    private static boolean started;

    private S3Server() {}

    /** A part of the bucket. */
    public static String location(String part) {
        return "s3://" + BUCKET + "/" + part;
    }

    public static SnapshotStore store(String part, String endpoint) {
        return new S3Store(
                LabGroup.SYSTEM,
                Defaults.AWS.build(),
                URI.create(location(part)),
                "us-east-1",
                Optional.of(URI.create(endpoint)));
    }

    /** Runs the AWS CLI with the credentials of the nodes. */
    public static void cli(String arguments) {
        Processes.run(cli() + arguments);
    }

    private static String cli() {
        return "env -i AWS_ACCESS_KEY_ID=lab AWS_SECRET_ACCESS_KEY=lab AWS_DEFAULT_REGION=us-east-1 '"
                + Path.of(Tools.required("LAB_PYTHON")).resolveSibling("aws") + "' --endpoint-url " + URL + " ";
    }

    /** Lets a node keep its snapshots in a part of the bucket. */
    public static LabNode use(LabNode node, String part) {
        return node.with("ETCD_AWS_SNAPSHOT_LOCATION", location(part))
                .with("ETCD_AWS_SNAPSHOT_ENDPOINT", URL)
                .with("AWS_ACCESS_KEY_ID", "lab")
                .with("AWS_SECRET_ACCESS_KEY", "lab");
    }

    /** Starts the server and makes the bucket, unless an earlier test class has done so. */
    public static synchronized void start() throws IOException {
        if (started) {
            return;
        }
        started = true;
        System.setProperty("aws.accessKeyId", "lab");
        System.setProperty("aws.secretAccessKey", "lab");
        Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "s3-");
        Files.writeString(directory.resolve("users.json"), USERS);
        String options = "-ip=" + ADDRESS + " -ip.bind="
                + ADDRESS + " -volume.max=40 -master.volumeSizeLimitMB=100 -s3 -s3.config=users.json -s3.port=" + PORT
                + " -master.port=" + (PORT + 1) + " -volume.port=" + (PORT + 2) + " -filer.port=" + (PORT + 3)
                + " -master.telemetry=false";
        List<String> server = new ArrayList<>(List.of(Tools.required("SEAWEEDFS"), "server", "-dir=" + directory));
        server.addAll(List.of(options.split(" ", -1)));
        Processes.start(directory, "seaweedfs", Map.of(), server);
        Awaitility.await("the S3 server").ignoreExceptions().untilAsserted(() -> new Socket(ADDRESS, PORT).close());
        String s3api = cli() + "s3api ";
        String lock = "'ObjectLockEnabled=Enabled,Rule={DefaultRetention={Mode=COMPLIANCE,Days=1}}'";
        // While the server starts, it may make the bucket and report an error. The CLI then asks again, and is refused.
        Processes.run(s3api + "create-bucket --object-lock-enabled-for-bucket --bucket " + BUCKET + " || " + s3api
                + "head-bucket --bucket " + BUCKET);
        Processes.run(
                s3api + "put-object-lock-configuration --bucket " + BUCKET + " --object-lock-configuration " + lock);
    }
}
