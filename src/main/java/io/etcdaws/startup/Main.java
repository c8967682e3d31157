package io.etcdaws.startup;

import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.OffInstanceMetadata;
import io.etcdaws.platform.cli.CommandRunner;
import io.etcdaws.platform.cli.ProcessExit;
import io.etcdaws.platform.cli.Terminal;
import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.os.ChildProcess;
import io.etcdaws.startup.wiring.CommandRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Starts etcd-aws. */
public final class Main {
    private static final Duration TIME_FOR_HOOKS = Duration.ofSeconds(3);

    private Main() {}

    public static void main(String[] arguments) throws InterruptedException {
        if (String.join("", arguments).contains("\ufffd")) {
            // Java has replaced what it could not decode, so a key or a path would be another one.
            Terminal.ofProcess()
                    .errors()
                    .println("etcd-aws: an argument is not text in UTF-8, or Java has no locale. Set LC_ALL=C.UTF-8");
            System.exit(ExitCode.CONFIGURATION.code());
        }
        ChildProcess.startWithoutHelper();
        Relaunch.run(List.of(arguments)).ifPresent(System::exit);
        UnsafeWarning.suppress();
        ProcessExit.exit(runWithSettings(arguments), TIME_FOR_HOOKS);
    }

    private static ExitCode runWithSettings(String... arguments) {
        Consumer<String> say = line -> Terminal.ofProcess().errors().println("etcd-aws: " + line);
        Map<String, String> environment;
        try {
            environment = SettingsFile.load(List.of(arguments), say);
        } catch (ConfigurationException e) {
            say.accept(String.valueOf(e.getMessage()));
            return ExitCode.CONFIGURATION;
        }
        return new CommandRunner(
                        CommandRegistry.ALL,
                        environment,
                        Terminal.ofProcess(),
                        () -> OffInstanceMetadata.isOffInstance(environment))
                .run(arguments);
    }

    static ExitCode run(Map<String, String> environment, String... arguments) {
        return new CommandRunner(CommandRegistry.ALL, environment, Terminal.ofProcess()).run(arguments);
    }
}
