package io.etcdaws.backup.rules.restore;

import io.etcdaws.model.advice.ShellCommand;
import java.util.List;

/**
 * Builds a command line in which the operator's shell opens the file as standard input. A restore cannot ask for confirmation then, so it gets
 * {@code --yes}.
 */
public record StdinRedirectedCommand(RestoreCommandLine call, String file) implements ShellCommand {
    @Override
    public List<String> words() {
        return List.of("sh", "-c", line());
    }

    @Override
    public String line() {
        return call.withData("-", PointInTime.LATEST)
                        .acceptingLoss(call.acceptsLoss())
                        .line() + (call.exportTo().isEmpty() ? " --yes" : "") + " <" + ShellCommand.quote(file);
    }
}
