package io.etcdaws.membership.rules;

import static io.etcdaws.Samples.M0;

import io.etcdaws.Samples;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DataDirectory.Content;
import io.etcdaws.model.DataOwnerNote;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.MembershipChange.Update;
import io.etcdaws.model.PeriodicWaits.Overdue;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.StoppedEtcdExamination.Flaw;
import io.etcdaws.model.StoppedMemberData;
import io.etcdaws.model.TrialStartResult;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.FreeDiskSpace;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.LogPosition;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.model.etcd.StoppedRevision;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses the one-line notation for observations in scenarios and tests; see {@code scenarios/README.md}. A letter from
 * a to f stands for a node: {@code c} is the instance i-0000000c at 10.0.0.3, and its member has the id 3.
 */
public final class Lines {
    private static final String CLIENT_PORT = "2379";
    private static final String PEER_PORT = "2380";
    private static final String ZONE = "zone=";

    private Lines() {}

    private static boolean isLetter(String text) {
        return text.length() == 1 && text.charAt(0) >= 'a' && text.charAt(0) <= 'f';
    }

    private static int number(String letter) {
        return letter.charAt(0) - 'a' + 1;
    }

    private static String first(String line) {
        return line.split(" ", 2)[0];
    }

    public static InstanceId instanceId(String text) {
        return new InstanceId(isLetter(text) ? "i-0000000" + text : text);
    }

    static HostAddress address(String text) {
        return HostAddress.parse(isLetter(text) ? "10.0.0." + number(text) : text);
    }

    static MemberId memberId(String text) {
        return isLetter(text) ? new MemberId(number(text)) : MemberId.parseDecimal(text);
    }

    /** {@code a}, or {@code i-0000000a 10.0.0.9}: this node. */
    static LocalNode node(String line) {
        List<String> words = words(line, 1, 2, "<letter>, or <instance> <address>");
        return new LocalNode(instanceId(words.get(0)), address(words.getLast()), "eu-central-1", "eu-central-1a");
    }

    /**
     * {@code i-0000000a 10.0.0.1 InService running [alias ...] [zone=b]}; {@code -} where there is no address yet. Also
     * {@code a InService running ...}, {@code a Standby} or {@code a}.
     */
    public static Instance instance(String line) {
        String first = first(line);
        if (isLetter(first)) {
            int states = line.split(" ", -1).length - 1;
            return instance(instanceId(first) + " " + address(first) + line.substring(1)
                    + (states == 0 ? " InService running" : states == 1 ? " running" : ""));
        }
        List<String> words =
                words(line, 4, 20, "<instance> <address or -> <lifecycle state> <EC2 state> [alias ...] [zone=<zone>]");
        List<String> more = words.subList(4, words.size());
        return new Instance(
                new InstanceId(words.get(0)),
                Optional.of(new LifecycleState(words.get(2))),
                choice(InstanceState.class, words.get(3)),
                words.get(1).equals("-") ? Optional.empty() : Optional.of(HostAddress.parse(words.get(1))),
                more.stream()
                        .filter(word -> !word.startsWith(ZONE))
                        .map(HostAddress::parse)
                        .collect(Collectors.toSet()),
                more.stream()
                        .filter(word -> word.startsWith(ZONE))
                        .map(word -> word.substring(ZONE.length()))
                        .findFirst()
                        .orElse("eu-central-1a"));
    }

    /**
     * {@code 1 i-0000000a 10.0.0.1[,more] [learner] [never-started]}; {@code unnamed} in place of the name. Also
     * {@code a [learner] [never-started] [unnamed]}.
     */
    public static Member member(String line) {
        String first = first(line);
        if (isLetter(first)) {
            String name = line.contains(" unnamed") ? "unnamed" : "i-0000000" + first;
            return member(number(first) + " " + name + " " + address(first)
                    + line.substring(1).replace(" unnamed", ""));
        }
        List<String> words =
                words(line, 3, 5, "<id> <name or 'unnamed'> <address or URL>[,...] [learner] [never-started]");
        Set<String> flags = flags(words.subList(3, words.size()), Set.of("learner", "never-started"));
        boolean unnamed = words.get(1).equals("unnamed");
        List<PeerUrl> urls =
                Arrays.stream(words.get(2).split(",", -1)).map(Lines::peerUrl).toList();
        boolean started = !unnamed && !flags.contains("never-started");
        return new Member(
                MemberId.parseDecimal(words.get(0)),
                unnamed ? "" : words.get(1),
                urls,
                started ? List.of("http://" + urls.getFirst().host().inUrl() + ":" + CLIENT_PORT) : List.of(),
                flags.contains("learner"));
    }

    /** A whole URL, or an address that stands for its usual peer URL. */
    public static PeerUrl peerUrl(String text) {
        return PeerUrl.parse(
                text.contains("://") ? text : "http://" + address(text).inUrl() + ":" + PEER_PORT);
    }

    /** {@code c terminated outside 5m 3}: instance or {@code -}, EC2 state, place, for how long, reads. */
    public static InstanceSighting sighting(String line) {
        List<String> words = words(line, 5, 5, "<instance or -> <EC2 state> <in-group or outside> <duration> <reads>");
        flags(words.subList(2, 3), Set.of("in-group", "outside"));
        return new InstanceSighting(
                words.get(0).equals("-") ? Optional.empty() : Optional.of(instanceId(words.get(0))),
                choice(InstanceState.class, words.get(1)),
                words.get(2).equals("in-group"),
                ago(words.get(3)),
                M0,
                Integer.parseInt(words.get(4)));
    }

