package io.etcdaws.platform.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValueFactory;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.tag.ComparedSettings;
import io.etcdaws.platform.aws.AwsSettings;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.etcd.EtcdSettings;
import io.etcdaws.platform.etcd.options.PeersFileSettings;
import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.os.ActorSystems;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * All settings, checked. {@code application.conf} explains them.
 *
 * @param warnings allowed but questionable settings
 */
public record Settings(
        DecisionPolicy policy,
        LocalPart local,
        EtcdSettings etcd,
        AwsSettings aws,
        ReconcileSettings reconcile,
        Duration compareIntervalPerGigabyte,
        BackupPart backup,
        ProcessPart process,
        List<String> warnings) {

    /** The limit for the configuration file, together with all that it includes. A dense file of 256 KiB would fill the heap. */
    public static final int LARGEST_FILE_BYTES = 64 * SizeLimitedReader.KIB;

    /**
     * The files on this machine.
     *
     * @param changeCommand runs after a change of the peers file
     * @param etcdLog the file with the output of etcd; empty if that is in the journal
     */
    public record LocalPart(
            PeersFileSettings peersFile,
            Optional<OnChangeCommand> changeCommand,
            Optional<Path> haproxyDirectory,
            DataDirectoryPart dataDirectory,
            Optional<Path> etcdLog) {}

    /**
     * The backup, and the automatic recovery from it.
     *
     * @param recoverAfter the time between the proof of a loss and its automatic recovery; empty if that is off
     * @param maxLoss the longest time whose writes an automatic recovery may give up
     */
    public record BackupPart(
            SnapshotPart snapshots, ChangesPart changes, Optional<Duration> recoverAfter, Duration maxLoss) {}

    /**
     * The process of etcd-aws itself.
     *
     * @param compared the {@link ComparedSettings#OWN compared settings} that differ from their defaults
     * @param libraries the settings of Pekko
     */
    public record ProcessPart(
            Optional<InetSocketAddress> managementAddress,
            Optional<InetSocketAddress> metricsAddress,
            LogPart log,
            Map<String, String> compared,
            Config libraries) {}

    /** etcd's data directory, and who has named it. */
    public record DataDirectoryPart(Path path, EtcdData.Origin origin, Optional<Path> log) {
        public boolean configured() {
            return origin != EtcdData.Origin.DEFAULT;
        }

        public EtcdData data() {
            return new EtcdData(path, origin, log);
        }
    }

    /**
     * Where snapshots are kept.
     *
     * @param location {@code s3://bucket/prefix} or {@code file:///directory}; empty if none are saved
     * @param endpoint of an S3-compatible store; empty for AWS
     * @param profile has the store's credentials; empty if they are those for AWS
     * @param encryption empty for the default of the bucket
     */
    public record SnapshotPart(
            Optional<URI> location,
            Duration interval,
            Optional<URI> endpoint,
            Optional<String> profile,
            Optional<S3Encryption> encryption) {}

    /**
     * The recording of changes.
     *
     * @param interval empty if it is switched off
     * @param retention empty if the setting is ambiguous
     */
    public record ChangesPart(Optional<Duration> interval, Optional<Duration> retention) {
        public static final String NO_PRUNING =
                "nothing is pruned while changes.retention is ambiguous: " + Durations.MINUTES_OR_MONTHS;
    }

    public record LogPart(Level level, LogFormat format) {}

    public enum LogFormat {
        TEXT,
        JSON
    }

    public Settings {
        warnings = List.copyOf(warnings);
    }

    /** These settings for a command that runs inside periodic mode, and whose rounds only observe. */
    public Settings observing() {
        return new Settings(
                policy.withoutPeriodicRules(),
                local,
                etcd,
                aws,
                reconcile.in(ReconcileSettings.Mode.PLAN),
                compareIntervalPerGigabyte,
                backup,
                process,
                warnings);
    }

    /** These settings for a process that nearly always waits. The ticks of Pekko's clock would take most of its CPU time. */
    public Settings withSlowTicks() {
        Config slow =
                process.libraries().withValue("pekko.scheduler.tick-duration", ConfigValueFactory.fromAnyRef("250ms"));
        ProcessPart idle = new ProcessPart(
                process.managementAddress(), process.metricsAddress(), process.log(), process.compared(), slow);
        return new Settings(policy, local, etcd, aws, reconcile, compareIntervalPerGigabyte, backup, idle, warnings);
    }

    /** Starts an actor system with the settings of the libraries. */
    public <T> ActorSystem<T> start(Behavior<T> guardian) {
        try {
            return ActorSystems.start(() -> ActorSystem.create(guardian, "etcd-aws", process.libraries()));
        } catch (Exception e) {
            throwIfPekkoIsMisconfigured(e);
            throw e;
        }
    }

    /** Explains a failure if the section {@code pekko} caused it. Pekko reads much of it late. */
    public static void throwIfPekkoIsMisconfigured(Throwable failure) {
        for (@Nullable Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ConfigException
                    || cause instanceof org.apache.pekko.ConfigurationException
                    || cause instanceof NumberFormatException
                    || cause instanceof ClassNotFoundException) {
                String reason =
                        cause instanceof ClassNotFoundException ? cause.toString() : String.valueOf(cause.getMessage());
                throw new ConfigurationException("the section pekko in the file of --config is invalid: " + reason);
            }
        }
    }

    /** Whether this is the ETCD_AWS_ variable of a key. */
    public static boolean isVariable(String name) {
        return new SettingsSources()
                .keys().stream().map(EnvironmentVariables::nameOf).anyMatch(name::equals);
    }

    /** Whether etcd-aws reads a variable that begins with ETCD_. It reads some that etcd or etcd-aws-cluster have named. */
    public static boolean reads(String name) {
        return EnvironmentVariables.reads(name);
    }

    /** Any invalid setting causes a {@link ConfigurationException}. */
    public static Settings load(CommandLineOverrides overrides, Map<String, String> environment) {
        NetworkSettings network = new NetworkSettings(environment, System.getProperties());
        return new SettingsLoader(new SettingsSources().read(overrides, environment), network, environment)
                .load(overrides);
    }
}
