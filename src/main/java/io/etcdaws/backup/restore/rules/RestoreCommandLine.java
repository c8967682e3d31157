package io.etcdaws.backup.restore.rules;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ShellCommand;
import java.util.ArrayList;
import java.util.List;

/** Spells a request as {@code snapshot restore} or {@code snapshot export}. It has no {@code --yes}, so that an operator who runs it sees the new plan. */
public record RestoreCommandLine(RestoreRequest request) implements ShellCommand {
    @Override
    public List<String> words() {
        List<String> words = new ArrayList<>(List.of(
                EtcdAwsCommand.PROGRAM,
                "snapshot",
                request.verb(),
                request.source().toString()));
        words.addAll(
                switch (request.target()) {
                    case RestoreRequest.ToCluster() -> List.of();
                    case RestoreRequest.ToFile(String name) -> List.of(name);
                });
        words.addAll(request.until().words());
        request.asOf().ifPresent(time -> words.addAll(List.of("--as-of", time.toString())));
        request.options().stream().sorted().map(RestoreOption::toString).forEach(words::add);
        return words;
    }
}
