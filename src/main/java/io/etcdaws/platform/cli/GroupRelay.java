package io.etcdaws.platform.cli;

import io.etcdaws.model.advice.Fix;
import java.util.Optional;

/** Runs the command lines that name a group on the members of that group. */
public interface GroupRelay {
    CommandReport run(ParsedCommandLine.Target target, CommandSession session) throws Exception;

    /** Returns this line with {@code --group}, if it only works on an instance otherwise. */
    Optional<Fix> fromElsewhere(ParsedCommandLine line);
}
