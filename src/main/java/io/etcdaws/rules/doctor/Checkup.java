package io.etcdaws.rules.doctor;

import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.Condition;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Database;
import io.etcdaws.model.Describe;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.Group;
import io.etcdaws.model.Instance;
import io.etcdaws.model.InstanceId;
import io.etcdaws.model.Member;
import io.etcdaws.model.MemberId;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.Policy;
import io.etcdaws.model.Shell;
import io.etcdaws.model.Transition;
import io.etcdaws.rules.backup.Backups;
import io.etcdaws.rules.backup.EarlierSnapshots;
import io.etcdaws.rules.backup.RecordingHealth;
import io.etcdaws.rules.maintenance.Defragmentation;
import io.etcdaws.rules.membership.OwnData;
import io.etcdaws.rules.membership.UnreadableMembers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;

/** Examines this node and its cluster, for {@code doctor}, {@code status} and the page. What is unknown is never ok. */
public final class Checkup {
    /**
     * Facts that a round does not observe.
     *
     * @param now the wall clock
     * @param denied why AWS denied a call that changes nothing, if it did
     * @param missingHooks the configured lifecycle hooks that the group does not have; empty if AWS did not tell
     * @param clockOff the largest difference between this node's clock and another node's, if known
     * @param certificates when each file expires
     * @param diskFree the free share of the disk with etcd's data
     * @param slowWrites the share of writes to it that took longer than a heartbeat
     * @param quota of the databases
     * @param connections the members that each member is connected to, as its own metrics say
     * @param open the conditions of periodic mode; empty if it does not answer
     */
    public record Facts(
            Instant now,
            Optional<String> denied,
            Optional<Map<Transition, String>> missingHooks,
            Optional<Duration> clockOff,
            Map<String, Instant> certificates,
            OptionalDouble diskFree,
            OptionalDouble slowWrites,
            OptionalLong quota,
            Map<MemberId, Set<MemberId>> connections,
            Stored stored,
            Optional<List<Condition>> open) {}

    /**
     * What the store has.
     *
     * @param lastDrill when a snapshot was last restored in a drill
     * @param earlier snapshots with data that the cluster lacks
     * @param recording empty if no changes are recorded
     * @param problem why all this is unknown
     */
    public record Stored(
            Backups backups,
            Optional<Instant> lastDrill,
            Optional<EarlierSnapshots> earlier,
            Optional<RecordingHealth> recording,
            Optional<Check> bucket,
            Optional<String> problem) {
        public static Stored unread(Backups backups, Optional<String> problem) {
            return new Stored(backups, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), problem);
        }

