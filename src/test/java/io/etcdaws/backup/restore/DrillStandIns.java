package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.replay.ChangeReplayer;
import io.etcdaws.backup.restore.replay.ScratchEtcd;
import io.etcdaws.membership.compare.MemberHashComparer;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.KeysHash;
import io.etcdaws.platform.etcd.client.HttpEtcdClient;
import io.etcdaws.simulation.etcd.MemberFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Stands for the programs and the members that a drill calls, in an {@link OutsideCalls#loader copy of the program}. */
public final class DrillStandIns {
    static final List<String> REPLACED = List.of(
            "EtcdSnapshotTool.find",
            "ChangeReplayer.withInstalledEtcd",
            "ScratchEtcd.requireMemory",
            "ScratchEtcd.hash",
            "MemberHashComparer.hashAt");

    private DrillStandIns() {}

    public static EtcdSnapshotTool find() {
        return FailingNode.TOOL;
    }

    public static ChangeReplayer withInstalledEtcd(EtcdSnapshotTool tool, HttpEtcdClient client) {
        return FailingNode.replayWith(tool);
    }

    public static void requireMemory(long size) throws IOException {
        OutsideCalls.make("memory");
    }

    public static KeysHash hash(ScratchEtcd etcd, Path data, long revision) throws IOException {
        OutsideCalls.make("etcd in scratch");
        return MemberFiles.in(data).read().keys().hash(revision, 0);
    }

    /** The members at 10.0.0.1 to 10.0.0.3 have the keys of the backup, and all others do not. */
    public static KeysHash hashAt(MemberHashComparer comparer, EtcdEndpoint member, long revision) {
        if (OutsideCalls.fails("etcd hash " + member.clientUrl())) {
            throw new EtcdException(EtcdException.Kind.CONNECTION_REFUSED, "no etcd runs there");
        }
        return BackupCase.keysAt(revision).hash(revision, member.clientUrl().matches(".*\\.[123]:2379") ? 0 : 1);
    }
}
