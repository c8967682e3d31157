package io.etcdaws.platform.etcd.client;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Database;
import io.etcdaws.model.etcd.Endpoint;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.KeysHash;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.etcd.MemberStatus;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/** The changes of the member at an endpoint. */
public record HttpChangeSource(HttpEtcdClient client, Endpoint member) implements ChangeSource {
    @Override
    public Position position() {
        MemberStatus status = EtcdException.await(client.read(member, V3Api::status));
        return new Position(
                status.cluster(), status.revision(), status.database().inUse());
    }

    @Override
    public Confirmed confirmed() {
        return EtcdException.await(client.confirmed(member));
    }

    @Override
    public Watch watch(ClusterId cluster, long revision) {
        return EtcdException.await(client.read(
                member, api -> api.token().thenCompose(token -> Watch.start(api, cluster, revision, token))));
    }

    @Override
    public OptionalLong timeToLive(long lease) {
        return EtcdException.await(client.read(member, api -> api.timeToLive(lease)));
    }

    /** The metric is used, because etcd 3.4 has no call for this, and the later call is a write to the log. */
    @Override
    public long usersVersion(OptionalLong last) {
        long revision = EtcdException.await(client.metrics(member)).authRevision();
        // etcd logs an error for each request without a login. Switching authentication off raises the revision.
        boolean requiresLogin = last.equals(OptionalLong.of(Database.usersVersion(revision, true)))
                || EtcdException.await(client.read(member, V3Api::requiresLogin));
        return Database.usersVersion(revision, requiresLogin);
    }

    @Override
    public CompletionStage<KeysHash> hash(long revision) {
        return client.preload(member, MaintenanceClient.LONGEST_CALL)
                .thenCompose(loaded -> client.hash(member, revision));
    }

    @Override
    public MemberSnapshot snapshot() {
        return EtcdException.await(client.snapshot(member));
    }
}
