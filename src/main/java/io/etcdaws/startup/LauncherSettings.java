package io.etcdaws.startup;

import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Terminal;
import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.config.EnvironmentFile;
import io.etcdaws.platform.config.EnvironmentFile.Assignment;
import java.nio.file.Path;

/**
 * Reads the environment file for the launcher, which exports the variables. Java cannot change its own environment, where
 * the AWS SDK and child processes look for them.
 */
final class LauncherSettings {
    private LauncherSettings() {}

    public static void main(String[] arguments) {
        System.exit(print(Path.of(arguments[0]), Terminal.ofProcess()).code());
    }

    /** Prints each NAME=VALUE with a NUL after it, and then END. */
    static ExitCode print(Path file, Terminal terminal) {
        try {
            EnvironmentFile settings = EnvironmentFile.read(file);
            settings.warnings().forEach(warning -> terminal.errors().println("etcd-aws: " + warning));
            for (Assignment it : settings.assignments()) {
                terminal.results().print(it.name() + "=" + it.value() + "\0");
            }
            terminal.results().print("END\0");
            terminal.results().flush();
            return ExitCode.DONE;
        } catch (ConfigurationException e) {
            terminal.errors().println("etcd-aws: " + e.getMessage());
            return ExitCode.CONFIGURATION;
        }
    }
}
