package io.etcdaws.membership.rules;

import static io.etcdaws.Samples.M0;

import io.etcdaws.Samples;
import io.etcdaws.membership.observe.EarlierBackupSource;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.initial.BootstrapIdCalculator;
import io.etcdaws.model.ActionResults;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.DecisionPolicy.JoinAs;
import io.etcdaws.model.DecisionPolicy.Periodic;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.EarlierBackup;
import io.etcdaws.model.GroupRecord;
import io.etcdaws.model.GroupStability;
import io.etcdaws.model.LastSnapshotState;
import io.etcdaws.model.MemberRecord;
import io.etcdaws.model.MemberRecord.Standing;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.ObservedFiles;
import io.etcdaws.model.ObservedHistory;
import io.etcdaws.model.OwnLifecycle;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Api;
import io.etcdaws.model.PeerState.HoldsData;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Rejected;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.model.PeersFileState;
import io.etcdaws.model.PeriodicWaits;
import io.etcdaws.model.PromotionCheckResult;
import io.etcdaws.model.ReconcilerProcessFacts;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.LifecycleHookState;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.EtcdConfigFile;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.read.ReadResult.Absent;
import io.etcdaws.model.read.ReadResult.Known;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds an observation and a policy from the notation of {@link Lines}. The defaults are a group that has been stable
 * for a minute, no peers file, no tag, and etcd 3.5.16.
 */
public final class Scene {
    public static final Instant NOW = Samples.T0;
    public static final MemberId LEADER_ELSEWHERE = new MemberId(0xeeee);

    private static final Set<String> STATES =
            Set.of("serving", "holds-data", "forming", "not-serving", "silent", "hangs", "rejected", "unreadable");

    private final LocalNode self;
    private final List<Instance> instances = new ArrayList<>();
    private final Map<String, List<Member>> lists = new HashMap<>();
    private final Map<HostAddress, String> peers = new TreeMap<>();
    private final Map<MemberId, InstanceSighting> sightings = new HashMap<>();
    private final Map<String, String> marks = new HashMap<>();
    private String groupName = "etcd";
    private Optional<Integer> desired = Optional.empty();
    private Optional<String> tag = Optional.empty();
    private Duration stableFor = Duration.ofMinutes(1);
    private MonotonicTime scannedAt = M0;
    private int scans = 6;
    private Optional<DataDirectory> data = Optional.empty();
    private boolean started = false;
    private PeersFileState peersFile = PeersFileState.MISSING;
    private Optional<ClusterId> cluster = Optional.of(new ClusterId(0xc1));
    private Role role = Role.MEMBER;
    private JoinAs joinAs = JoinAs.AUTO;
    private Optional<String> givenUp = Optional.empty();
    private boolean waitsIfBackupExists = false;
    private ReadResult<EarlierBackup> backup = EarlierBackupSource.NOT_READ;
    private boolean periodic = false;
    private boolean settled = false;
    private Optional<TerminationNotice> notice = Optional.empty();
    private MonotonicTime noticedAt = M0;
    private final Map<InstanceId, InstanceSighting> lost = new HashMap<>();
    private final Map<MemberId, MonotonicTime> learnersIdleSince = new HashMap<>();
    private final Map<MemberId, Standing> standings = new HashMap<>();
    private final Map<MemberId, MonotonicTime> unreachedSince = new HashMap<>();
    private Optional<String> overdue = Optional.empty();
    private Optional<MonotonicTime> untaggedSince = Optional.empty();
    private Optional<ActionResults.TagRefusal> tagRefusal = Optional.empty();
    private Optional<ActionResults.LearnerRefusal> learnerRefusal = Optional.empty();
    private Optional<ClusterId> clusterSeen = Optional.empty();
    private final Set<LifecycleTransition> handled = EnumSet.noneOf(LifecycleTransition.class);
    private MonotonicTime lifecycleSince = M0.minus(Duration.ofSeconds(60));
    private boolean terminateHookMissing = false;
    private LastSnapshotState lastSnapshot = LastSnapshotState.IMPOSSIBLE;
    private boolean transferred = false;
    private Set<MemberId> disputed = Set.of();
    private Optional<String> undecided = Optional.empty();
    private Optional<OperatorPause> pause = Optional.empty();
    private NextEtcdStart nextStart = NextEtcdStart.UNKNOWN;

