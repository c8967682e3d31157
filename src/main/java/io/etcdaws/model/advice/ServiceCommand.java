package io.etcdaws.model.advice;

/**
 * A command that starts or stops etcd or periodic mode. On the wrong machine, it can stop the only member that works. So it is no
 * {@link ShellCommand} until its step says where it runs: with {@link #here}, or with {@code Fix.on}.
 */
public final class ServiceCommand {
    private final ShellCommand command;

    ServiceCommand(String line) {
        this.command = PlainShellCommand.of(line);
    }

    /** For the machine that prints the advice. */
    public ShellCommand here() {
        return command;
    }
}
