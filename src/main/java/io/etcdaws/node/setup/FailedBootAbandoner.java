package io.etcdaws.node.setup;

import io.etcdaws.node.StoredSetupOptions;
import io.etcdaws.node.rules.setup.FailedFirstBootRules;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.SystemdUnits;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Gives up an instance whose first boot has failed, if {@link FailedFirstBootRules} allows that.
 *
 * @param blankDisk the disk that this run has found blank, and may have formatted since
 */
record FailedBootAbandoner(SetupHost host, SetupOptions options, Optional<String> blankDisk) {
    /** Comes after the run has undone its changes. A failure of its own is only printed, so that it does not hide the reason. */
    void giveUp(String reason) {
        try {
            if (!Threads.isCancelled()
                    && FailedFirstBootRules.isUnderWay(
                            options, host.machine().read("/proc/self/cgroup").orElse(""))) {
                examine()
                        .whyKept()
                        .ifPresentOrElse(
                                why -> host.say("keeping this instance, because " + why),
                                () -> host.cloud().abandonLaunch(options, () -> announce(reason)));
            }
        } catch (IOException | AwsCallException | ConfigurationException e) {
            host.say("cannot give up this instance: " + FileErrors.describe(e));
        }
    }

    private FailedFirstBootRules examine() throws IOException {
        List<String> places = new ArrayList<>(new EtcdDataSearch(host).usedDirectories(options.dataDirectory()));
        places.addAll(new DataVolume(host).unmountedWithContent(options.dataDevice()));
        blankDisk.ifPresent(places::remove);
        return new FailedFirstBootRules(
                !Files.notExists(host.path(StoredSetupOptions.FILE))
                        || !new UnfinishedSetupRecord(host).read().isEmpty(),
                host.systemd().runs(SystemdUnits.ETCD) || host.systemd().runs(SystemdUnits.PERIODIC),
                places);
    }

    private void announce(String reason) {
        host.say("abandoning the launch, because etcd has never started here. The group will terminate this instance");
        if (options.signal().isEmpty()) { // Otherwise the reason was saved before the signal.
            new CloudFormationSignaler(host, options).save(reason);
        }
    }
}
