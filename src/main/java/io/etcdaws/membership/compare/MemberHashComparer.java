package io.etcdaws.membership.compare;

import io.etcdaws.membership.rules.comparison.ComparisonSchedule;
import io.etcdaws.membership.rules.comparison.MemberDataComparison;
import io.etcdaws.membership.rules.comparison.MemberDataComparison.Reading;
import io.etcdaws.membership.rules.comparison.PromotionComparisonRules;
import io.etcdaws.membership.rules.comparison.RevisionDrift;
import io.etcdaws.membership.rules.comparison.RevisionDrift.Sample;
import io.etcdaws.membership.rules.comparison.Witnesses;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.etcd.EtcdCallFutures;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.KeysHash;
import io.etcdaws.platform.etcd.client.MaintenanceClient;
import io.etcdaws.platform.etcd.client.MemberMetrics;
import io.etcdaws.platform.os.Retry;
import io.etcdaws.platform.os.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Reads the hashes for a {@link MemberDataComparison} from the peer ports, which need no login and no quorum. It asks one member after the other, so that
 * clients always find a member that is not busy hashing. Its methods block.
 */
public record MemberHashComparer(MaintenanceClient client, Function<HostAddress, EtcdEndpoint> endpoints) {
    /** The number with which a request asks etcd for its current revision. */
    private static final long PRESENT = 0;

    private static final String COMPACTED = "it has compacted its history meanwhile";
    private static final long SLOWEST_BYTES_PER_SECOND = 20_000_000;
    private static final Duration PROBE_DEADLINE = Duration.ofSeconds(2);
    private static final int ATTEMPTS = 3;
    private static final int WAITS_FOR_REVISION = 10;
    private static final Duration PAUSE = Duration.ofMillis(300);

    /** Compares all voters that serve. */
    public MemberDataComparison all(Observation seen, ClusterView view) {
        return new Reader(seen, view, ComparisonSchedule.order(seen, view)).compare(false);
    }

    /** Compares all members that serve, including learners. It repeats an undecided comparison, because one lost answer must not hide a dispute. */
    public MemberDataComparison beforeVote(Observation seen, ClusterView view) {
        Reader reader = ofAllServing(seen, view);
        MemberDataComparison result = reader.compare(false);
        for (int attempt = 1; attempt < ATTEMPTS && !PromotionComparisonRules.isDecidedBy(result); attempt++) {
            Threads.sleep(PAUSE);
            result = reader.compare(false);
        }
        return result;
    }

    /** Compares like {@link #beforeVote}, but first looks for a drifted revision, for which the hashes would wait seconds for each member. */
    public MemberDataComparison briefly(Observation seen, ClusterView view) {
        return ofAllServing(seen, view).compareDrifted().orElseGet(() -> beforeVote(seen, view));
    }

    private Reader ofAllServing(Observation seen, ClusterView view) {
        return new Reader(
                seen, view, view.members().stream().filter(view::serves).toList());
    }

    /** Compares the voters that serve, and stops as soon as a majority agrees and no answer differs. */
    public MemberDataComparison untilMajority(Observation seen, ClusterView view) {
        return new Reader(seen, view, ComparisonSchedule.order(seen, view)).compare(true);
    }

    /**
     * Compares like {@link #untilMajority}, but uses a newer member list than the view's, and asks the member {@code first} first. Returns
     * empty unless two voters serve. If no majority decides a dispute, it checks again who votes and who serves, because one voter more or
     * less can decide the dispute.
     */
    public Optional<MemberDataComparison> withPresentMembers(
            Observation seen, ClusterView view, List<Member> members, MemberId first) {
        Optional<MemberDataComparison> result =
                withMembers(seen, view, members, first, it -> view.find(it.id()).isEmpty());
        return result.stream()
                .flatMap(it -> it.disputing().stream())
                .filter(it -> it.id().equals(first))
                .findFirst()
                .flatMap(it -> seen.addressOf(it, view.id()))
                .map(this::probe)
                .filter(it -> it.reportedCluster().equals(Optional.of(view.id())))
                .flatMap(it -> withMembers(seen, view, it.reportedMembers(), first, _ -> true))
                .filter(it -> !it.majority().isEmpty())
                .or(() -> result);
    }