    private Scene(LocalNode self) {
        this.self = self;
        lists.put("members", List.of());
    }

    /** Starts a scene for the node that decides, such as {@code a}. */
    public static Scene of(String node) {
        return new Scene(Lines.node(node));
    }

    /** The same in periodic mode, after it has settled and the group was tagged. */
    public static Scene running(String self, String... nodes) {
        return of(self).settled().tag("c1").nodes(nodes);
    }

    /** Sets a key of {@code scenarios/README.md}. Lists and maps are set entry by entry, maps as {@code name value}. */
    public Scene set(String key, String value) {
        String name = value.split(" ", 2)[0];
        String rest = value.substring(name.length()).trim();
        switch (key) {
            case "nodes" -> nodes(value);
            case "data" -> data(value);
            case "peers-file" ->
                peersFile = Boolean.parseBoolean(value) ? PeersFileState.CURRENT : PeersFileState.MISSING;
            case "mode" -> mode(value);
            case "role" -> role = Lines.choice(Role.class, value);
            case "join-as" -> joinAs = Lines.choice(JoinAs.class, value);
            case "force-empty-cluster" -> givenUp = Optional.of(value);
            case "wait-if-backup-exists" -> waitsIfBackupExists = Boolean.parseBoolean(value);
            case "backup" ->
                backup = value.equals("none")
                        ? new Absent<>()
                        : new Known<>(new EarlierBackup.Own(ClusterId.parseHex(value)));
            case "other-backup" ->
                backup = new Known<>(
                        new EarlierBackup.OfOtherGroups(ClusterId.parseHex(value), List.of("s3://backups/old")));
            case "marks" -> mark(name, rest);
            case "notice" -> notice(Lines.choice(TerminationNotice.Kind.class, value));
            case "noticed-for" -> noticedAt = Lines.ago(value);
            case "transferred" -> transferred = Boolean.parseBoolean(value);
            case "hook-handled" -> handled.add(Lines.choice(LifecycleTransition.class, value));
            case "lifecycle-for" -> lifecycleSince = Lines.ago(value);
            case "terminate-hook-missing" -> terminateHookMissing = Boolean.parseBoolean(value);
            case "last-snapshot" -> lastSnapshot(value);
            case "desired" -> desired(Integer.parseInt(value));
            case "stable-for" -> stableFor = Lines.duration(value);
            case "scans" -> scans = Integer.parseInt(value);
            case "last-scan" -> scannedAt = Lines.ago(value);
            case "tag" -> tag(value);
            case "untagged-for" -> untaggedSince = Optional.of(Lines.ago(value));
            case "tag-refused" ->
                tagRefusal = Optional.of(
                        new ActionResults.TagRefusal("autoscaling:CreateOrUpdateTags was denied", Lines.ago(value)));
            case "learner-refused" -> {
                String[] words = value.split(" ", 2);
                learnerRefusal = Optional.of(
                        new ActionResults.LearnerRefusal(Set.of(Lines.memberId(words[0])), Lines.ago(words[1])));
            }
            case "lost" -> lost.put(Lines.instanceId(name), Lines.sighting(value));
            case "cluster" ->
                cluster = value.equals("bootstrapped") ? Optional.empty() : Optional.of(ClusterId.parseHex(value));
            case "lists" -> list(name, rest);
            case "cluster-seen" -> clusterSeen = Optional.of(ClusterId.parseHex(value));
            case "learners-idle" -> learnersIdleSince.put(Lines.memberId(name), Lines.ago(rest));
            case "unstable" -> standings.put(Lines.memberId(value), Standing.UNSTABLE);
            case "undecided" -> undecided = Optional.of(value);
            case "absent" -> standings.put(Lines.memberId(value), Standing.ABSENT);
            case "unreached" -> unreachedSince.put(Lines.memberId(name), Lines.ago(rest));
            case "overdue" -> overdue = Optional.of(value);
            case "instances" -> instances(value);
            case "members" -> member(value);
            case "peers" -> peer(name, rest);
            case "sightings" -> sighting(name, rest);
            default -> throw new IllegalArgumentException("no such key");
        }
        return this;
    }

