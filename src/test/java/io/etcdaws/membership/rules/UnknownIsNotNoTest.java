package io.etcdaws.membership.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.initial.InitialClusterBuilder;
import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.membership.rules.start.StartFacts.Stage;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.EarlierStart;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedFiles;
import io.etcdaws.model.PeersFileState;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdOptions;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.LocalEtcdEvidence;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.model.etcd.NextEtcdStart.Reading;
import io.etcdaws.model.etcd.StartNote;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tries each combination of the facts of a start, and makes one fact after the other unknown. */
class UnknownIsNotNoTest {
    private static final String DEFAULT_IDS = "member 10276657743932975437 of cdf818194e3a8c32";

    private static final String ANNOUNCED = "announced";

    /** The known values of each fact. Node c decides. */
    private static final Map<Fact, List<String>> VALUES = Map.of(
            Fact.PEERS,
            List.of(
                    "a leader; b voter; c voter not-serving",
                    "a leader; b voter; c not-serving",
                    "a leader cluster c2; b voter cluster c2; c not-serving",
                    "a voter holds-data; b voter not-serving; c voter not-serving",
                    "a forming; b not-serving; c not-serving",
                    "a not-serving; b not-serving; c not-serving"),
            Fact.TAG,
            List.of("none", "c1", "c2", "c2 replaces c1", ANNOUNCED, "forming f0"),
            Fact.DATA,
            List.of(
                    "empty",
                    "without-log",
                    "member 3 of c1",
                    "member 3 of c1 written-on c",
                    "member 1 of c1 written-on a",
                    "member 3 of c1 written-on c short_log rolled-back",
                    DEFAULT_IDS + " written-on c"),
            Fact.PEERS_FILE,
            List.of("none", "c", "a"),
            Fact.OPTIONS,
            List.of("--snapshot-count=9", "--force-new-cluster", "--quota-backend-bytes=1", "--name=c"),
            Fact.VERSION,
            List.of("3.3", "3.6"),
            Fact.NOTE,
            List.of("none", "FORCED", "FOUNDED", "REFUSED"),
            Fact.BACKUP,
            List.of("none", "c1"));

    private static final Map<List<Object>, Surroundings> SURROUNDINGS = new HashMap<>();

    /** All that is not on this machine. It is slow to build, so it is kept. */
    private record Surroundings(Observation seen, DecisionPolicy policy, String founders) {}

    private enum Fact {
        PEERS,
        TAG,
        DATA,
        PEERS_FILE,
        OPTIONS,
        VERSION,
        NOTE,
        BACKUP
    }

    private enum Unknown {
        NOTHING,
        METADATA,
        AWS,
        /** Only the tag is known, because EC2 fails. */
        PEERS,
        ONE_PEER,
        DATA,
        IDS_OF_DATA,
        OWNER_NOTE,
        PEERS_FILE,
        OPTIONS,
        VERSION,
        NOTE,
        BACKUP
    }

    /** Only these may turn a refusal into a start. docs/reference/limits.md names each of them. */
    private enum Exemption {
        /** Otherwise no quorum would return after a power failure. */
        OWN_UNDISPUTED_DATA_STARTS_ALTHOUGH_NOBODY_ANSWERS,
        /** Without a view of the data, etcd-aws works as etcd-aws-cluster does. */
        DATA_THAT_CANNOT_BE_READ_IS_NOT_JUDGED,
        /** Without a note, a slow systemd must not delay a start. */
        OPTIONS_THAT_WERE_NEVER_SEEN_ARE_NOT_JUDGED
    }

    private record World(Map<Fact, String> facts, Unknown unknown) {
        String get(Fact fact) {
            return facts.getOrDefault(fact, "");
        }

        /** Empty if etcd stays down, because the round fails. */
        Optional<Decision> decide() {
            Surroundings around = SURROUNDINGS.computeIfAbsent(
                    List.of(
                            get(Fact.PEERS),
                            get(Fact.TAG),
                            unknown == Unknown.BACKUP ? "" : get(Fact.BACKUP),
                            unknown == Unknown.ONE_PEER),
                    _ -> surroundings());
            Observation of = around.seen();
            DecisionPolicy policy = around.policy();
            Observation seen = new Observation(
                    of.now(),
                    of.self(),
                    of.group(),
                    of.peers(),
                    of.clusters(),
                    files(around.founders()),
                    of.earlierBackup(),
                    of.history(),
                    of.process());
            boolean hasGroup = unknown != Unknown.AWS && unknown != Unknown.METADATA;
            Function<Stage, Optional<Decision>> before = stage -> new StartGate(
                            new StartFacts(
                                    stage,
                                    Optional.of(seen.self().id()),
                                    Optional.of(seen.self()).filter(_ -> unknown != Unknown.METADATA),
                                    seen.files(),
                                    Optional.of(seen.group()).filter(_ -> hasGroup),
                                    Map.of(),
                                    Optional.empty()),
                            policy)
                    .decide()
                    .map(Decision.class::cast);
            return before.apply(Stage.TAG)
                    .or(() -> hasGroup && unknown != Unknown.PEERS
                            ? Optional.of(Decider.decide(seen, policy))
                            : before.apply(Stage.PEERS));
        }

