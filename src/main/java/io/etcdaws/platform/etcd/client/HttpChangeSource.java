package io.etcdaws.platform.etcd.client;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.KeysHash;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.etcd.MemberStatus;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/** The changes of the member at an endpoint. */
public record HttpChangeSource(HttpEtcdClient client, EtcdEndpoint member) implements ChangeSource {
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
    public EtcdWatch watch(ClusterId cluster, long revision) {
        return EtcdException.await(client.read(
                member, api -> api.token().thenCompose(token -> EtcdWatch.start(api, cluster, revision, token))));
    }

    @Override
    public OptionalLong timeToLive(long lease) {
        return EtcdException.await(client.read(member, api -> api.timeToLive(lease)));
    }

    @Override
    public CompletionStage<OptionalLong> timeToLiveWithoutLogin(long lease) {
        return client.read(member, api -> api.timeToLiveWithoutLogin(lease));
    }

    @Override
    public long usersVersion(OptionalLong last) {
        return EtcdException.await(client.usersVersion(member, last));
    }

    @Override
    public CompletionStage<KeysHash> hash(long revision) {
        return client.preload(member, MaintenanceClient.LONGEST_CALL).thenCompose(_ -> client.hash(member, revision));
    }

    @Override
    public MemberSnapshot snapshot() {
        return EtcdException.await(client.snapshot(member));
    }
}