    /** {@code none}, or a cause, its age and optionally a failure, such as {@code shutdown 5s denied}. */
    private void lastSnapshot(String line) {
        String[] words = line.split(" ", 3);
        boolean hasStoppedEtcd = words[0].equals("shutdown") && words.length == 2;
        LastSnapshotState begun =
                hasStoppedEtcd ? LastSnapshotState.NONE_YET.stoppingEtcd() : LastSnapshotState.NONE_YET;
        lastSnapshot = line.equals("none")
                ? begun
                : begun.with(new LastSnapshotState.Attempt(
                        Lines.choice(LastSnapshotState.Cause.class, words[0]),
                        Lines.ago(words[1]),
                        Stream.of(words).skip(2).findFirst()));
    }

    private void mode(String mode) {
        switch (mode) {
            case "once" -> once();
            case "periodic" -> periodic();
            case "settled" -> settled();
            default -> throw new IllegalArgumentException("is none of once, periodic, settled");
        }
    }

    /**
     * Adds nodes. Each line has a letter, the state of etcd and, after a comma, the state of the instance. For example
     * {@code a leader}, {@code b learner silent} or {@code c voter, Terminating:Wait}.
     */
    public Scene nodes(String... lines) {
        for (String line : lines) {
            String letter = line.substring(0, 1);
            String[] etcdAndInstance = line.substring(1).split(",", 2);
            etcd(letter, etcdAndInstance[0].trim());
            instance(letter, etcdAndInstance.length == 1 ? "InService" : etcdAndInstance[1].trim());
        }
        return this;
    }

    private void etcd(String letter, String line) {
        Words words = new Words(line);
        boolean learner = words.take("learner");
        String unstarted = words.take("unnamed") ? " unnamed" : words.take("never-started") ? " never-started" : "";
        boolean listed = words.take("voter") || learner || line.startsWith("leader");
        boolean runs = listed && unstarted.isEmpty();
        if (listed) {
            member(letter + (learner ? " learner" : "") + unstarted);
            started |= runs && Lines.instanceId(letter).equals(self.id());
        }
        String seen = words.rest().orElse(runs ? "serving" : "not-serving");
        if (!seen.equals("unasked")) {
            peer(letter, seen);
        }
    }

    private void instance(String letter, String line) {
        if (!line.contains("outside")) {
            instances(letter + " " + line);
        } else if (!line.equals("outside")) {
            sighting(letter, letter + " " + line);
        }
    }

    public Scene instances(String... lines) {
        Stream.of(lines).map(Lines::instance).forEach(instances::add);
        return this;
    }

    public Scene desired(int capacity) {
        desired = Optional.of(capacity);
        return this;
    }

    public Scene tag(String id) {
        tag = Optional.of(id);
        return this;
    }

    /** If left out, the data directory holds data if {@link #nodes} names this node as a member that has started. */
    public Scene data(String line) {
        data = Optional.of(Lines.data(line));
        return this;
    }

    public Scene member(String line) {
        List<Member> more = new ArrayList<>(namedList("members"));
        more.add(Lines.member(line));
        lists.put("members", more);
        return this;
    }

    /** Replaces the member list. */
    public Scene members(String... lines) {
        return list("members", String.join(", ", lines));
    }

    /**
     * Defines another member list, such as {@code a, b learner}. A peer reports it with {@code serving list NAME} or
     * {@code forming list NAME}.
     */
    public Scene list(String name, String members) {
        Stream<String> lines = members.isEmpty() ? Stream.empty() : Stream.of(members.split(", "));
        lists.put(name, lines.map(Lines::member).toList());
        return this;
    }