        /** Only on a member does a missing location mean that there is no backup. */
        public boolean isKnownTo(Policy.Role role) {
            return problem.isEmpty()
                    && (role == Policy.Role.MEMBER || backups.location().isPresent());
        }
    }

    private static final Duration MOST_CLOCK_OFF = Duration.ofSeconds(5);
    private static final Duration MOST_WITHOUT_DRILL = Duration.ofDays(14);
    private static final Duration BETWEEN_DRILLS = Duration.ofDays(7);
    private static final double LEAST_DISK_FREE = 0.1;
    private static final double MOST_SLOW_WRITES = 0.01;

    private final Observation seen;
    private final Facts facts;
    private final Policy.Role role;
    private final List<Condition> conditions;
    private final List<Check> checks = new ArrayList<>();

    private Checkup(Observation seen, Policy policy, Facts facts) {
        this.seen = seen;
        this.facts = facts;
        this.role = policy.role();
        this.conditions = new ArrayList<>(isMember() ? Conditions.of(seen, policy) : Conditions.fromOutside(seen));
        facts.stored().backups().condition().ifPresent(conditions::add);
        facts.stored().recording().flatMap(RecordingHealth::condition).ifPresent(conditions::add);
        conditions.addAll(facts.open().orElse(List.of()).stream()
                .filter(this::onlyPeriodicModeSees)
                .toList());
    }

    /** The other kinds are checked anew, because the operator may just have fixed them. */
    private boolean onlyPeriodicModeSees(Condition open) {
        return switch (open.kind()) {
            case BAD_DATA, TAG_REFUSED -> conditions.stream().noneMatch(it -> it.kind() == open.kind());
            case DRILL_SKIPPED -> !wasDrilledWithin(BETWEEN_DRILLS);
            default ->
                Set.of("jobs", "disk", DataComparison.NAME).contains(open.kind().check());
        };
    }

    private boolean wasDrilledWithin(Duration time) {
        return facts.stored()
                .lastDrill()
                .filter(at -> at.plus(time).isAfter(facts.now()))
                .isPresent();
    }

    private boolean isMember() {
        return role == Policy.Role.MEMBER;
    }

    /** All checks, at least one line for each. Only a member checks its own machine. */
    public static List<Check> of(Observation seen, Policy policy, Facts facts) {
        Checkup checkup = new Checkup(seen, policy, facts);
        checkup.checkAws();
        checkup.checkNodes();
        checkup.checkCertificates();
        if (checkup.isMember()) {
            checkup.checkMachine();
            checkup.checkData();
        }
        checkup.checkDatabase();
        checkup.checkBackups();
        facts.open().ifPresent(any -> checkup.end("jobs", "none has failed or stalled"));
        facts.stored().bucket().ifPresent(checkup.checks::add);
        checkup.reportConditions(DataComparison.NAME);
        return checkup.checks;
    }

    private void fail(String name, String finding, String fix) {
        // An expired certificate makes healthy nodes look unreachable or lost.
        boolean mayFollow = Set.of("nodes", "cluster").contains(name)
                && facts.certificates().values().stream().anyMatch(facts.now()::isAfter);
        String first = mayFollow
                ? "first renew the expired certificate: see the check 'certificates'. Only if this still fails: "
                : "";
        checks.add(new Check(name, finding, Optional.of(first + fix)));
    }

    private void reportConditions(String name) {
        conditions.stream()
                .filter(condition -> condition.kind().check().equals(name))
                .forEach(condition -> fail(name, condition.message(), condition.fix()));
    }

    private void unknownWithoutEtcd(String name) {
        fail(name, "some checks cannot run while etcd does not answer", "correct the other problems first");
    }

    /** Ends a check: reports its conditions, and if nothing is wrong, what was found. */
    private void end(String name, String finding) {
        reportConditions(name);
        if (checks.stream().noneMatch(check -> check.name().equals(name))) {
            checks.add(new Check(name, finding, Optional.empty()));
        }
    }

    private void checkAws() {
        end("metadata", "this is " + seen.self().id() + " at " + seen.self().address());
        Group group = seen.group();
        if (group.expected().size() != group.desiredInstances()) {
            fail(
                    "group",
                    group.name() + " has " + group.expected().size() + " of "
                            + Describe.count(group.desiredInstances(), "instance"),
                    "wait until AWS has launched the others. If it does not: aws autoscaling describe-scaling-activities"
                            + " --auto-scaling-group-name " + Shell.quote(group.name()));
        }
        facts.missingHooks()
                .ifPresentOrElse(
                        missing -> missing.forEach(this::missingHook),
                        () -> checks.add(new Check(
                                "group",
                                "cannot tell whether " + group.name() + " has its lifecycle hooks",
                                Optional.of(
                                        isMember()
                                                ? "allow autoscaling:DescribeLifecycleHooks"
                                                : "ask a member, or allow autoscaling:DescribeLifecycleHooks"),
                                !isMember())));
        end("group", group.name() + " has its lifecycle hooks, and all the instances that it should have");
        if (isMember()) {
            facts.denied()
                    .ifPresent(why ->
                            fail("permissions", why, "allow it in the role of the instances; see scripts/iam-policy"));
            end("permissions", "AWS allowed all tested calls");
        }
        if (group.clusterTag().isEmpty()) {
            fail(
                    "tag",
                    "no tag of the group names its cluster, so a second one could form if all nodes are replaced at once",
                    "run etcd-aws in periodic mode, and allow autoscaling:CreateOrUpdateTags in the role of the instances");
        }
        end("tag", "the group's tag names its cluster");
    }

    private void missingHook(Transition transition, String hook) {
        boolean launching = transition == Transition.LAUNCHING;
        fail(
                "group",
                seen.group().name() + " has no lifecycle hook " + hook
                        + (launching
                                ? ", so it does not wait until a new node is ready"
                                : ", so instances are terminated before their members have left"),
                "if all nodes run periodic mode: aws autoscaling put-lifecycle-hook --auto-scaling-group-name "
                        + Shell.quote(seen.group().name()) + " --lifecycle-hook-name " + Shell.quote(hook)
                        + " --lifecycle-transition autoscaling:EC2_INSTANCE_" + transition + " --heartbeat-timeout "
                        + (launching ? 1200 : 300));
    }

    private void checkNodes() {
        for (Instance instance : seen.group().expected()) {
            PeerState state = seen.etcdOn(instance).orElse(PeerState.Silent.NOT_ASKED);
            if (state instanceof Serving serving) {
                if (!serving.healthy() && !serving.database().corrupt()) {
                    fail(
                            "nodes",
                            instance.id() + " is not connected to a quorum",
                            "open port 2380 between the nodes, in both directions");
                }
                serving.members().stream()
                        .filter(other -> isIsolated(serving, other))
                        .forEach(other -> fail(
                                "nodes",
                                instance.id() + " has no connection to " + other,
                                "open port 2380 between the two, in both directions"));
            } else if (state.runsUnreadably()) {
                fail("nodes", instance.id() + " " + state.describe(), UnreadableMembers.FIX);
            } else {
                fail(
                        "nodes",
                        instance.id() + " " + state.describe(),
                        state instanceof NotServing
                                ? "on that node, see: journalctl -u etcd -u etcd-aws"
                                : "open ports 2379 and 2380 between the nodes; on that node, see: journalctl -u etcd");
            }
        }
        end("nodes", "etcd on each node answers this one, and is connected to the others");
        if (seen.clusters().kind() == FoundClusters.Kind.NOTHING) {
            UnreadableMembers.in(seen)
                    .ifPresentOrElse(
                            running -> fail(
                                    "cluster", "etcd runs, but this node cannot read its state", UnreadableMembers.FIX),
                            () -> fail(
                                    "cluster",
                                    "no member of a cluster answers",
                                    "start etcd on the nodes that have its data. If there are none: etcd-aws snapshot restore latest"));
        }
        reportVoters();
        end("cluster", "it has quorum");
        checkVersions();
    }

    /** Gives the verdict a reason and a fix, if no other check does. */
    private void reportVoters() {
        ClusterVerdict verdict = ClusterVerdict.of(seen);
        boolean explained = !checks.stream().allMatch(Check::holds) || verdict.level() == ClusterVerdict.Level.DOWN;
        if (verdict.fails() && !explained) {
            fail(
                    "cluster",
                    "not all members are healthy voters",
                    "wait while a node joins or leaves. To see the next step, run: etcd-aws plan");
        } else if (verdict.level() == ClusterVerdict.Level.WARNING
                && seen.group().desiredInstances() == 1) {
            checks.add(Check.warning(
                    "cluster", "the cluster stops if one instance fails", "give the group three instances"));
        }
    }

    /** Whether both run, but cannot reach each other. */
    private boolean isIsolated(Serving one, Member other) {
        return !other.id().equals(one.self())
                && ClusterFinder.whereItServes(other.id(), one.cluster(), seen.peers())
                        .isPresent()
                && !facts.connections()
                        .getOrDefault(one.self(), Set.of(other.id()))
                        .contains(other.id());
    }

    private void checkVersions() {
        List<String> versions = seen.etcdVersions();
        versions.stream()
                .filter(version -> !Defragmentation.isSafe(version))
                .forEach(version -> fail(
                        "versions",
                        "etcd " + version
                                + " can corrupt its data while it is defragmented, so etcd-aws does not defragment it",
                        "upgrade etcd to 3.4.38, 3.5.23, 3.6.5 or newer; see \"Upgrade etcd\" in docs/upgrades.md"));
        if (versions.isEmpty()) {
            unknownWithoutEtcd("versions");
        }
        end("versions", "etcd " + String.join(", ", versions));
    }

    private void checkCertificates() {
        facts.certificates()
                .forEach((file, expiry) -> Conditions.ofCertificates(file, expiry, facts.now())
                        .ifPresent(expires -> fail("certificates", expires.message(), expires.fix())));
        end("certificates", facts.certificates().isEmpty() ? "none are used" : "none expires soon");
    }

    private void checkMachine() {
        facts.clockOff()
                .filter(off -> off.abs().compareTo(MOST_CLOCK_OFF) > 0)
                .ifPresent(off -> fail(
                        "clock",
                        "this node's clock differs by " + Describe.duration(off.abs()) + " from another node's",
                        "start a time service on all nodes: systemctl enable --now chronyd"));
        if (facts.clockOff().isEmpty() && seen.otherInstances().anyMatch(Instance::expected)) {
            unknownWithoutEtcd("clock");
        }
        end("clock", facts.clockOff().isPresent() ? "it agrees with another node's" : "there is no other node");
        if (facts.diskFree().isEmpty()) {
            fail(
                    "disk",
                    "cannot tell how much of the disk is free",
                    "run this as root, and set etcd.data-dir to the directory that etcd uses");
        }
        if (facts.diskFree().orElse(1) < LEAST_DISK_FREE) {
            fail(
                    "disk",
                    "less than 10 % of the disk with etcd's data is free",
                    "delete member.old-* in etcd's data directory, or enlarge the volume");
        }
        if (facts.slowWrites().orElse(0) > MOST_SLOW_WRITES) {
            fail(
                    "disk",
                    "more than 1 % of etcd's writes to its log took longer than 100 ms since it started",
                    "see \"The disk is slow\" in docs/alerts.md");
        }
        if (facts.slowWrites().isEmpty() && seen.ownEtcd() instanceof Serving) {
            fail("disk", "etcd does not report its write latency", "let this node read /metrics of its etcd");
        } else if (facts.slowWrites().isEmpty()) {
            unknownWithoutEtcd("disk");
        }
        end("disk", "it is fast enough and has space");
    }

    private void checkData() {
        Optional<DataDirectory.Identity> onDisk = seen.dataDirectory().identity();
        Optional<InstanceId> copied =
                seen.dataDirectory().copiedFrom(seen.self().id());
        if (copied.isPresent()) {
            fail("data", "it was copied from " + copied.get(), OwnData.fixOfCopy("instance " + copied.get()));
        } else if (seen.dataDirectory().content() == DataDirectory.Content.WITHOUT_LOG) {
            fail("data", Describe.ownData(seen.dataDirectory()), OwnData.FIX_WITHOUT_LOG);
        } else if (onDisk.isEmpty()) {
            fail(
                    "data",
                    Describe.ownData(seen.dataDirectory()),
                    "run this as root, and set etcd.data-dir to the directory that etcd uses");
        } else if (seen.ownEtcd() instanceof Serving serving
                && !serving.self().equals(onDisk.get().member())) {
            fail("data", "etcd on this node uses other data", "set etcd.data-dir to the directory that etcd uses");
        }
        end("data", Describe.ownData(seen.dataDirectory()));
    }

    private void checkBackups() {
        Stored stored = facts.stored();
        if (!stored.isKnownTo(role)) {
            for (String name : List.of("snapshots", "changes", "restore drill")) {
                checks.add(stored.problem()
                        .map(
                                why -> new Check(
                                        name,
                                        "cannot check the backup: " + why,
                                        Optional.of(
                                                "let this machine use the store; see docs/networks.md and etcd-aws iam-policy snapshots")))
                        .orElseGet(() -> Check.warning(
                                name,
                                "this machine does not know where the backup is",
                                "ask a member, or set ETCD_AWS_SNAPSHOT_LOCATION as on the members")));
            }
            return;
        }
        Backups backups = stored.backups();
        if (backups.newest().isEmpty() && backups.condition().isEmpty()) {
            fail("snapshots", "this cluster has no snapshot yet", "etcd-aws snapshot save");
        }
        stored.earlier().ifPresent(earlier -> fail("snapshots", earlier.finding(), earlier.fix()));
        end("snapshots", backups.newest().map(id -> "the newest is " + id).orElse(""));
        end(
                "changes",
                stored.recording()
                        .map(RecordingHealth::summary)
                        .orElse("no recording was found; it needs snapshots, periodic mode and changes.interval"));
        Instant drill = stored.lastDrill().orElse(null);
        if (backups.newest().isPresent() && !wasDrilledWithin(MOST_WITHOUT_DRILL)) {
            String finding = drill == null
                    ? "no snapshot was ever restored in a drill"
                    : "no snapshot was restored in a drill since " + drill;
            fail("restore drill", finding, "etcd-aws snapshot verify");
        }
        end("restore drill", drill == null ? "none is due yet" : "the last one was good, on " + drill);
    }

    private void checkDatabase() {
        long largest = seen.peers(Serving.class)
                .map(Serving::database)
                .mapToLong(Database::size)
                .max()
                .orElse(0);
        if (facts.quota().isPresent()
                && largest > Defragmentation.SHORT * facts.quota().getAsLong()) {
            fail(
                    "database",
                    "it has " + largest / 1_000_000 + " of at most "
                            + facts.quota().getAsLong() / 1_000_000 + " MB",
                    "etcd-aws defrag. If that is not enough, see \"The database is nearly full\" in docs/alerts.md");
        }
        if (seen.etcdVersions().isEmpty()) {
            unknownWithoutEtcd("database");
        }
        end("database", "it has " + largest / 1_000_000 + " MB");
    }
}
