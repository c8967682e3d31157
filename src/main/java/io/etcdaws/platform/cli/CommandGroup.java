package io.etcdaws.platform.cli;

/** The first word of several commands, such as {@code snapshot}. Alone, it only has a help. */
public record CommandGroup(Usage usage) implements Command {
    @Override
    public Report run(Session session) throws Misuse {
        String words = String.join(", ", session.commands().below(this).keySet());
        throw new Misuse(usage.name() + " needs a command: " + words);
    }
}