        private Surroundings surroundings() {
            Scene scene = Scene.of("c").nodes(get(Fact.PEERS).split("; ")).set("wait-if-backup-exists", "true");
            String founders = new GroupTagRules(scene.observation(), scene.policy())
                    .idOf(InitialClusterBuilder.ofGroup(scene.observation(), scene.policy()))
                    .toString();
            if (!get(Fact.TAG).equals("none")) {
                scene.tag(get(Fact.TAG).replace(ANNOUNCED, "forming " + founders));
            }
            if (unknown != Unknown.BACKUP) {
                scene.set("backup", get(Fact.BACKUP));
            }
            if (unknown == Unknown.ONE_PEER) {
                scene.peer("a", "silent");
            }
            return new Surroundings(scene.observation(), scene.policy(), founders);
        }

        private ObservedFiles files(String founders) {
            DataDirectory data = Lines.data(get(Fact.DATA));
            Optional<InitialCluster> file = Optional.of(get(Fact.PEERS_FILE))
                    .filter(name -> !name.equals("none") && unknown != Unknown.PEERS_FILE)
                    .map(name -> new InitialCluster(
                            InitialCluster.State.EXISTING,
                            Lines.instanceId(name).value(),
                            Stream.of("a", "b", "c")
                                    .map(it -> new InitialCluster.Entry(
                                            Lines.instanceId(it).value(), "http://" + Lines.address(it) + ":2380"))
                                    .toList(),
                            "",
                            false));
            String cluster = data.cluster().map(ClusterId::toString).orElse("c1");
            EarlierStart earlier = new EarlierStart(
                    file,
                    Set.of(),
                    false,
                    false,
                    note(StartNote.Kind.FOUNDED, founders).map(it -> new EarlierStart.Founding(it, false, false)),
                    note(StartNote.Kind.REFUSED, cluster));
            boolean isOwn = file.isPresent() && get(Fact.PEERS_FILE).equals("c");
            return new ObservedFiles(
                    blurred(data),
                    isOwn ? PeersFileState.CURRENT : PeersFileState.MISSING,
                    earlier,
                    nextStart().withNote(note(StartNote.Kind.FORCED, cluster)),
                    LocalEtcdEvidence.NONE);
        }

        private DataDirectory blurred(DataDirectory data) {
            return switch (unknown) {
                case DATA -> DataDirectory.UNKNOWN;
                case IDS_OF_DATA -> data.holdsData() ? DataDirectory.UNIDENTIFIED : data;
                case OWNER_NOTE -> data.withUnreadableNote("cannot be read");
                default -> data;
            };
        }

        private Optional<StartNote> note(StartNote.Kind kind, String cluster) {
            StartNote note = unknown == Unknown.NOTE
                    ? new StartNote(Optional.empty(), "", "note")
                    : new StartNote(Optional.of(ClusterId.parseHex(cluster)), "unit", "note");
            return Optional.of(note).filter(_ -> get(Fact.NOTE).equals(kind.name()));
        }

        private NextEtcdStart nextStart() {
            if (unknown == Unknown.OPTIONS) {
                return NextEtcdStart.UNKNOWN.with(Reading.NO_ANSWER);
            }
            List<String> flags = List.of(get(Fact.OPTIONS));
            EtcdOptions options = EtcdOptions.of(flags, Map.of(), true)
                    .besidePeersFile(EtcdOptions.namesInPeersFile(true))
                    .with(new EtcdOptions.Proven(flags, Set.of(), false));
            return NextEtcdStart.of(
                            unknown == Unknown.VERSION ? options : options.with(EtcdVersion.parse(get(Fact.VERSION))),
                            0)
                    .with(Reading.WHOLE_UNIT);
        }

        Optional<Exemption> exemptionFrom(Decision refusal) {
            boolean undisputed = get(Fact.DATA).endsWith("written-on c") && !hasNoteAgainstIt();
            boolean tagAgrees =
                    !get(Fact.TAG).startsWith("c") || (get(Fact.DATA) + " ").contains(" of " + get(Fact.TAG) + " ");
            boolean ofOptions = refusal.reason().rule() == Rule.REFUSE_HARMFUL_SETTING;
            return switch (unknown) {
                case METADATA, AWS -> when(undisputed, Exemption.OWN_UNDISPUTED_DATA_STARTS_ALTHOUGH_NOBODY_ANSWERS);
                case PEERS ->
                    when(undisputed && tagAgrees, Exemption.OWN_UNDISPUTED_DATA_STARTS_ALTHOUGH_NOBODY_ANSWERS);
                case ONE_PEER ->
                    when(
                            (undisputed || mayBeOwn())
                                    && (tagAgrees || get(Fact.PEERS).startsWith("a leader;")),
                            Exemption.OWN_UNDISPUTED_DATA_STARTS_ALTHOUGH_NOBODY_ANSWERS);
                case DATA, IDS_OF_DATA -> Optional.of(Exemption.DATA_THAT_CANNOT_BE_READ_IS_NOT_JUDGED);
                case OPTIONS ->
                    when(
                            ofOptions
                                    && !(get(Fact.NOTE).equals("FORCED")
                                            && !get(Fact.DATA).equals("empty")),
                            Exemption.OPTIONS_THAT_WERE_NEVER_SEEN_ARE_NOT_JUDGED);
                default -> Optional.empty();
            };
        }

