package io.etcdaws.startup;

import io.etcdaws.node.certificates.X509Codec;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.ProcessExit;
import io.etcdaws.platform.config.EnvironmentFile;
import io.etcdaws.platform.http.JdkHttpCaller;
import io.etcdaws.platform.os.AtExit;
import io.etcdaws.platform.os.ChildProcess;
import io.etcdaws.platform.os.ScratchDirectory;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs one-shot mode, periodic mode and {@code status} briefly on a loopback address, so that Java can record the classes
 * for the class archive.
 */
public final class Rehearsal {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private static final Duration TIME_FOR_ROUNDS = Duration.ofSeconds(4);

    private static final String PASSWORD = "rehearsal";

    private Rehearsal() {}

    public static void main(String[] arguments) {
        ProcessExit.after(LIMIT, () -> require(false, "over within " + LIMIT.toSeconds() + " s"));
        try (ScratchDirectory scratch = ScratchDirectory.in(ScratchDirectory.TEMPORARY)) {
            rehearse(scratch.path());
        } catch (IOException | GeneralSecurityException e) {
            require(false, e.toString());
        }
        System.exit(0);
    }

    private static void rehearse(Path directory) throws IOException, GeneralSecurityException {

        Path peersFile = directory.resolve("etcd-peers");
        Path keys = createKey(directory);
        require(X509Codec.key(X509Codec.newKey()).isPresent(), "a key of a node can be read");
        require(EnvironmentFile.soundVariables("A=1\n").size() == 1, "settings can be read");
        RehearsalServer rehearsalServer = new RehearsalServer();
        String aws = "https://localhost:" + rehearsalServer.serveApis(keys, PASSWORD);
        System.setProperty("javax.net.ssl.trustStore", keys.toString());
        System.setProperty("javax.net.ssl.trustStorePassword", PASSWORD);
        System.setProperty("aws.accessKeyId", "none");
        System.setProperty("aws.secretAccessKey", "none");
        int management = freePort();
        // Not this machine's data directory, because etcd-aws writes a note there.
        Path data = directory.resolve("data");
        Files.createFile(Files.createDirectories(data.resolve("member/wal")).resolve("0.wal"));
        Map<String, String> environment = new HashMap<>();
        environment.put("ETCD_AWS_ETCD_DATA_DIR", data.toString());
        environment.put("ETCD_AWS_METADATA_ENDPOINT", rehearsalServer.serveMetadata());
        environment.put("ETCD_AWS_METADATA_WATCH_INTERVAL", "1s");
        environment.put("ETCD_AWS_ETCD_CLIENT_PORT", "" + rehearsalServer.serveEtcd());
        environment.put("ETCD_AWS_ETCD_PEER_PORT", "" + rehearsalServer.serveEtcd());
        environment.put("ETCD_AWS_PEERS_FILE_PATH", peersFile.toString());
        environment.put("ETCD_AWS_RECONCILE_INTERVAL", "1s");
        environment.put("ETCD_AWS_MANAGEMENT_ADDRESS", "127.0.0.1:" + management);

        System.setProperty("aws.endpointUrl", aws);
        require(Main.run(environment, "--once") == ExitCode.DONE, "the one-shot writes the file");
        // Otherwise etcd-aws would ask the peers first.
        Files.delete(Path.of(peersFile + ".lock"));
        System.setProperty("aws.endpointUrl", "https://localhost:" + freePort());
        require(Main.run(environment, "--once") == ExitCode.DONE, "etcd starts with its own data without AWS");
        System.setProperty("aws.endpointUrl", aws);
        Thread periodic = new Thread(() -> Main.run(environment), "rehearsed");
        periodic.setDaemon(true);
        periodic.start();
        String pages = "http://127.0.0.1:" + management;
        while (Threads.await(JdkHttpCaller.fetch(pages + "/health/ready")).isEmpty()) {
            Threads.sleep(POLL_INTERVAL);
        }
        Threads.sleep(TIME_FOR_ROUNDS);
        for (String page : new String[] {"/", "/status", "/metrics", "/health/live", "/health/ready"}) {
            require(Threads.await(JdkHttpCaller.fetch(pages + page)).isPresent(), page + " is there");
        }
        // Its verdict does not matter, because this group has no backup.
        Main.run(environment, "status");
    }

    /** Returns a PKCS #12 store with a key for localhost, so that the TLS classes are recorded, too. */
    private static Path createKey(Path directory) throws IOException {
        String options = "-genkeypair -keyalg EC -dname CN=localhost -ext san=dns:localhost -keystore keys -storepass ";
        ProcessBuilder keytool = new ProcessBuilder(System.getProperty("java.home") + "/bin/keytool");
        keytool.command().addAll(List.of((options + PASSWORD).split(" ")));
        keytool.directory(directory.toFile()).inheritIO();
        require(ChildProcess.run(keytool, LIMIT, "Check this Java").exitCode() == 0, "keytool creates a key");
        return directory.resolve("keys");
    }

    /** An incomplete rehearsal must not leave an archive. */
    private static void require(boolean held, String what) {
        if (!held) {
            System.err.println("the rehearsal failed: " + what);
            AtExit.closeAll();
            Runtime.getRuntime().halt(1);
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
