package io.etcdaws.membership.round;

import io.etcdaws.model.Examination.Flaw;
import io.etcdaws.model.Observation;
import io.etcdaws.model.Policy.Role;
import java.util.Optional;

/**
 * Locks and reads the local files at the start of a round, and examines the data if there is a reason. That may take long, so it comes
 * before the probes, which must be fresh.
 *
 * @param etcdWasDown whether the last round saw no member on this node; in one-shot mode, only if it also saw a flaw
 */
record RoundStart(Run run, boolean etcdWasDown) {
    static RoundStart after(Optional<Observation> last, Run run) {
        boolean down =
                last.filter(seen -> seen.ownEtcd().reportedCluster().isEmpty()).isPresent();
        boolean flawed = last.flatMap(seen -> seen.dataDirectory().flaw()).isPresent();
        return new RoundStart(run, down && (run.isPeriodic() || flawed));
    }

    /** The files as a start with the node's own data sees them. That needs no certificates. */
    static LocalFiles.Contents inspect(Run run) {
        LocalFiles files = run.services().files();
        LocalFiles.Contents contents = files.inspect();
        return wouldStartWithShortLog(run) ? contents.with(files.examine()) : contents;
    }

    private static boolean wouldStartWithShortLog(Run run) {
        return !run.isPeriodic() && run.services().files().hasShortLog();
    }

    /** Empty if another etcd-aws process on this machine has the lock on the start of etcd. A plan changes nothing and needs no lock. */
    Optional<LocalFiles.Contents> lockAndRead() throws LocalFiles.Unusable {
        LocalFiles files = run.services().files();
        if (!run.isPlan() && !files.tryLock()) {
            return Optional.empty();
        }
        LocalFiles.Contents contents = files.read();
        Optional<Flaw> difference =
                run.isPeriodic() ? Flaw.provenBy(run.services().agreement().get()) : Optional.empty();
        boolean differs = difference
                .filter(flaw -> contents.dataDirectory().identity().equals(Optional.of(flaw.of())))
                .isPresent();
        boolean gone = contents.dataDirectory().isEmpty();
        if (run.policy().role() == Role.PROXY
                || !(differs || gone || etcdWasDown || contents.etcdEndedEarly() || wouldStartWithShortLog(run))) {
            return Optional.of(contents);
        }
        if (!run.isPeriodic() && !run.isPlan()) {
            files.tryData();
        }
        return Optional.of(contents.with(files.examine().orElse(difference)));
    }
}
