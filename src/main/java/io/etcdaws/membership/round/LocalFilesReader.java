package io.etcdaws.membership.round;

import io.etcdaws.membership.round.ports.LocalFiles;
import io.etcdaws.membership.round.ports.LocalFiles.Contents;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.StartGate;
import io.etcdaws.membership.rules.start.StartVerdict;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.StoppedEtcdExamination.Flaw;
import io.etcdaws.model.StoppedMemberData;
import io.etcdaws.model.tag.ReplaceableRevisionLimit;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.files.FileErrors;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Future;

/** Reads the local files that a run needs. Each reading blocks. */
record LocalFilesReader(ReconcilerPorts ports) {
    /** Reads the files for a start with this node's own data. That needs no certificates, unless the listed members must be asked. */
    Contents inspect() throws LocalFiles.Unusable {
        LocalFiles files = ports.files();
        Contents inspected = files.inspect();
        StartGate gate = new StartGate(StartFactsDraft.of(inspected).facts(), ports.policy());
        Contents contents =
                gate.need().equals(Optional.of(StartVerdict.Need.LISTED_MEMBERS)) ? files.read() : inspected;
        return withLog(contents);
    }

    /**
     * Takes the lock on the start of etcd and reads the files, or returns empty if another etcd-aws process has the lock. A command without a
     * {@code run} and a plan change nothing, and need no lock. If the run has ended meanwhile, the lock is released, because nobody else would do that.
     */
    Optional<Contents> readFor(Optional<Future<?>> run, Optional<Observation> last) throws LocalFiles.Unusable {
        try {
            boolean mayRead = run.isEmpty() || ports.isPlan() || ports.files().tryLock();
            return mayRead ? Optional.of(readBeforeProbes(last)) : Optional.empty();
        } finally {
            run.filter(Future::isDone).ifPresent(_ -> ports.files().unlock());
        }
    }

    /**
     * Loads the current certificates for the probes, and examines the data if there is a reason. That may take long, so it comes before the
     * probes, which must be fresh.
     */
    private Contents readBeforeProbes(Optional<Observation> last) throws LocalFiles.Unusable {
        LocalFiles files = ports.files();
        Contents contents = files.read();
        Optional<Flaw> difference =
                ports.isPeriodic() ? Flaw.provenBy(ports.agreement().get()) : Optional.empty();
        boolean differs = difference
                .filter(flaw -> contents.dataDirectory().identity().equals(Optional.of(flaw.of())))
                .isPresent();
        boolean gone = contents.dataDirectory().isEmpty();
        boolean wasDown = last.filter(this::showsEtcdDown).isPresent();
        if (ports.policy().role() == Role.PROXY) {
            return contents;
        }
        if (!(differs || gone || wasDown || contents.earlier().failed() || wouldStartWithShortLog())) {
            return withLog(contents);
        }
        if (!ports.isPeriodic() && !ports.isPlan()) {
            files.tryData();
        }
        return contents.with(files.examine().orElse(difference));
    }

    /**
     * Reads the files again to complete an observation. An empty data directory only counts as lost if it was empty after the members
     * listed this node as started.
     */
    Contents readAfterProbes(ScalingGroup group) throws LocalFiles.Unusable {
        LocalFiles files = ports.files();
        Optional<ReplaceableRevisionLimit> limit = group.clusterTag().flatMap(ClusterTag::limit);
        Contents contents = files.read();
        return limit.isPresent()
                ? contents.atRevision(files.stoppedRevision(limit.get().cluster()))
                : contents;
    }

    /**
     * Returns the run's result for a failed reading. A configured file may be unusable, and a signal may cancel the reading. Any other
     * failure is a bug, and is thrown.
     */
    static RunResult explain(Throwable failure) {
        if (failure instanceof LocalFiles.Unusable) {
            return new RunResult(ExitCode.CONFIGURATION, FileErrors.describe(failure));
        }
        if (failure instanceof CancellationException) {
            return new RunResult(
                    ExitCode.PEERS_FILE, "did not finish reading the local files: " + FileErrors.describe(failure));
        }
        throw new IllegalStateException("unexpected error while reading local files: " + failure, failure);
    }

    /** Returns whether etcd was down in this observation. In one-shot mode etcd is always down, so there it only counts if the data has a flaw. */
    private boolean showsEtcdDown(Observation seen) {
        return seen.ownEtcd().reportedCluster().isEmpty()
                && (ports.isPeriodic() || seen.dataDirectory().flaw().isPresent());
    }

    private boolean wouldStartWithShortLog() {
        return beforeStart().filter(StoppedMemberData::hasShortLog).isPresent();
    }

    /** Adds the end of the log, for the comparison with the group's mark. A log that is known to be short is a reason to examine the data. */
    private Contents withLog(Contents contents) {
        return beforeStart()
                .map(data -> contents.with(
                        data.hasShortLog() ? ports.files().examine() : StoppedEtcdExamination.ofLog(data.logged())))
                .orElse(contents);
    }

    private Optional<StoppedMemberData> beforeStart() {
        return ports.isPeriodic() ? Optional.empty() : ports.files().stoppedData();
    }
}