    private Optional<MemberDataComparison> withMembers(
            Observation seen, ClusterView view, List<Member> members, MemberId first, Predicate<Member> isProbed) {
        Map<HostAddress, PeerState> peers = new HashMap<>(seen.peers());
        members.stream()
                .filter(it -> it.voter() && isProbed.test(it))
                .map(it -> it.peerUrls().getFirst().host())
                .forEach(address -> peers.put(address, probe(address)));
        return Optional.of(view.withMembers(members, peers))
                .filter(ComparisonSchedule::hasPair)
                .map(present -> untilMajority(seen.with(peers), present, first));
    }

    private PeerState probe(HostAddress address) {
        return EtcdException.await(client.probe(endpoints.apply(address), PROBE_DEADLINE));
    }

    private MemberDataComparison untilMajority(Observation seen, ClusterView view, MemberId first) {
        List<Member> order = ComparisonSchedule.order(seen, view).stream()
                .sorted(Comparator.comparing(it -> !it.id().equals(first)))
                .toList();
        return new Reader(seen, view, order).compare(true);
    }

    /** Returns a member's hash at a revision, with the member's current compaction. Waits a moment for a member that is behind. */
    public KeysHash hashAt(EtcdEndpoint of, long revision) {
        KeysHash hash;
        try {
            hash = awaitHash(of, revision, MaintenanceClient.LONGEST_CALL);
        } catch (EtcdException e) {
            if (!e.isCompacted()) {
                throw e;
            }
            return ifStillAt(of, revision).orElseThrow(() -> e);
        }
        return hash.revision() == revision ? ifStillAt(of, revision).orElse(hash) : hash;
    }

    /**
     * Returns a member's current hash, or empty if the member is not at this revision. For the revision of a compaction, etcd answers with the hash
     * from before that compaction, and old releases answer with an error. Only a request for the current revision makes etcd read its data.
     */
    private Optional<KeysHash> ifStillAt(EtcdEndpoint of, long revision) {
        return Optional.of(ask(of, PRESENT, MaintenanceClient.LONGEST_CALL)).filter(it -> it.revision() == revision);
    }

    private KeysHash awaitHash(EtcdEndpoint of, long revision, Duration limit) {
        EtcdException.await(client.preload(of, limit));
        return Retry.after(Collections.nCopies(WAITS_FOR_REVISION, PAUSE))
                .call(
                        () -> ask(of, revision, limit),
                        e -> e instanceof EtcdException refusal && refusal.isFutureRevision());
    }

    private KeysHash ask(EtcdEndpoint of, long revision, Duration limit) {
        KeysHash hash = EtcdException.await(client.hash(of, revision, limit));
        if (revision != PRESENT || !hash.isOfRevisionZero()) {
            return hash;
        }
        KeysHash named = EtcdException.await(client.hash(of, hash.revision(), limit));
        return new KeysHash(hash.revision(), named.compacted(), named.hash());
    }

    private final class Reader {
        private final Observation seen;
        private final ClusterView view;
        private final List<Member> order;

        /** The revision for which the members after the first one are asked. */
        private long revision = PRESENT;

        /** Whether a member had already compacted the requested revision in the last attempt. */
        private boolean metCompaction;

        Reader(Observation seen, ClusterView view, List<Member> order) {
            this.seen = seen;
            this.view = view;
            this.order = order;
        }

        MemberDataComparison compare(boolean majorityIsEnough) {
            MemberDataComparison hashes = compareHashes(majorityIsEnough);
            return hashes.differing().isEmpty() ? compareDrifted().orElse(hashes) : hashes;
        }

        Optional<MemberDataComparison> compareDrifted() {
            return findDrift()
                    .map(drift -> drift.addTo(
                            new Reader(seen, view, drift.others()).compareHashes(false),
                            view.versionOf(drift.member())))
                    .filter(MemberDataComparison::showsDifference);
        }

        private MemberDataComparison compareHashes(boolean majorityIsEnough) {
            MemberDataComparison hashes = hashes(majorityIsEnough);
            for (int attempt = 1; attempt < ATTEMPTS && wasOvertaken(hashes); attempt++) {
                hashes = hashes(majorityIsEnough);
            }
            return hashes.showsDifference() ? confirmed(hashes) : hashes;
        }

        private boolean wasOvertaken(MemberDataComparison hashes) {
            return !hashes.isAtOnePoint() || metCompaction;
        }

