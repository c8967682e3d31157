package io.etcdaws.membership.peersfile;

import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.InitialCluster.Entry;
import io.etcdaws.model.etcd.InitialCluster.State;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.model.etcd.PeersFileOptions;
import io.etcdaws.platform.etcd.options.InvalidPeersFileValueException;
import io.etcdaws.platform.etcd.options.PeersFileContent;
import io.etcdaws.platform.etcd.options.PeersFileSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads a member's peers file back, in whichever format it was written. */
public final class PeersFileParser {
    private PeersFileParser() {}

    /** Returns whether these settings would give exactly this text for the cluster that it describes. */
    public static boolean fits(String text, PeersFileSettings settings) {
        try {
            return parse(text)
                    .filter(cluster -> PeersFileContent.of(cluster, settings).equals(text))
                    .isPresent();
        } catch (InvalidPeersFileValueException _) {
            return false;
        }
    }

    /** Returns the initial cluster in the text, or empty unless that cluster is valid and lists the file's own member. */
    public static Optional<InitialCluster> parse(String text) {
        Map<String, String> options = PeersFileOptions.in(text);
        String name = options.getOrDefault("name", "");
        State state = "new".equals(options.get("initial-cluster-state")) ? State.NEW : State.EXISTING;
        String token = options.getOrDefault("initial-cluster-token", "");
        return entriesOf(options.getOrDefault(PeersFileContent.INITIAL_CLUSTER, ""))
                .map(entries -> new InitialCluster(state, name, entries, token, false))
                .filter(cluster -> !cluster.ownPeerUrls().isEmpty());
    }

    private static Optional<List<Entry>> entriesOf(String list) {
        List<Entry> entries = new ArrayList<>();
        for (String entry : list.split(",", -1)) {
            int equals = entry.indexOf('=');
            if (equals < 1 || !isPeerUrl(entry.substring(equals + 1))) {
                return Optional.empty();
            }
            entries.add(new Entry(entry.substring(0, equals), entry.substring(equals + 1)));
        }
        return Optional.of(entries);
    }

    private static boolean isPeerUrl(String text) {
        try {
            PeerUrl.parse(text);
            return true;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }
}
