package io.etcdaws.backup.restore.replay;

import io.etcdaws.backup.restore.rules.NodeLogin;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.etcd.ClientRestriction;
import io.etcdaws.platform.etcd.KeyPermission;
import io.etcdaws.platform.os.ScratchDirectory;
import io.etcdaws.platform.protobuf.EtcdFieldNumbers;
import io.etcdaws.platform.protobuf.ProtobufWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/** Turns authentication on in a database, with this node as an administrator. An etcd applies the requests from its log, and hashes the password. */
public record AuthenticationEnabler(ChangeReplayer replayer, NodeLogin login) {
    private static final String ROOT = "root";

    /**
     * Returns the changed database. The given file is gone afterwards.
     *
     * @param directory the directory for the result, which must not exist
     */
    public Path apply(Path database, Path directory) throws IOException {
        ScratchDirectory.deleteTree(directory);
        replayer.moveInto(directory, database);
        long lastEntry;
        try (WalAppender log = new WalAppender(directory)) {
            // Anybody could have created these users and roles while authentication was off.
            createRole(log, ROOT);
            createUser(log, ROOT, login.password().filter(_ -> login.user().equals(ROOT)), ROOT);
            if (!login.user().equals(ROOT)) {
                createUser(log, login.user(), login.password(), ROOT);
            }
            if (login.restrictsClients()) {
                restrictClients(log);
            }
            append(log, EtcdFieldNumbers.INTERNAL_RAFT_REQUEST_AUTH_ENABLE, new ProtobufWriter());
            log.commit();
            lastEntry = log.index();
        }
        replayer.etcd().apply(directory, lastEntry, ChangeReplayer.Applier.ANY_REVISION, Optional.empty());
        ScratchDirectory.deleteTree(directory.resolve("member/wal"));
        Path changed = directory.resolve(DatabaseFile.IN_DATA_DIRECTORY);
        try (DatabaseFile file = new DatabaseFile(changed)) {
            if (!file.requiresLogin()) {
                throw new IOException("etcd has not turned authentication on");
            }
        }
        return changed;
    }

    private static void restrictClients(WalAppender log) throws IOException {
        createRole(log, ClientRestriction.CLIENT);
        for (KeyPermission permission : ClientRestriction.PERMISSIONS) {
            append(
                    log,
                    EtcdFieldNumbers.INTERNAL_RAFT_REQUEST_AUTH_ROLE_GRANT_PERMISSION,
                    named(ClientRestriction.CLIENT)
                            .message(
                                    EtcdFieldNumbers.AUTH_ROLE_GRANT_PERMISSION_REQUEST_PERM,
                                    new ProtobufWriter()
                                            .number(
                                                    EtcdFieldNumbers.PERMISSION_PERM_TYPE,
                                                    permission.right().number())
                                            .bytes(
                                                    EtcdFieldNumbers.PERMISSION_KEY,
                                                    ByteString.fromString(permission.from())
                                                            .decodeBase64())
                                            .bytes(
                                                    EtcdFieldNumbers.PERMISSION_RANGE_END,
                                                    ByteString.fromString(permission.to())
                                                            .decodeBase64())));
        }
        createUser(log, ClientRestriction.CLIENT, Optional.empty(), ClientRestriction.CLIENT);
        createRole(log, ClientRestriction.MARK);
    }

    /** Deleting a role also takes it from each user. */
    private static void createRole(WalAppender log, String name) throws IOException {
        append(log, EtcdFieldNumbers.INTERNAL_RAFT_REQUEST_AUTH_ROLE_DELETE, named(name));
        append(log, EtcdFieldNumbers.INTERNAL_RAFT_REQUEST_AUTH_ROLE_ADD, named(name));
    }

    private static void createUser(WalAppender log, String name, Optional<String> password, String role)
            throws IOException {
        append(log, EtcdFieldNumbers.INTERNAL_RAFT_REQUEST_AUTH_USER_DELETE, named(name));
        append(
                log,
                EtcdFieldNumbers.INTERNAL_RAFT_REQUEST_AUTH_USER_ADD,
                named(name)
                        .bytes(
                                EtcdFieldNumbers.AUTH_USER_ADD_REQUEST_PASSWORD,
                                ByteString.fromString(password.orElse("")))
                        .message(
                                EtcdFieldNumbers.AUTH_USER_ADD_REQUEST_OPTIONS,
                                new ProtobufWriter()
                                        .number(
                                                EtcdFieldNumbers.USER_ADD_OPTIONS_NO_PASSWORD,
                                                password.isEmpty() ? 1 : 0)));
        append(
                log,
                EtcdFieldNumbers.INTERNAL_RAFT_REQUEST_AUTH_USER_GRANT_ROLE,
                named(name).bytes(EtcdFieldNumbers.AUTH_USER_GRANT_ROLE_REQUEST_ROLE, ByteString.fromString(role)));
    }

    private static ProtobufWriter named(String name) {
        return new ProtobufWriter().bytes(EtcdFieldNumbers.AUTH_REQUEST_NAME, ByteString.fromString(name));
    }

    private static void append(WalAppender log, int kind, ProtobufWriter content) throws IOException {
        log.append(ReplayWalBuilder.request(log).message(kind, content), 0, _ -> {});
    }
}
