package io.etcdaws.platform.etcd.client;

import io.etcdaws.model.PeerDetails;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.WalFsyncStatistics;
import io.etcdaws.platform.http.HttpDate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A member's own metrics. In every version, they include some facts that its API does not report.
 *
 * @param values by name, with the labels
 * @param at the member's clock, in seconds
 */
public record MemberMetrics(Map<String, Double> values, Optional<Instant> at) {
    static final String PATH = "/metrics";

    private static final String STARTED = "process_start_time_seconds";
    private static final Duration LONGEST_BETWEEN_COMPACTIONS = Duration.ofHours(25);
    private static final String DATABASES_RECEIVED = "etcd_snap_db_save_total_duration_seconds_count";
    private static final String QUOTA = "etcd_server_quota_backend_bytes";
    private static final String WRITES = "etcd_disk_wal_fsync_duration_seconds_bucket{le=\"";

    private static final Pattern FINITE_SAMPLE = Pattern.compile("(.+) (-?\\d+(?:\\.\\d+)?(?:[eE][-+]?\\d+)?)");

    private static final Pattern CONNECTED = Pattern.compile("etcd_network_active_peers\\{.*Remote=\"([0-9a-f]+)\"}");

    private static final Pattern DISCONNECTS =
            Pattern.compile("etcd_network_disconnected_peers_total\\{.*Remote=\"([0-9a-f]+)\"}");

    private static final Pattern ROUND_TRIPS =
            Pattern.compile("etcd_network_peer_round_trip_time_seconds_sum\\{.*To=\"([0-9a-f]+)\"}");

    /** Of the series that etcd keeps for each peer, only these are read. */
    private static final Pattern NEEDED_OF_PEERS = Pattern.compile("etcd_network_(active_peers|disconnected_peers_total"
            + "|peer_round_trip_time_seconds_sum|peer_received_bytes_total)\\{");

    /** Returns whether a line is read. etcd never drops the series of a removed member, so the whole page can have any size. */
    static boolean isNeeded(String line) {
        return line.startsWith("etcd_network_")
                ? NEEDED_OF_PEERS.matcher(line).lookingAt()
                : line.startsWith("etcd_") || line.startsWith(STARTED);
    }

    /** Leaves out each line without a finite number. For example, etcd 3.7 reports a sum of {@code +Inf} after a client has asked a watch for its progress. */
    static MemberMetrics of(HttpReply reply) {
        Map<String, Double> values = new HashMap<>();
        reply.body()
                .lines()
                .filter(MemberMetrics::isNeeded)
                .map(FINITE_SAMPLE::matcher)
                .filter(Matcher::matches)
                .forEach(sample -> values.put(sample.group(1), Double.valueOf(sample.group(2))));
        return new MemberMetrics(values, reply.date().flatMap(HttpDate::parse));
    }

    /** How large the database may become, in bytes; empty if there is no limit, or none is reported. */
    public OptionalLong quota() {
        double quota = values.getOrDefault(QUOTA, 0.0);
        return quota > 0 ? OptionalLong.of((long) quota) : OptionalLong.empty();
    }

    /** Whether a negative value has switched the quota off. */
    public boolean isQuotaOff() {
        return values.getOrDefault(QUOTA, 0.0) < 0;
    }

    /** Empty if the member has not compacted since its start, or does not report it. */
    public Optional<Instant> lastCompaction() {
        return Optional.ofNullable(values.get("etcd_debugging_mvcc_db_compaction_last"))
                .filter(seconds -> seconds > 0)
                .map(seconds -> Instant.ofEpochSecond(seconds.longValue()));
    }

    /**
     * How many revisions the member keeps beyond its keys, if it has never compacted, or not for more than a day. Otherwise 0. Before 3.5, etcd
     * only reports whether it has compacted since its start.
     */
    public long uncompactedRevisions() {
        Double compacted = values.get("etcd_debugging_mvcc_compact_revision");
        boolean hasCompacted =
                values.getOrDefault("etcd_debugging_mvcc_db_compaction_total_duration_milliseconds_count", 0.0) > 0;
        boolean hasStopped = (hasCompacted ? lastCompaction() : startedAt())
                .flatMap(since ->
                        at.map(now -> since.plus(LONGEST_BETWEEN_COMPACTIONS).isBefore(now)))
                .orElse(false);
        return compacted == null || (compacted > 0 && !hasStopped)
                ? 0
                : Math.max(
                        0,
                        revision()
                                - Math.max(0, compacted.longValue())
                                - values.getOrDefault("etcd_debugging_mvcc_keys_total", 0.0)
                                        .longValue());
    }

