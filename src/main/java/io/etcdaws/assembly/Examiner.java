package io.etcdaws.assembly;

import io.etcdaws.config.Settings;
import io.etcdaws.datadir.DataCheck;
import io.etcdaws.datadir.EtcdData;
import io.etcdaws.datadir.EtcdOutput;
import io.etcdaws.model.Examination;
import io.etcdaws.model.MemberId;
import io.etcdaws.peersfile.RebuildHistory;
import io.etcdaws.peersfile.StartLock;
import io.etcdaws.rules.doctor.EtcdError;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/** Takes a closer look at this node's etcd and its data. It may read the whole database. */
public final class Examiner {
    private final Settings settings;
    private final EtcdData data;
    private final DataCheck check;
    private final RebuildHistory history;

    public Examiner(Settings settings) {
        this.settings = settings;
        this.data = settings.dataDirectory().data();
        this.check = data.newCheck();
        this.history = new RebuildHistory(settings.peersFile().path());
    }

    public Examination examine() {
        Instant now = Instant.now();
        boolean justStarted = new StartLock(settings.peersFile().path()).startedShortlyBefore(now);
        return new Examination(
                check.findDamage(),
                justStarted && !etcdRuns()
                        ? EtcdError.in(new EtcdOutput(settings.etcdLog()).recentLines())
                        : Optional.empty(),
                data.inspect()
                        .directory()
                        .identity()
                        .map(own -> history.countBefore(own.member(), now))
                        .orElse(0),
                settings.dataDirectory().path().toFile().getUsableSpace());
    }

    private boolean etcdRuns() {
        try {
            return data.isInUse();
        } catch (IOException e) {
            return false;
        }
    }

    void recordRebuild(MemberId member) throws IOException {
        history.add(member, Instant.now());
    }
}