    /** Sets the probe result for an address, such as {@code serving leader}. */
    public Scene peer(String address, String seen) {
        peers.put(Lines.address(address), seen);
        return this;
    }

    /** Sets several, such as {@code a silent, b serving}. */
    public Scene peers(String lines) {
        Stream.of(lines.split(", ")).map(line -> line.split(" ", 2)).forEach(it -> peer(it[0], it[1]));
        return this;
    }

    public Scene sighting(String member, String line) {
        return sighting(member, Lines.sighting(line));
    }

    public Scene sighting(String member, InstanceSighting known) {
        sightings.put(Lines.memberId(member), known);
        return this;
    }

    public Scene paused() {
        pause = Optional.of(Samples.pause());
        return this;
    }

    public Scene disputed(String... members) {
        disputed = Stream.of(members).map(Lines::memberId).collect(Collectors.toSet());
        return this;
    }

    Scene with(EtcdConfigFile file) {
        return with(nextStart.with(Optional.of(file)));
    }

    public Scene with(NextEtcdStart start) {
        nextStart = start;
        return this;
    }

    /** Selects one-shot mode, the default. */
    public Scene once() {
        periodic = false;
        return this;
    }

    /** Selects periodic mode, before it has settled. */
    public Scene periodic() {
        periodic = true;
        return this;
    }

    /** Selects periodic mode, after it has settled. */
    public Scene settled() {
        settled = true;
        peersFile = PeersFileState.CURRENT;
        return periodic();
    }

    public Scene notice(TerminationNotice.Kind kind) {
        notice = Optional.of(new TerminationNotice(kind, "told so"));
        return this;
    }

    public DecisionPolicy policy() {
        DecisionPolicy usual = policy(role, joinAs, givenUp, periodic);
        return waitsIfBackupExists ? Samples.waitingIfBackupExists(usual) : usual;
    }

    public static DecisionPolicy policy(Role role, JoinAs joinAs, Optional<String> givenUp, boolean periodic) {
        Periodic times = new Periodic(Duration.ofMinutes(5), Duration.ofMinutes(30), Duration.ofSeconds(10));
        return Samples.policy(
                role,
                joinAs,
                Duration.ofMinutes(1),
                givenUp,
                Optional.empty(),
                periodic ? Optional.of(times) : Optional.empty());
    }

    /** Adds the mark of a node, such as {@code c1 3 100 periodic}. */
    public Scene mark(String node, String text) {
        marks.put("etcd-aws:founders:" + (marks.size() + 1), Lines.node(node).id() + " " + text);
        return this;
    }

    /** Sets the group's last agreement, such as {@code c1 0.1 1 2 3}. */
    public Scene agreement(String text) {
        marks.put("etcd-aws:founders:data", text);
        return this;
    }

    public Scene tlsStage(String stage) {
        marks.put("etcd-aws:founders:tls", stage);
        return this;
    }

    public Scene groupName(String name) {
        groupName = name;
        return this;
    }

    public Decision decide() {
        return Decider.decide(observation(), policy());
    }

    /** The cluster, which must have quorum. */
    public ClusterView view() {
        return ObservedCluster.withQuorum(observation()).orElseThrow();
    }

    public Observation observation() {
        ScalingGroup group = new ScalingGroup(
                groupName,
                desired.orElse(instances.size()),
                instances,
                GroupRecord.in(marks).with(tag.map(ClusterTag::parse)),
                Map.of(),
                Set.of(),
                false);
        Map<HostAddress, PeerState> states = new HashMap<>();
        peers.forEach((address, seen) -> states.put(address, state(address, seen, group)));
        Map<MemberId, InstanceSighting> all = new HashMap<>();
        lists.values().stream()
                .flatMap(List::stream)
                .forEach(member -> defaultSighting(member, group).ifPresent(it -> all.put(member.id(), it)));
        all.putAll(sightings);
        DataDirectory directory = data.orElse(started ? DataDirectory.UNIDENTIFIED : DataDirectory.EMPTY);
        ObservedFiles files = new ObservedFiles(directory, peersFile, nextStart);
        return Samples.observation(M0, self, group, states, files, history(all, states), process(group))
                .withEarlierBackup(backup);
    }