        private MemberDataComparison hashes(boolean majorityIsEnough) {
            List<Reading> readings = new ArrayList<>();
            Map<Member, String> unread = new HashMap<>();
            view.voters().stream()
                    .filter(voter -> !view.serves(voter))
                    .forEach(voter ->
                            unread.put(voter, "it " + view.stateOf(voter).describe()));
            Witnesses witnesses = Witnesses.in(seen, view);
            revision = PRESENT;
            metCompaction = false;
            for (Member member : order) {
                try {
                    readings.add(readings.isEmpty() ? firstHash(member) : hash(member));
                    witnesses = withReceived(member, witnesses);
                } catch (EtcdException e) {
                    metCompaction |= e.isCompacted();
                    unread.put(member, e.isCompacted() ? COMPACTED : e.detail());
                }
                if (majorityIsEnough
                        && new MemberDataComparison(view.voters(), readings, unread, witnesses).isUnanimous()) {
                    break;
                }
            }
            return new MemberDataComparison(view.voters(), readings, unread, witnesses);
        }

        /** Asks after the hash, so that the answer has each database that the hash may come from. */
        private Witnesses withReceived(Member member, Witnesses known) {
            return EtcdException.await(EtcdCallFutures.optional(client.metrics(endpoint(member))))
                    .flatMap(MemberMetrics::databasesReceived)
                    .map(it -> known.told(member, it))
                    .orElse(known);
        }

        private Reading firstHash(Member member) {
            KeysHash hash = awaitHash(endpoint(member), PRESENT, limit(member));
            // See ifStillAt.
            revision = hash.revision() == hash.compacted() ? PRESENT : hash.revision();
            return Reading.ofHash(member, view.versionOf(member), hash.revision(), hash.compacted(), hash.hash());
        }

        private Reading hash(Member member) {
            KeysHash hash = awaitHash(endpoint(member), revision, limit(member));
            long at = revision == PRESENT ? hash.revision() : revision;
            return Reading.ofHash(member, view.versionOf(member), at, hash.compacted(), hash.hash());
        }

        /** Keeps only the readings that a member gives twice. If all keys are deleted, a hash also depends on the progress of a compaction. */
        private MemberDataComparison confirmed(MemberDataComparison first) {
            Threads.sleep(PAUSE);
            MemberDataComparison result = first;
            for (Reading reading : first.readings()) {
                try {
                    if (!hash(reading.member()).equals(reading)) {
                        result = result.without(reading.member(), "its answer changed during the comparison");
                    }
                } catch (EtcdException e) {
                    result = result.without(reading.member(), e.detail());
                }
            }
            return result;
        }

        /**
         * Looks for a member whose revision has drifted. It tries several times, because a write that only this member has applied so far leaves
         * the samples without proof.
         */
        private Optional<RevisionDrift> findDrift() {
            Optional<RevisionDrift> found = Optional.empty();
            for (int attempt = 0; attempt < ATTEMPTS && found.isEmpty(); attempt++) {
                Map<Member, Sample> first = samples(order);
                if (!RevisionDrift.isPossible(first.values())) {
                    break;
                }
                found = proveDrift(first);
            }
            return found;
        }

        private Optional<RevisionDrift> proveDrift(Map<Member, Sample> first) {
            Map<Member, Sample> second = samples(first.keySet());
            Threads.sleep(PAUSE);
            Map<Member, Sample> third = samples(second.keySet());
            Map<Member, Sample> fourth = samples(third.keySet());
            return RevisionDrift.find(fourth.keySet().stream()
                    .map(it -> new RevisionDrift.Bounds(it, combine(it, second, first), combine(it, third, fourth)))
                    .toList());
        }

        private static Sample combine(Member of, Map<Member, Sample> indexes, Map<Member, Sample> revisions) {
            return new Sample(
                    Objects.requireNonNull(indexes.get(of)).index(),
                    Objects.requireNonNull(revisions.get(of)).revision());
        }

        private Map<Member, Sample> samples(Collection<Member> members) {
            Map<Member, Sample> samples = new LinkedHashMap<>();
            for (Member member : members) {
                EtcdException.await(EtcdCallFutures.optional(client.status(endpoint(member))))
                        .filter(it -> it.self().equals(member.id()))
                        .ifPresent(it -> samples.put(member, new Sample(it.index(), it.revision())));
            }
            return samples;
        }

        /** Returns the timeout for a member's hash. It grows with the database, because the member may have to read the whole file from its disk. */
        private Duration limit(Member member) {
            return Duration.ofSeconds(10 + view.databaseOf(member).size() / SLOWEST_BYTES_PER_SECOND);
        }

        private EtcdEndpoint endpoint(Member member) {
            return endpoints.apply(seen.addressOf(member, view.id()).orElseThrow());
        }
    }
}
