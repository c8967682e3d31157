package io.etcdaws.membership.round;

import io.etcdaws.Samples;
import io.etcdaws.membership.peersfile.PeersFileParser;
import io.etcdaws.membership.round.ports.LocalFiles;
import io.etcdaws.model.CustomNamePlacements;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.EarlierStart;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.StoppedMemberData;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.LogPosition;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.model.etcd.StartNote;
import io.etcdaws.model.etcd.StoppedRevision;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.etcd.options.PeersFileSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** A machine's disk. */
final class FakeFiles implements LocalFiles {
    volatile CustomNamePlacements placements = CustomNamePlacements.NONE;
    volatile Set<HostAddress> ownHosts = Set.of();
    DataDirectory data = DataDirectory.UNKNOWN;
    Optional<String> peersFile = Optional.empty();
    PeersFileSettings settings = Defaults.PEERS_FILE.build();
    Optional<InstanceId> machine = Optional.empty();
    NextEtcdStart nextStart = NextEtcdStart.UNKNOWN;
    Optional<StartNote> refusal = Optional.empty();
    boolean etcdEndedEarly;
    boolean hasShortLog;
    Optional<Finding> expiring = Optional.empty();
    Optional<String> unusable = Optional.empty();
    StoppedEtcdExamination found = StoppedEtcdExamination.NONE;
    OptionalLong stoppedRevision = OptionalLong.empty();
    int examinations;
    int trials;
    Optional<RuntimeException> failure = Optional.empty();
    boolean lockedByAnother;
    boolean locked;
    final List<String> done = new ArrayList<>();

    /** What an examination finds of an etcd that one-shot mode has started, or has not. */
    static StoppedEtcdExamination startedByOnce(boolean byOnce) {
        return new StoppedEtcdExamination(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty(),
                new StoppedEtcdExamination.Notes(0, byOnce, Optional.empty(), false),
                OptionalLong.empty());
    }

    @Override
    public Contents read() throws Unusable {
        if (unusable.isPresent()) {
            throw new Unusable(unusable.get(), new IOException());
        }
        return inspect();
    }

    @Override
    public Contents inspect() {
        if (failure.isPresent()) {
            throw failure.get();
        }
        boolean fits =
                peersFile.filter(text -> PeersFileParser.fits(text, settings)).isPresent();
        EarlierStart earlier = new EarlierStart(
                peersFile.flatMap(PeersFileParser::parse), ownHosts, etcdEndedEarly, false, Optional.empty(), refusal);
        return new Contents(data, peersFile, fits, machine, earlier, expiring, nextStart, placements);
    }

    @Override
    public Optional<StoppedMemberData> stoppedData() {
        return Optional.of(new StoppedMemberData(
                        new DataDirectory.Identity(Samples.A.id(), Samples.CLUSTER), 1, 2, "", false, Optional.empty()))
                .filter(_ -> hasShortLog);
    }

    @Override
    public void tryData() {
        trials++;
    }

    @Override
    public StoppedEtcdExamination examine() {
        examinations++;
        return found;
    }

    @Override
    public void recordRebuild(MemberId member) {
        done.add("rebuild of " + member + " recorded");
    }

    @Override
    public boolean tryLock() {
        locked = !lockedByAnother;
        return locked;
    }

    @Override
    public void unlock() {
        locked = false;
    }

    @Override
    public void claim(InstanceId instance) {
        done.add("claimed for " + instance);
    }

    @Override
    public void recordConfirmation() {
        done.add("confirmation recorded");
    }

    @Override
    public void note(StartNote.Kind kind, ClusterId cluster, String detail) {
        done.add(ObservationText.name(kind) + " start noted for " + cluster);
    }

    @Override
    public void noteFounding(InstanceId instance, ClusterId cluster) {
        done.add("founding noted");
    }

    @Override
    public void forget(StartNote.Kind kind) {
        done.add(ObservationText.name(kind) + " start forgotten");
    }

    @Override
    public void allowStart() {
        done.add("start allowed");
    }

    @Override
    public boolean endEtcd() {
        done.add("etcd ended");
        return true;
    }

    @Override
    public String setAside() {
        done.add("set aside");
        data = DataDirectory.EMPTY;
        return "/var/lib/etcd/member.old";
    }

    @Override
    public Optional<StoppedRevision> stoppedRevision(ClusterId cluster) {
        return stoppedRevision.stream()
                .mapToObj(it -> new StoppedRevision(it, it, LogPosition.UNKNOWN))
                .findFirst();
    }

    @Override
    public MemberSnapshot stoppedSnapshot() throws IOException {
        throw new IOException("these files have no database");
    }

    @Override
    public void store(CustomNamePlacements known) {
        placements = known;
    }
}