    /** By default, a member that is unhealthy or makes no progress has been so for long enough to be given up. */
    private MemberRecord recordOf(
            MemberId id, Optional<InstanceSighting> sighting, Map<HostAddress, PeerState> states) {
        boolean works = !learnersIdleSince.containsKey(id)
                && states.values().stream()
                        .anyMatch(peer -> peer instanceof PeerState.Serving it
                                && it.healthy()
                                && it.self().equals(id));
        return Samples.record(
                standings.getOrDefault(id, works ? Standing.STABLE : Standing.FAILING),
                Optional.ofNullable(unreachedSince.get(id)),
                Optional.ofNullable(learnersIdleSince.get(id)),
                sighting);
    }

    private ObservedHistory history(Map<MemberId, InstanceSighting> all, Map<HostAddress, PeerState> states) {
        Map<MemberId, MemberRecord> records = new HashMap<>();
        Stream.concat(
                        all.keySet().stream(),
                        lists.values().stream().flatMap(List::stream).map(Member::id))
                .forEach(id -> records.put(id, recordOf(id, Optional.ofNullable(all.get(id)), states)));
        Optional<PeriodicWaits.Overdue> due = overdue.map(line -> Lines.overdue(line, namedList("members")));
        return new ObservedHistory(
                new GroupStability(scannedAt.minus(stableFor), scannedAt, scans),
                records,
                clusterSeen,
                pause,
                new PeriodicWaits(Set.of(), lost, due, untaggedSince));
    }

    private ReconcilerProcessFacts process(ScalingGroup group) {
        Optional<LifecycleState> state = group.find(self.id()).flatMap(Instance::lifecycle);
        LifecycleHookState hooks = new LifecycleHookState(state, lifecycleSince, handled, terminateHookMissing);
        Set<MemberId> compared = namedList("members").stream().map(Member::id).collect(Collectors.toSet());
        return new ReconcilerProcessFacts(
                new OwnLifecycle(notice, noticedAt, transferred, hooks, lastSnapshot),
                new ActionResults(
                        settled,
                        tagRefusal,
                        learnerRefusal,
                        new PromotionCheckResult(compared, disputed, undecided, M0),
                        false));
    }

    /** By default, a member's instance in the group has been seen there for an hour. */
    private static Optional<InstanceSighting> defaultSighting(Member member, ScalingGroup group) {
        return group.instanceOf(member)
                .map(held -> new InstanceSighting(
                        Optional.of(held.id()), held.state(), true, M0.minus(Duration.ofHours(1)), M0, 100));
    }

    private PeerState state(HostAddress address, String seen, ScalingGroup group) {
        Words words = new Words(STATES.contains(seen.split(" ", 2)[0]) ? seen : "serving " + seen);
        PeerState state = switch (words.next()) {
            case "not-serving" -> new NotServing();
            case "silent" -> new Silent("no answer within 2 s");
            case "hangs" -> new Silent("connected, but no answer within 2 s", false, true);
            case "rejected" -> new Rejected("certificate required");
            case "unreadable" -> new Rejected("this port serves only gRPC", true);
            case "holds-data" ->
                new HoldsData(
                        clusterOf(words),
                        listOf(words),
                        words.value("cluster-version").orElse("3.5.0"));
            case "forming" -> forming(words, group);
            default -> serving(address, words);
        };
        words.done();
        return state;
    }

