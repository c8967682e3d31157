package io.etcdaws.backup;

import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.etcd.EtcdCallFutures;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.client.HttpEtcdClient;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import java.io.IOException;
import java.util.stream.Stream;

/** Finds keys of etcd's v2 API. They are outside its database, so neither snapshots nor recorded changes have them. */
public final class V2KeyDetector {
    public static final String FINDING =
            "etcd has keys of the v2 API, which are not in the backup. A restore loses them";
    public static final String FIX = "copy them to the v3 API; see " + ManualPage.BACKUPS.section("Keys of the v2 API");

    private V2KeyDetector() {}

    /** Asks a member that serves, this node's first. If its v2 API gives no answer, this node's disk may still show such keys. */
    public static boolean exist(CommandSession session, Observation seen) throws CredentialsException {
        ClusterAccess cluster = ClusterAccess.of(session);
        HttpEtcdClient client = cluster.client();
        return Stream.concat(Stream.of(seen.self().address()), seen.peers().keySet().stream())
                .filter(address -> seen.peers().get(address) instanceof PeerState.Serving member
                        && !EtcdVersion.parse(member.versions().server()).atLeast(3, 6))
                .findFirst()
                .flatMap(address ->
                        EtcdException.await(EtcdCallFutures.optional(client.hasV2Keys(cluster.endpoint(address)))))
                .orElseGet(() ->
                        areOnDisk(session.settings().local().dataDirectory().data()));
    }

    /** For a warning, so an unreadable file counts as none. The check before an upgrade reports that file. */
    private static boolean areOnDisk(EtcdData data) {
        try {
            return data.hasV2Keys();
        } catch (IOException _) {
            return false;
        }
    }

    /** Adds the warning to the report about a snapshot, if there are such keys. */
    public static CommandReport addTo(CommandReport report, CommandSession session, Observation seen)
            throws CredentialsException {
        return exist(session, seen) ? report.withWarning(FINDING + ". To keep them, " + FIX) : report;
    }
}