        /** The tag ends the note of a refusal, and so does a member that serves the same cluster. */
        private boolean hasNoteAgainstIt() {
            boolean isProven = (unknown == Unknown.PEERS || unknown == Unknown.ONE_PEER)
                    && (get(Fact.DATA) + " ").contains(" of " + get(Fact.TAG) + " ");
            boolean serves = unknown == Unknown.ONE_PEER && get(Fact.PEERS).startsWith("a leader;");
            return (get(Fact.NOTE).equals("REFUSED") && !isProven && !serves)
                    || (get(Fact.NOTE).equals("FORCED") && get(Fact.OPTIONS).contains("force"));
        }

        /** Data from before etcd-aws ran has no note. It counts as own data unless a member list says otherwise. */
        private boolean mayBeOwn() {
            return get(Fact.DATA).equals("member 3 of c1") && !hasNoteAgainstIt();
        }

        /** The exit is then no guess, and may block a join. */
        boolean provesExitOfJoin() {
            return get(Fact.PEERS).matches("a leader.*; c not-serving")
                    && get(Fact.OPTIONS).equals("--name=c")
                    && get(Fact.VERSION).equals("3.6")
                    && unknown != Unknown.VERSION;
        }

        private static Optional<Exemption> when(boolean applies, Exemption exemption) {
            return Optional.of(exemption).filter(_ -> applies);
        }
    }

    private static Stream<Map<Fact, String>> combinations() {
        Stream<Map<Fact, String>> all = Stream.of(Map.of());
        for (Fact fact : Fact.values()) {
            all = all.flatMap(some -> VALUES.getOrDefault(fact, List.of()).stream()
                    .map(value -> {
                        Map<Fact, String> more = new TreeMap<>(some);
                        more.put(fact, value);
                        return more;
                    }));
        }
        // Only one option depends on the version, and the backup counts only without data.
        return all.filter(it -> "3.6".equals(it.get(Fact.VERSION)) || "--name=c".equals(it.get(Fact.OPTIONS)))
                .filter(it -> "none".equals(it.get(Fact.BACKUP)) || "empty".equals(it.get(Fact.DATA)));
    }

    private static boolean starts(Decision decision) {
        return decision instanceof Decision.KeepPeersFile
                || decision instanceof Decision.WritePeersFile
                || Decisions.change(decision)
                        .filter(MembershipChange.Add.class::isInstance)
                        .isPresent();
    }

    private static boolean predictsExit(Decision decision) {
        return decision.reason().rule() == Rule.REFUSE_HARMFUL_SETTING
                && decision.reason().why().contains("exits");
    }

    @Test
    @Tag("thorough")
    void anUnknownFactAllowsNoStartAndPredictsNoExit() {
        Map<String, String> broken = new TreeMap<>();
        Set<Exemption> needed = EnumSet.noneOf(Exemption.class);
        combinations().forEach(facts -> {
            Decision known = new World(facts, Unknown.NOTHING).decide().orElseThrow();
            boolean holds = known instanceof Decision.Refuse || known instanceof Decision.Wait;
            for (Unknown unknown : EnumSet.complementOf(EnumSet.of(Unknown.NOTHING))) {
                World world = new World(facts, unknown);
                Optional<Decision> blurred = world.decide();
                String change = unknown + " turns " + known.reason().rule() + " into "
                        + blurred.map(it -> it.reason().rule());
                if (holds
                        && !predictsExit(known)
                        && blurred.filter(UnknownIsNotNoTest::starts).isPresent()) {
                    world.exemptionFrom(known)
                            .ifPresentOrElse(
                                    needed::add,
                                    () -> broken.putIfAbsent(
                                            change, facts + " " + known.reason().why()));
                }
                if (starts(known)
                        && blurred.filter(UnknownIsNotNoTest::predictsExit).isPresent()
                        && !world.provesExitOfJoin()) {
                    broken.putIfAbsent(change + ", which only predicts an exit", facts.toString());
                }
            }
        });

        assertEquals("", broken.entrySet().stream().map(Object::toString).collect(Collectors.joining("\n")));
        assertEquals(EnumSet.allOf(Exemption.class), needed);
    }
}
