package io.etcdaws.sandbox;

import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Command;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.ParsedCommandLine;
import java.nio.file.Path;
import java.util.function.Predicate;

/** Starts the sandbox. It is a dialog, and has neither a plan nor a result. */
public final class SandboxCommand implements Command {
    private static final Option<Integer> NODES =
            Option.of("--nodes", "N", SandboxCommand::nodes, "The number of nodes: 1, 3 (default), 5 or 7.");

    private static final Option<Path> ETCD =
            Option.of("--etcd", "PATH", Path::of, "The etcd program or its directory. Default: etcd on the PATH.");

    private static final Option<Path> SCRIPT = Option.of(
            "--script",
            "FILE",
            Path::of,
            "A file with commands, one per line. Default: you type them; help lists them.");

    private static final Option<Boolean> RECOVERY = Option.flag(
            "--automatic-recovery", "A lost cluster comes back by itself, as with recovery.automatic = on.");

    private static final Option<Boolean> BRIEF = Option.flag(
            "--brief", "Show only how etcd starts, how the members change, and alerts. The web page still shows all.");

    private final Predicate<String> isSafeEtcd;

    /** Takes a test of whether a release of etcd is fit for real data. */
    public SandboxCommand(Predicate<String> isSafeEtcd) {
        this.isSafeEtcd = isSafeEtcd;
    }

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "sandbox",
                        "Try etcd-aws on this machine, with real etcd processes and an emulated AWS. Leaves no files or processes.")
                .withOptions(NODES, ETCD, SCRIPT, RECOVERY, BRIEF)
                .withExample("sandbox --nodes 5", "Start five nodes, and wait for commands such as kill 2.");
    }

    private static int nodes(String text) {
        if (!text.matches("[1357]")) {
            throw new IllegalArgumentException("must be 1, 3, 5 or 7, not " + text);
        }
        return Integer.parseInt(text);
    }

    @Override
    public CommandReport run(CommandSession session) throws Exception {
        ParsedCommandLine given = session.invocation();
        SandboxOptions options = new SandboxOptions(
                given.value(NODES).orElse(3),
                given.value(ETCD),
                given.value(SCRIPT),
                given.has(RECOVERY),
                given.has(BRIEF));
        return CommandReport.NOTHING.withExitCode(
                switch (Sandbox.run(
                        options,
                        isSafeEtcd,
                        session.terminal().results(),
                        session.terminal().errors())) {
                    case DONE -> ExitCode.DONE;
                    case MISUSE -> ExitCode.CONFIGURATION;
                    case FAILED -> ExitCode.TIMED_OUT;
                });
    }
}
