package io.etcdaws.it.recovery;

import static io.etcdaws.it.recovery.RecoveringGroup.runAdvice;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.gson.JsonObject;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.WholeProgramTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;

/** Groups whose automatic recovery is on, with a directory as their store. */
abstract class RecoveringTest extends WholeProgramTest {
    static final String AUTOMATIC = "ETCD_AWS_RECOVERY_AUTOMATIC";
    static final String AFTER = "ETCD_AWS_RECOVERY_AFTER";
    static final String WAITS = "the automatic recovery waits, because ";

    /** Longer than {@code recovery.after} and the pause between two looks. */
    static final Duration TIME_TO_BEGIN = Duration.ofSeconds(10);

    static void restoreAsAdvised(RecoveringGroup group, LabNode node, String reason) {
        JsonObject problem = group.awaitProblem(node, WAITS + reason);
        group.assertNoRestoreFor(TIME_TO_BEGIN);
        String said = runAdvice(node, problem, "--yes");
        assertFalse(said.contains("Waiting 15 s"), said);
        group.awaitRestored();
    }

    RecoveringGroup recovering(LabGroup group, Consumer<LabNode> setUp) {
        LiveGroup live = live(
                group, node -> setUp.accept(automatic(node.with("ETCD_AWS_SNAPSHOT_LOCATION", "file://" + store()))));
        return new RecoveringGroup(live, new DirectoryStore(store()));
    }

    Path store() {
        return directory.resolve("store");
    }

    static LabNode automatic(LabNode node) {
        return node.with(AUTOMATIC, "on").with(AFTER, "1s").with("ETCD_AWS_CHANGES_INTERVAL", "1s");
    }
}
