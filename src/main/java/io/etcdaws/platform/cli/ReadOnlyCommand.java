package io.etcdaws.platform.cli;

/** A command that changes nothing. So it accepts {@code --dry-run}, which makes no difference. */
public interface ReadOnlyCommand extends Command {}