    private Serving serving(HostAddress address, Words words) {
        boolean leader = words.take("leader");
        boolean quorum = !words.take("no-quorum");
        boolean alarmed = words.take("alarmed");
        List<Member> list = listOf(words);
        MemberId id = words.value("as")
                .map(MemberId::parseDecimal)
                .or(() -> list.stream()
                        .filter(member -> member.isAt(address))
                        .map(Member::id)
                        .findFirst())
                .orElseThrow(() -> new IllegalArgumentException("no member is listed at " + address));
        boolean learner = list.stream().anyMatch(member -> member.id().equals(id) && member.learner());
        Optional<MemberId> seenLeader =
                leader ? Optional.of(id) : quorum ? Optional.of(LEADER_ELSEWHERE) : Optional.empty();
        String version = words.value("version").orElse("3.5.16");
        return new Serving(
                clusterOf(words),
                id,
                learner ? List.of() : list,
                seenLeader,
                quorum && !alarmed,
                learner,
                new PeerState.Versions(
                        version,
                        words.value("cluster-version").orElse(version.substring(0, version.lastIndexOf('.')) + ".0"),
                        words.take("v2") ? Api.V2 : Api.V3),
                new PeerState.RaftPosition(
                        Long.parseLong(words.value("term").orElse("2")),
                        Long.parseLong(words.value("index").orElse("10"))),
                database(words, alarmed));
    }

    /** Parses the file size and the used size in megabytes, such as {@code database 1000/400}. */
    private static DatabaseStatus database(Words words, boolean alarmed) {
        boolean noSpace = words.take("no-space");
        boolean corrupt = words.take("corrupt") || alarmed;
        String[] sizes = words.value("database").orElse("100/90").split("/", 2);
        return new DatabaseStatus(
                Long.parseLong(sizes[0]) * 1_000_000,
                Long.parseLong(sizes[1]) * 1_000_000,
                noSpace,
                corrupt,
                Long.parseLong(words.value("quota").orElse("0")) * 1_000_000);
    }

    private PeerState forming(Words words, ScalingGroup group) {
        List<Member> list = words.value("list").map(this::namedList).orElseGet(() -> ofGroup(group));
        return new PeerState.Forming(
                words.value("cluster").map(ClusterId::parseHex).orElseGet(() -> bootstrapId(list)), list);
    }

    /** The initial cluster that the whole group forms. */
    private List<Member> ofGroup(ScalingGroup group) {
        List<Member> members = new ArrayList<>();
        for (Instance instance : group.expected()) {
            String idAndName = (100 + members.size()) + " " + instance.id();
            instance.address().ifPresent(at -> members.add(Lines.member(idAndName + " " + at + " never-started")));
        }
        return members;
    }

    private ClusterId clusterOf(Words words) {
        return words.value("cluster")
                .map(ClusterId::parseHex)
                .or(() -> cluster)
                .orElseGet(() -> bootstrapId(namedList("members")));
    }

    private ClusterId bootstrapId(List<Member> list) {
        return BootstrapIdCalculator.of(
                list.stream().map(Member::peerUrls).toList(),
                BootstrapIdCalculator.token(
                        policy().bootstrap().clusterToken(),
                        list.stream().map(Member::name).toList(),
                        tag.map(ClusterTag::parse).flatMap(ClusterTag::predecessor)));
    }

    private List<Member> listOf(Words words) {
        return namedList(words.value("list").orElse("members"));
    }

    private List<Member> namedList(String name) {
        List<Member> list = lists.get(name);
        if (list == null) {
            throw new IllegalArgumentException("there is no list '" + name + "'");
        }
        return list;
    }

    /** The words of a line, taken one by one in any order. */
    private static final class Words {
        private final List<String> left;

        Words(String line) {
            left = new ArrayList<>(Lines.words(line, 1, 20, "a state and its details"));
        }

        String next() {
            return left.removeFirst();
        }

        boolean take(String word) {
            return left.remove(word);
        }

        /** The word after this one. */
        Optional<String> value(String key) {
            int at = left.indexOf(key);
            if (at < 0) {
                return Optional.empty();
            }
            if (at + 1 == left.size()) {
                throw new IllegalArgumentException("'" + key + "' requires a value");
            }
            left.remove(at);
            return Optional.of(left.remove(at));
        }

        Optional<String> rest() {
            return left.isEmpty() ? Optional.empty() : Optional.of(String.join(" ", left));
        }

        void done() {
            rest().ifPresent(rest -> {
                throw new IllegalArgumentException("'" + rest + "' is not understood");
            });
        }
    }
}
