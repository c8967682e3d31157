package io.etcdaws.released;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.Repeater;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Watches the tag of a group, for the {@code tags.txt} of a release. */
final class TagHistory {
    private static final Pattern WANTED =
            Pattern.compile(".*?(?: (\\w+@\\d+))?(?: auto:\\S+)? data:(?:latest|\\w+:(\\d+)).*");

    private final LabGroup group;
    private final Set<String> values = new LinkedHashSet<>();
    private final Repeater watch;

    TagHistory(LabGroup group) {
        this.group = group;
        watch = Repeater.start(Duration.ofMillis(10), this::look);
    }

    /** A value, with its number in {@code tags.txt}. */
    record Line(int number, String text) {
        boolean isRestore() {
            return text.matches("(restoring|replacing) .*");
        }
    }

    private synchronized void look() {
        Optional.ofNullable(group.cloud().tags().get("etcd-aws:cluster-id"))
                .filter(value -> !value.startsWith("forming "))
                .ifPresent(values::add);
    }

    /** Ends the watch, and appends each value that the tag has had. Expects the wanted data of each restore. */
    List<Line> capture() throws IOException {
        watch.stop();
        look();
        Files.write(
                CapturedFiles.path("stored/tags.txt"), values, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        List<String> all = Files.readAllLines(CapturedFiles.path("stored/tags.txt"));
        List<Line> lines =
                values.stream().map(it -> new Line(all.indexOf(it) + 1, it)).toList();
        for (Line line : lines) {
            Matcher wanted = WANTED.matcher(line.text());
            if (line.isRestore() && wanted.matches()) {
                CapturedFiles.expect("wanted-data", line.number(), orEmpty(wanted.group(2)), orEmpty(wanted.group(1)));
            }
        }
        return lines;
    }

    private static String orEmpty(@Nullable String text) {
        return Objects.toString(text, "");
    }
}
