package io.etcdaws.node.setup;

import io.etcdaws.platform.CommandFailedException;
import java.io.IOException;
import java.util.List;

/**
 * One step of {@code setup}.
 *
 * @param lines what it does, for the plan and while it runs; empty if that is only routine
 */
public record SetupStep(List<String> lines, Work work) {
    public interface Work {
        /** Records its way back before each thing that it does, because it may fail halfway. */
        void apply(SetupUndoLog undoLog) throws IOException, CommandFailedException;
    }

    public SetupStep(String line, Work work) {
        this(List.of(line), work);
    }
}