    /**
     * {@code empty}, {@code unknown}, {@code holds-data} if its ids cannot be read, or {@code member 3 of c1}; then
     * perhaps {@code written-on a}, {@code unreadable-note}, {@code damaged}, {@code differs}, {@code rebuilt 2}, {@code disk-full},
     * {@code short_log rolled-back} or {@code ran-as c}.
     */
    public static DataDirectory data(String line) {
        List<String> words =
                words(line, 1, 9, "<empty, unknown, holds-data or member ID of CLUSTER> [written-on INSTANCE]");
        DataDirectory data = switch (words.get(0)) {
            case "holds-data" -> DataDirectory.UNIDENTIFIED;
            case "without-log" -> new DataDirectory(Content.WITHOUT_LOG, Optional.empty());
            case "empty" -> DataDirectory.EMPTY;
            case "unknown" -> DataDirectory.UNKNOWN;
            case "member" -> DataDirectory.of(MemberId.parseDecimal(words.get(1)), ClusterId.parseHex(words.get(3)));
            default -> throw new IllegalArgumentException("is none of holds-data, empty, unknown, member, without-log");
        };
        if (words.contains("unreadable-note")) {
            return DataOwnerNote.read("i-0000000a 1 c1 v2", data);
        }
        data = data.with(examination(words, data));
        int revision = words.indexOf("revision");
        data = revision < 0 ? data : data.atRevision(Optional.of(stoppedRevision(words.get(revision + 1))));
        int written = words.indexOf("written-on");
        return written < 0 ? data : data.writtenOn(instanceId(words.get(written + 1)));
    }

    private static StoppedEtcdExamination examination(List<String> words, DataDirectory data) {
        Optional<Flaw> flaw = Stream.of(Flaw.Kind.values())
                .filter(kind -> words.contains(kind.name().toLowerCase(Locale.ROOT)))
                .findFirst()
                .map(kind -> new Flaw(kind, data.identity().orElseThrow(), List.of("a check has failed")));
        int rebuilt = words.indexOf("rebuilt");
        int ranAs = words.indexOf("ran-as");
        boolean confirmed = words.contains("confirmed-restore");
        return flaw.isEmpty() && ranAs < 0 && !confirmed && !words.contains("disk-full")
                ? StoppedEtcdExamination.NONE
                : new StoppedEtcdExamination(
                        flaw,
                        Optional.empty(),
                        Optional.of(
                                new FreeDiskSpace(words.contains("disk-full") ? 200_000_000 : Long.MAX_VALUE, true)),
                        words.contains("short_log") || words.contains("lost_entries"),
                        Optional.of(new StoppedMemberData.Noted(42, Optional.empty()))
                                .filter(_ -> words.contains("rolled-back")),
                        words.contains("other-version")
                                ? Optional.of(new TrialStartResult(TrialStartResult.Outcome.FAILS, "3.3.27", "panic"))
                                : Optional.empty(),
                        new StoppedEtcdExamination.Notes(
                                rebuilt < 0 ? 0 : Integer.parseInt(words.get(rebuilt + 1)),
                                false,
                                ranAs < 0
                                        ? Optional.empty()
                                        : Optional.of(new DataDirectory.Identity(
                                                memberId(words.get(ranAs + 1)), Samples.CLUSTER)),
                                confirmed),
                        OptionalLong.empty());
    }

    /**
     * {@code promote c for 20s}, {@code remove c for 20s} or {@code update c 10.0.0.9 for 20s}: a change of a member.
     */
    static Overdue overdue(String line, List<Member> members) {
        List<String> words = words(line, 4, 5, "<promote|remove|update> <member> [address] for <duration>");
        Member member = members.stream()
                .filter(listed -> listed.id().equals(memberId(words.get(1))))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no member " + words.get(1)));
        MembershipChange change = switch (words.get(0)) {
            case "promote" -> new Promote(member);
            case "remove" -> new Remove(member);
            case "update" -> new Update(member, peerUrl(words.get(2)));
            default -> throw new IllegalArgumentException("'" + words.get(0) + "' is none of promote, remove, update");
        };
        return new Overdue(change, ago(words.getLast()));
    }

    /** {@code 10s}, {@code 5m} or {@code 1h}. */
    static Duration duration(String text) {
        return Duration.parse("PT" + text.toUpperCase(Locale.ROOT));
    }

    static MonotonicTime ago(String duration) {
        return M0.minus(duration(duration));
    }

    /** The constant that a word such as {@code not-found} names. */
    static <E extends Enum<E>> E choice(Class<E> type, String word) {
        return Enum.valueOf(type, word.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    public static Set<String> flags(List<String> words, Set<String> known) {
        words.stream().filter(word -> !known.contains(word)).findFirst().ifPresent(word -> {
            throw new IllegalArgumentException(
                    "'" + word + "' is none of " + known.stream().sorted().toList());
        });
        return Set.copyOf(words);
    }

    static List<String> words(String line, int least, int most, String form) {
        List<String> words = List.of(line.trim().split("\\s+"));
        if (words.size() < least || words.size() > most) {
            throw new IllegalArgumentException("'" + line + "' should be: " + form);
        }
        return words;
    }

    /** {@code 50}, or {@code 50+2:7:90} with two more writes in a log that ends in term 7 with entry 90. */
    private static StoppedRevision stoppedRevision(String word) {
        long[] numbers = Stream.of((word + "+0:0:0").split("[+:]", -1))
                .mapToLong(Long::parseLong)
                .toArray();
        return new StoppedRevision(numbers[0], numbers[0] + numbers[1], new LogPosition(numbers[2], numbers[3]));
    }
}
