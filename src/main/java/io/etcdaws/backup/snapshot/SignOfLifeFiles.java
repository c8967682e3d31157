package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.restore.rules.recovery.LastSignsOfLife;
import io.etcdaws.backup.restore.rules.recovery.MemberPlacement;
import io.etcdaws.backup.restore.rules.recovery.SignOfLife;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Stores the signs of life of a group in {@code @alive/GROUP/}. The name of a file is the sign, and its content lists the members. */
public final class SignOfLifeFiles {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);
    private static final Pattern NAME = Pattern.compile("([0-9T.-]+Z)_([0-9a-f]{1,16})_([0-9]{1,18})\\.txt");
    private static final Pattern SEAT = Pattern.compile("([0-9a-f]{1,16}) (voter|learner) (\\S+)( .*)?");
    private static final String END = "end";
    private static final int LONGEST_BYTES = 64 * 1024;

    /**
     * A listing reaches back only this far, because it slows down with each deleted file that it passes. EC2 forgets terminated instances much
     * sooner.
     */
    private static final Duration LISTED = Duration.ofHours(6);

    private static final int MOST_FILES = 10_000;

    private final GroupBackupLocation group;
    private final SnapshotStore store;
    private final String directory;
    private final Duration maxLoss;

    public SignOfLifeFiles(GroupBackupLocation group, Duration maxLoss) {
        this.maxLoss = maxLoss;
        this.group = group;
        this.store = group.store();
        this.directory = "@alive/" + group.directory();
    }

    public void write(SignOfLife sign, List<MemberPlacement> members) throws IOException {
        String lines = members.stream()
                .map(it -> it.member() + (it.votes() ? " voter " : " learner ")
                        + it.instance().map(InstanceId::value).orElse("unknown") + "\n")
                .collect(Collectors.joining());
        store.writeText(directory + nameOf(sign), lines + END + "\n");
    }

    public LastSignsOfLife read(Instant now) throws IOException {
        LastSignsOfLife found = new LastSignsOfLife(listSince(now.minus(LISTED).minus(maxLoss)), List.of());
        Optional<SignOfLife> latest = found.latest();
        return latest.isEmpty() ? found : new LastSignsOfLife(found.signs(), membersAt(latest.get()));
    }

    /** Deletes the signs that a later one has made useless. */
    public void prune(SignOfLife later) throws IOException {
        for (SignOfLife sign : listSince(later.at().minus(LISTED))) {
            if (sign.at().plus(LastSignsOfLife.keptFor(maxLoss)).isBefore(later.at())) {
                store.delete(directory + nameOf(sign));
            }
        }
    }

    public List<SignOfLife> listSince(Instant first) throws IOException {
        return store.listAfter(directory, TIME.format(first), MOST_FILES).stream()
                .flatMap(name -> parse(name).stream())
                .filter(sign -> group.has(sign.cluster()))
                .toList();
    }

    /** Returns the members in the file of a sign. Fails if the list is incomplete, because a missing member could make a cluster look lost. */
    private List<MemberPlacement> membersAt(SignOfLife sign) throws IOException {
        List<String> lines;
        try (InputStream file = store.open(directory + nameOf(sign))) {
            lines = new String(file.readNBytes(LONGEST_BYTES), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        }
        List<MemberPlacement> members = lines.stream()
                .map(SEAT::matcher)
                .filter(Matcher::matches)
                .map(it -> new MemberPlacement(
                        MemberId.parseHex(it.group(1)), it.group(2).equals("voter"), InstanceId.fromName(it.group(3))))
                .toList();
        if (members.isEmpty() || lines.indexOf(END) != members.size()) {
            throw new IOException(directory + nameOf(sign) + " in " + store + " is not a whole list of members");
        }
        return members;
    }

    private static String nameOf(SignOfLife sign) {
        return TIME.format(sign.at()) + "_" + sign.cluster() + "_" + sign.revision() + ".txt";
    }

    private static Optional<SignOfLife> parse(String name) {
        Matcher parts = NAME.matcher(name);
        try {
            return parts.matches()
                    ? Optional.of(new SignOfLife(
                            TIME.parse(parts.group(1), Instant::from),
                            ClusterId.parseHex(parts.group(2)),
                            Long.parseLong(parts.group(3))))
                    : Optional.empty();
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }
}
