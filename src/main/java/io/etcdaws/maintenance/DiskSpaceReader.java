package io.etcdaws.maintenance;

import io.etcdaws.maintenance.rules.DefragmentationDiskSpace;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.client.MaintenanceClient;
import io.etcdaws.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the {@link DefragmentationDiskSpace}. A node reports a shortage with the key {@code etcd-aws/disk-nearly-full/MEMBER}, so nothing is written while
 * all disks have room. Blocks.
 */
public record DiskSpaceReader(MaintenanceClient client, LocalDatabaseDirectory disk) {
    private static final Logger log = LoggerFactory.getLogger(DiskSpaceReader.class);
    private static final String REPORTS = "etcd-aws/disk-nearly-full/";
    private static final Pattern MEMBER = Pattern.compile("[0-9a-f]{1,16}");

    DefragmentationDiskSpace room(Observation seen, EtcdEndpoint via) {
        return DefragmentationDiskSpace.of(seen, disk.freeBytes(), reports(via));
    }

    private Set<MemberId> reports(EtcdEndpoint via) {
        return EtcdException.await(client.keys(via, REPORTS)).stream()
                .map(key -> key.substring(REPORTS.length()))
                .filter(MEMBER.asMatchPredicate())
                .map(MemberId::parseHex)
                .collect(Collectors.toSet());
    }

    /** Makes or withdraws the report of this node's member, and deletes those of members that have gone. */
    public void report(EtcdEndpoint via, MemberId own, Optional<Finding> shortage, ClusterView view) {
        Set<MemberId> reported = reports(via);
        if (shortage.isPresent() && !reported.contains(own)) {
            EtcdException.await(client.put(via, REPORTS + own, shortage.get().message()));
        }
        reported.stream()
                .filter(member -> member.equals(own)
                        ? shortage.isEmpty()
                        : view.find(member).isEmpty())
                .forEach(member -> EtcdException.await(client.delete(via, REPORTS + member)));
    }

    /**
     * Deletes what failed defragmentations have left on this node. etcd itself only does so when it starts.
     *
     * @param own the etcd on this node
     */
    public void deleteLeftovers(Observation seen, EtcdEndpoint own) throws IOException {
        boolean usesDirectory = seen.ownEtcd() instanceof PeerState.Serving serving
                && seen.dataDirectory()
                        .identity()
                        .equals(Optional.of(new DataDirectory.Identity(serving.self(), serving.cluster())));
        List<Path> copies = usesDirectory ? disk.unfinishedCopies() : List.of();
        if (!copies.isEmpty()) {
            // etcd reads no key while it defragments. So after its answer, no file that was listed before is in use.
            reports(own);
        }
        for (Path copy : copies) {
            if (DurableFiles.delete(copy)) {
                log.info("deleted {}, which a failed defragmentation had left", copy);
            }
        }
    }
}
