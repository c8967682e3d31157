package io.etcdaws.membership.round.ports;

import io.etcdaws.membership.peersfile.PeersFileParser;
import io.etcdaws.model.CustomNamePlacements;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.EarlierStart;
import io.etcdaws.model.ObservedFiles;
import io.etcdaws.model.PeersFileState;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.StoppedMemberData;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdConfigFile;
import io.etcdaws.model.etcd.LocalEtcdEvidence;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.model.etcd.StartNote;
import io.etcdaws.model.etcd.StoppedRevision;
import io.etcdaws.platform.etcd.MemberSnapshot;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Pattern;

/** The files on this machine. All calls block, but only {@link #tryData} and {@link #stoppedSnapshot} can take long. */
public interface LocalFiles {
    /**
     * The state of the local files.
     *
     * @param peersFile the content of the peers file, if there is one
     * @param fitsSettings whether the present settings would give the same content, see {@link PeersFileParser#fits}
     * @param machine the instance id that the hardware reports, if it does
     * @param expiring says if a certificate expires soon
     * @param nextStart only {@link #read} looks for an {@link EtcdConfigFile}
     */
    record Contents(
            DataDirectory dataDirectory,
            Optional<String> peersFile,
            boolean fitsSettings,
            Optional<InstanceId> machine,
            EarlierStart earlier,
            Optional<Finding> expiring,
            NextEtcdStart nextStart,
            CustomNamePlacements placements) {

        public Contents with(StoppedEtcdExamination found) {
            return with(dataDirectory.with(found), nextStart);
        }

        public Contents atRevision(Optional<StoppedRevision> revision) {
            return with(dataDirectory.atRevision(revision), nextStart);
        }

        public Contents with(Optional<EtcdConfigFile> found) {
            return with(dataDirectory, nextStart.with(found));
        }

        private Contents with(DataDirectory data, NextEtcdStart start) {
            return new Contents(data, peersFile, fitsSettings, machine, earlier, expiring, start, placements);
        }

        public ObservedFiles observed(PeersFileState state) {
            return new ObservedFiles(dataDirectory, state, earlier, nextStart, LocalEtcdEvidence.NONE);
        }

        /** Returns whether the peers file belongs to this node, and is up to date. A copied disk has another node's file. */
        public PeersFileState peersFileOf(LocalNode node) {
            if (!names(node.id())) {
                return PeersFileState.MISSING;
            }
            return earlier.peersFile()
                                    .filter(it -> it.mayLeadTo(node.address(), earlier.ownHosts()))
                                    .isPresent()
                            && fitsSettings
                    ? PeersFileState.CURRENT
                    : PeersFileState.OUTDATED;
        }

        /**
         * Returns the state of the peers file for an instance whose address is unknown. A file that cannot be parsed then counts as current, because
         * no other file can be written.
         */
        public PeersFileState peersFileOf(InstanceId instance) {
            if (!names(instance)) {
                return PeersFileState.MISSING;
            }
            return fitsSettings || earlier.peersFile().isEmpty() ? PeersFileState.CURRENT : PeersFileState.OUTDATED;
        }

        private boolean names(InstanceId instance) {
            // The option is name=, NAME=" or "name": ", depending on the format.
            Pattern name = Pattern.compile("(?i)name\\W{1,4}" + instance.value() + "\\b");
            return peersFile.filter(name.asPredicate()).isPresent();
        }
    }

    Contents inspect();

    /**
     * Reads the state of the local files, and loads the current certificates and password for the etcd client.
     *
     * @throws Unusable if one of these files cannot be used
     */
    Contents read() throws Unusable;

    /** Returns where etcd's log and database end, or empty if etcd runs or they cannot be read. etcd itself would start with a short log. */
    Optional<StoppedMemberData> stoppedData();

    /** Starts a scratch etcd with a copy of the data if etcd has just failed with that data. {@link #examine} returns the result. */
    void tryData();

    /** Reads the data if no etcd uses it, and looks for the reason why etcd has exited. */
    StoppedEtcdExamination examine();

    /**
     * Returns the highest revision of a cluster in the data, or in the data that was set aside last, for example by a failed restore. The
     * result is 0 if both are missing or damaged, and empty if an etcd runs or they cannot be read.
     */
    Optional<StoppedRevision> stoppedRevision(ClusterId cluster);

    /** Reads the database as a snapshot. The stream fails if an etcd uses the database meanwhile. */
    MemberSnapshot stoppedSnapshot() throws IOException;

    /** Records a rebuild of this member, which counts against the limit on rebuilds. */
    void recordRebuild(MemberId member) throws IOException;

    /** Takes the lock on the start of etcd, or returns false if another etcd-aws process has it. */
    boolean tryLock();

    void unlock();

    /** Notes beside etcd's data which instance uses it. */
    void claim(InstanceId instance);

    /** Stores the placements for later processes. A failure is only logged. */
    void store(CustomNamePlacements placements);

    /** Notes that this node confirms a restore now. A failure is only logged, because a full disk must not hold up a restore. */
    void recordConfirmation();

    /** Stores a note. A failure is only logged, because the decision must still be carried out. */
    void note(StartNote.Kind kind, ClusterId cluster, String detail);

    /** Stores the note of a voter's first start, with the present state of the data directory. Fails if the note or the peers file cannot be written. */
    void noteFounding(InstanceId instance, ClusterId cluster) throws IOException;

    /** Deletes a note. A failure is only logged, because the next proof deletes it, too. */
    void forget(StartNote.Kind kind);

    void allowStart();

    /**
     * Stops the etcd that runs with the data.
     *
     * @return whether no etcd runs any more; false means that its process cannot be found on this machine
     */
    boolean endEtcd() throws IOException;

    /** Renames etcd's data, and returns its new path. */
    String setAside() throws IOException;

    /** A configured file cannot be used. The message names it and the reason. */
    final class Unusable extends Exception {
        public Unusable(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