    /** Counts the changes of users and roles. */
    public long authRevision() {
        return values.getOrDefault("etcd_debugging_auth_revision", 0.0).longValue();
    }

    /** The index of the last entry of the log that the member has applied. */
    public long applied() {
        return values.getOrDefault("etcd_server_proposals_applied_total", 0.0).longValue();
    }

    public long revision() {
        return values.getOrDefault("etcd_debugging_mvcc_current_revision", 0.0).longValue();
    }

    public Optional<Instant> startedAt() {
        return Optional.ofNullable(values.get(STARTED)).map(seconds -> Instant.ofEpochMilli((long) (seconds * 1000)));
    }

    public boolean hasLeader() {
        return values.getOrDefault("etcd_server_has_leader", 0.0) == 1;
    }

    /**
     * The members that this one may be connected to. Only the absence of a member proves something: etcd does not lower its gauge when it replaces
     * its connections after a snapshot, so a dead peer can stay among them.
     */
    public Set<MemberId> connected() {
        return membersWith(CONNECTED);
    }

    /** etcd calls the peer port of each other member every four seconds. The sum of the round trips stays 0 until a call has succeeded. */
    PeerDetails details() {
        return PeerDetails.of(
                membersWith(ROUND_TRIPS),
                disconnects(),
                snapshotsReceived(),
                startedAt().flatMap(start -> at.map(now -> Duration.between(start, now))));
    }

    private int snapshotsReceived() {
        return values.getOrDefault(DATABASES_RECEIVED, 0.0).intValue();
    }

    /**
     * Returns a short word that changes with each database that the member receives from a leader. The word is "" if this etcd has received none since
     * its start. The result is empty if the metrics do not say.
     */
    public Optional<String> databasesReceived() {
        long start = startedAt().map(Instant::getEpochSecond).orElse(0L);
        return Optional.ofNullable(values.get(DATABASES_RECEIVED))
                .map(count -> count == 0 ? "" : Long.toHexString((start * 31 + count.longValue()) & 0xffffff));
    }

    private Map<MemberId, Integer> disconnects() {
        Map<MemberId, Integer> lost = new HashMap<>();
        values.forEach((name, count) -> DISCONNECTS
                .matcher(name)
                .results()
                .forEach(peer -> lost.merge(MemberId.parseHex(peer.group(1)), count.intValue(), Integer::sum)));
        return lost;
    }

    private Set<MemberId> membersWith(Pattern positiveMetric) {
        return values.entrySet().stream()
                .filter(metric -> metric.getValue() > 0)
                .flatMap(metric -> positiveMetric.matcher(metric.getKey()).results())
                .map(peer -> MemberId.parseHex(peer.group(1)))
                .collect(Collectors.toSet());
    }

    /** etcd 2 does not, and neither does a member that has never had a connection. */
    public boolean reportsConnections() {
        return values.keySet().stream().anyMatch(name -> CONNECTED.matcher(name).find());
    }

    /** The bytes that this member has received from another one. They grow with each heartbeat; {@link #connected} stays for minutes. */
    long receivedFrom(MemberId other) {
        if (values.isEmpty()) {
            throw new IllegalArgumentException("no metrics of etcd");
        }
        return values.getOrDefault("etcd_network_peer_received_bytes_total{From=\"" + other + "\"}", 0.0)
                .longValue();
    }

    /** The share of writes to the log that took longer than 128 ms, since etcd started. Members send heartbeats every 100 ms. */
    public OptionalDouble slowWrites() {
        return logWrites().filter(it -> it.all() > 0).stream()
                .mapToDouble(it -> (double) it.slow() / it.all())
                .findFirst();
    }

    public Optional<WalFsyncStatistics> logWrites() {
        Double fast = values.get(WRITES + "0.128\"}");
        Double all = values.get(WRITES + "+Inf\"}");
        return fast == null || all == null
                ? Optional.empty()
                : Optional.of(new WalFsyncStatistics(all.longValue(), all.longValue() - fast.longValue()));
    }
}
