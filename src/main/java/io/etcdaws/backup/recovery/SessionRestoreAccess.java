package io.etcdaws.backup.recovery;

import io.etcdaws.backup.ports.RestorePorts;
import io.etcdaws.backup.restore.RestoreExecutor;
import io.etcdaws.backup.store.DownloadCache;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.model.Observation;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.Progress;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives periodic mode the ports of the restore command. What the command would print goes to the log. */
public record SessionRestoreAccess(CommandSession session, DownloadCache downloads)
        implements RestorePortsProvider, RestorePorts.Operator {
    private static final Logger log = LoggerFactory.getLogger(SessionRestoreAccess.class);

    /** Downloads are kept for this time, which is longer than the pause between two attempts. */
    private static final Duration KEEP_DOWNLOADS = Duration.ofMinutes(10);

    /** Gives the session the download cache that all attempts share. */
    public SessionRestoreAccess {
        session.shared(DownloadCache.class, any -> downloads);
    }

    @Override
    public void keepDownloads() {
        ActorSystem<?> system = session.system();
        system.scheduler()
                .scheduleOnce(
                        KEEP_DOWNLOADS, downloads.keep(), system.dispatchers().lookup(DispatcherSelector.blocking()));
    }

    @Override
    public RestorePorts ports() throws CommandFailedException {
        try {
            return RestorePorts.of(session, this);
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
        return RestoreExecutor.Target.toReplace(session.settings());
    }

    @Override
    public String completeLaunchHook(Observation seen) throws CommandFailedException {
        return ClusterAccess.of(session)
                .callAws(actions -> actions.complete(seen.self(), seen.group().name(), LifecycleTransition.LAUNCHING));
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
        session.close();
    }
}
