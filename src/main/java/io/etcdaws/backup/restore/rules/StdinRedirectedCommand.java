package io.etcdaws.backup.restore.rules;

import io.etcdaws.model.advice.ShellCommand;
import java.util.List;

/**
 * Builds a command line in which the operator's shell opens the file as standard input. A restore cannot ask for confirmation then, so it gets
 * {@code --yes}.
 */
public record StdinRedirectedCommand(RestoreRequest request, String file) implements ShellCommand {
    @Override
    public List<String> words() {
        return List.of("sh", "-c", line());
    }

    @Override
    public String line() {
        return request.withData(DataName.STANDARD_INPUT, PointInTime.LATEST)
                        .with(RestoreOption.ACCEPT_LOSS, request.acceptsLoss())
                        .commandLine()
                        .line()
                + (request.isExport() ? "" : " --yes") + " <" + ShellCommand.quote(file);
    }
}
