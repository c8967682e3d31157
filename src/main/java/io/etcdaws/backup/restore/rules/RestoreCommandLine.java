package io.etcdaws.backup.restore.rules;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ShellCommand;
import java.util.ArrayList;
import java.util.List;

/** Spells a request as {@code snapshot restore} or {@code snapshot export}. It has no {@code --yes}, so that an operator who runs it sees the new plan. */
public record RestoreCommandLine(RestoreRequest request) implements ShellCommand {
    public static final String ACCEPT_LOSS = "--accept-data-loss";
    public static final String REVOKE_LEASES = "--revoke-leases";
    public static final String OLD_USERS = "--old-users";

    @Override
    public List<String> words() {
        List<String> words = new ArrayList<>(List.of(
                EtcdAwsCommand.PROGRAM,
                "snapshot",
                request.verb(),
                request.source().toString()));
        request.exportTo().ifPresent(words::add);
        words.addAll(request.until().words());
        request.asOf().ifPresent(time -> words.addAll(List.of("--as-of", time.toString())));
        if (request.replace()) {
            words.add("--replace");
        }
        if (request.acceptsLoss()) {
            words.add(ACCEPT_LOSS);
        }
        if (request.revokesLeases()) {
            words.add(REVOKE_LEASES);
        }
        if (request.oldUsers()) {
            words.add(OLD_USERS);
        }
        if (request.dryRun()) {
            words.add("--dry-run");
        }
        return words;
    }
}
