package io.etcdaws.backup.rules.undo;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ShellCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A command line of {@code undo}. It names a revision, because "10 minutes ago" is another moment by the time that it is run.
 *
 * @param revision only a namespace can do without: it then returns to the moment before its last deletion
 */
public record UndoCommandLine(KeySet keys, Optional<Long> revision, boolean deletesNew, boolean dryRun)
        implements ShellCommand {
    public UndoCommandLine {
        boolean isValid = switch (keys) {
            case KeySelection _ -> revision.isPresent();
            case NamespaceKeys _ -> !deletesNew;
        };
        if (!isValid) {
            throw new IllegalArgumentException("keys require a revision, and the undo of a namespace deletes nothing");
        }
    }

    /** This command with {@code --dry-run}, so that it only shows its plan. */
    public UndoCommandLine asDryRun() {
        return new UndoCommandLine(keys, revision, deletesNew, true);
    }

    @Override
    public List<String> words() {
        List<String> words = new ArrayList<>(List.of(EtcdAwsCommand.PROGRAM, "undo"));
        words.addAll(keys.words());
        revision.ifPresent(it -> words.addAll(List.of("--revision", it.toString())));
        if (deletesNew) {
            words.add("--delete-new");
        }
        if (dryRun) {
            words.add("--dry-run");
        }
        return words;
    }
}
