package io.etcdaws.backup.restore.rules;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.RewritingLoader;
import io.etcdaws.Samples;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Counts the methods of the program that a choice calls, for a backup and for one that is four times as large. */
public class RestoreSelectionGrowthTest {
    private static final AtomicLong CALLS = new AtomicLong();
    private static final RewritingLoader COUNTING = new RewritingLoader((type, method) -> type.contains("Test")
            ? method
            : new MethodVisitor(Opcodes.ASM9, method) {
                @Override
                public void visitCode() {
                    super.visitCode();
                    super.visitMethodInsn(
                            Opcodes.INVOKESTATIC,
                            RestoreSelectionGrowthTest.class.getName().replace('.', '/'),
                            "count",
                            "()V",
                            false);
                }
            });

    public static void count() {
        CALLS.incrementAndGet();
    }

    @ParameterizedTest
    @ValueSource(strings = {"intact", "missing", "hidden", "suspect"})
    void theWorkGrowsAboutLinearlyIfEverySecondSnapshotIs(String state) throws Exception {
        long small = (long) COUNTING.call(getClass(), "callsFor", 100, state);
        long large = (long) COUNTING.call(getClass(), "callsFor", 400, state);

        assertTrue(large > 2 * small && large < 5 * small, small + " calls became " + large);
    }

    /** With the intents of a restore, of the recovery, of {@code status} and of {@code undo}. */
    static long callsFor(int snapshots, String state) {
        RestoreInventory inventory = LargeBackup.of(snapshots, state);
        RestoreConsent consent = RestoreIntent.plainLatest().consent();
        CALLS.set(0);
        for (RestoreIntent intent : List.of(
                RestoreIntent.plainLatest(),
                RestoreIntent.at(PointInTime.atRevision(5L * snapshots)),
                RestoreIntent.at(PointInTime.endOf(Samples.CLUSTER)),
                new RestoreIntent.Named(
                        inventory.all(RestoreCandidate.class).findFirst().orElseThrow(), consent))) {
            LargeBackup.choose(intent, inventory);
        }
        return CALLS.get();
    }
}
