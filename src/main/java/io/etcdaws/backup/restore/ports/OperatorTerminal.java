package io.etcdaws.backup.restore.ports;

import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.Progress;
import java.io.InputStream;

/** Lets a restore talk to the operator through the terminal of its command. */
record OperatorTerminal(CommandSession session) implements RestorePorts.Operator {
    @Override
    public InputStream standardInput() {
        return session.terminal().input();
    }

    @Override
    public void say(String line) {
        session.say(line);
    }

    @Override
    public Progress progress(String label) {
        return session.progress(label);
    }

    @Override
    public boolean confirm(String question) throws CommandFailedException {
        return session.confirm(question);
    }

    @Override
    public void warn(String line) {
        session.terminal().errors().println(line);
    }
}
