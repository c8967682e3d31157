package io.etcdaws.platform.cli;

/** The first word of several commands, such as {@code snapshot}. Alone, it only has a help. */
public record CommandGroup(CommandUsage usage) implements Command {
    @Override
    public CommandReport run(CommandSession session) throws UsageException {
        String words = String.join(", ", session.commands().below(this).keySet());
        throw new UsageException(usage.name() + " needs a command: " + words);
    }
}
