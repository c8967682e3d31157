package io.etcdaws.sandbox;

import io.etcdaws.sandbox.machine.NodeNews;
import java.util.ArrayList;
import java.util.List;

/** What the demo would tell about real logs. It searches their words, so a new wording must fail a test of each commit. */
public final class BriefStory {
    private BriefStory() {}

    public static String of(List<String> onceLog, List<String> periodicLog) {
        List<String> lines = new ArrayList<>();
        new BriefTimeline(lines::add, lines::addAll)
                .follow(List.of(new NodeNews("NODE", onceLog, periodicLog, List.of("PEERS"))), SandboxState.EMPTY);
        return String.join("\n", lines);
    }
}
