package io.etcdaws.backup.rules.restore;

import io.etcdaws.model.advice.ShellCommand;
import java.util.List;

/** A command whose file the operator's shell opens. A restore cannot ask then, so it has {@code --yes}. */
public record FromStandardInput(RestoreCall call, String file) implements ShellCommand {
    @Override
    public List<String> words() {
        return List.of("sh", "-c", line());
    }

    @Override
    public String line() {
        return call.withData("-", Moment.LATEST)
                        .acceptingLoss(call.acceptsLoss())
                        .line() + (call.exportTo().isEmpty() ? " --yes" : "") + " <" + ShellCommand.quote(file);
    }
}
