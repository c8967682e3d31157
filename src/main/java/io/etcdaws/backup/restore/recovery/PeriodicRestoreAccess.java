package io.etcdaws.backup.restore.recovery;

import io.etcdaws.backup.ports.BackupStores;
import io.etcdaws.backup.restore.RestoreExecutor;
import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.store.DownloadCache;
import io.etcdaws.backup.store.DownloadResources;
import io.etcdaws.backup.store.FetchBudget;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.model.Observation;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Progress;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.os.CloseableStack;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives periodic mode the real ports of a restore. What the restore says goes to the log. */
public final class PeriodicRestoreAccess implements RestorePortsProvider, RestorePorts.Operator {
    private static final Logger log = LoggerFactory.getLogger(PeriodicRestoreAccess.class);

    /** Downloads are kept for this time, which is longer than the pause between two attempts. */
    private static final Duration KEEP_DOWNLOADS = Duration.ofMinutes(10);

    private final CloseableStack opened = new CloseableStack();
    private final DownloadCache downloads;
    private final ClusterAccess cluster;
    private final BackupStores stores;

    /** Opens the access for one attempt. All attempts share the download cache. Conditions are not logged here, because the rounds log them. */
    public PeriodicRestoreAccess(ActorSystem<?> system, Settings settings, DownloadCache downloads) {
        this.downloads = downloads;
        this.cluster = ClusterAccess.silent(system, settings.observing(), opened::push);
        this.stores = new BackupStores(cluster, new DownloadResources(FetchBudget.small(), downloads), opened::push);
    }

    @Override
    public void keepDownloads() {
        ActorSystem<?> system = cluster.system();
        system.scheduler()
                .scheduleOnce(
                        KEEP_DOWNLOADS, downloads.keep(), system.dispatchers().lookup(DispatcherSelector.blocking()));
    }

    @Override
    public RestorePorts ports() throws CommandFailedException {
        try {
            return RestorePorts.of(cluster, stores, this);
        } catch (CredentialsException e) {
            throw new CommandFailedException(ExitCode.CONFIGURATION, e);
        }
    }

    @Override
    public EtcdSnapshotTool tool() throws CommandFailedException {
        return EtcdSnapshotTool.find();
    }

    @Override
    public RestoreExecutor.Target target() throws CommandFailedException {
        return RestoreExecutor.Target.toReplace(cluster.settings());
    }

    @Override
    public String write(RecordChange change, Observation seen) throws CommandFailedException {
        return cluster.callAws(
                actions -> actions.write(seen.self(), seen.group().name(), change));
    }

    @Override
    public String completeLaunchHook(Observation seen) throws CommandFailedException {
        return cluster.callAws(
                actions -> actions.complete(seen.self(), seen.group().name(), LifecycleTransition.LAUNCHING));
    }

    @Override
    public InputStream standardInput() {
        return InputStream.nullInputStream();
    }

    @Override
    public void say(String line) {
        log.info("automatic recovery: {}", line);
    }

    @Override
    public Progress progress(String label) {
        return new Progress(label);
    }

    @Override
    public boolean confirm(String question) {
        return false;
    }

    @Override
    public void close() throws IOException {
        opened.close();
    }
}
