package io.etcdaws.it.life;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.etcdaws.it.LabNode;
import io.etcdaws.node.certificates.commands.NodeCommands;
import io.etcdaws.node.rules.certificates.ClientCredentials;
import io.etcdaws.node.rules.certificates.PkiFile;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.ProxyForwarder;
import io.etcdaws.node.rules.setup.SettingsFiles;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.TlsMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Gives nodes the certificates and settings of {@code setup --tls-authority}. The commands for certificates use fixed paths, so they run
 * in this process, with the node's directory as the root.
 *
 * @param directory has the secrets that all nodes share
 */
record GeneratedCertificates(Path directory) {
    private static final String SECRETS = "/secrets";

    /** The first node creates the authority. */
    void install(LabNode node) throws IOException {
        Path secrets = directory.resolve("secrets");
        if (!Files.exists(secrets)) {
            Files.createDirectory(secrets);
            Files.createFile(secrets.resolve("authority.pem"));
            Files.createFile(secrets.resolve("client.pem"));
        }
        NodeCommands commands = commandsOn(node);
        Files.createSymbolicLink(commands.node.machine.path(SECRETS), secrets);
        commands.setUp("--tls-authority", SECRETS + "/authority.pem", "--tls-client", SECRETS + "/client.pem");
        commands.run("renew");

        Map<String, String> files = SettingsFiles.of(
                new SetupOptions(List.of(), "/", List::of), TlsMode.SEPARATE_AUTHORITIES, ProxyForwarder.NONE);
        (files.get(NodePaths.SETTINGS) + files.get(NodePaths.ETCD_SETTINGS))
                .lines()
                .filter(line -> line.matches("\\w+(SCHEME|FILE|CERT_AUTH|AUTH_TOKEN|COMPACTION_\\w+)=.*"))
                .map(line -> line.replace(PkiFile.DIRECTORY, node.directory() + PkiFile.DIRECTORY)
                        .split("=", 2))
                .forEach(setting -> node.with(setting[0], setting[1]));
    }

    /** Turns authentication on, as etcd's unit does after each start. Returns the token of the user {@code client}. */
    String restrictClients(LabNode node) {
        commandsOn(node).run("offer");
        String secret = assertDoesNotThrow(() -> Files.readString(directory.resolve("secrets/client.pem")));
        return ClientCredentials.parse(secret).token().text().strip();
    }

    private static NodeCommands commandsOn(LabNode node) {
        NodeCommands commands = new NodeCommands(node.directory());
        commands.node.address = node.etcdAddress();
        commands.node.clock.now = Instant.now();
        commands.etcd = node.clientUrl().replace("https://", "");
        return commands;
    }

    /** The options of etcdctl for an administrator on a member. */
    static List<String> ofAdministrator(LabNode node) {
        String identity = node.directory() + PkiFile.CLIENT.path();
        return List.of("--cacert=" + node.directory() + PkiFile.CA.path(), "--cert=" + identity, "--key=" + identity);
    }
}
