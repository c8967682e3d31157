package io.etcdaws.health;

import io.etcdaws.membership.peersfile.ActivityLock;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.config.Settings;

/** Finds out whether a restore runs on this node. Only for commands: periodic mode may hold the lock itself. */
final class LocalRestoreDetector {
    interface Observer {
        Observation observe() throws CommandFailedException;
    }

    private LocalRestoreDetector() {}

    /** Reads the lock before and after the observation, because a restore that finishes meanwhile was not interrupted. */
    static Observation around(Settings settings, Observer observer) throws CommandFailedException {
        ActivityLock lock = ActivityLock.ofRestore(settings.local().peersFile().path());
        ActivityLock.State before = lock.state();
        Observation seen = observer.observe();
        ActivityLock.State after = lock.state();
        if (before == ActivityLock.State.HELD || after == ActivityLock.State.HELD) {
            return seen.with(DataDirectory.RestoreProcess.RUNNING);
        }
        return after == ActivityLock.State.RELEASED ? seen.with(DataDirectory.RestoreProcess.ENDED) : seen;
    }
}
