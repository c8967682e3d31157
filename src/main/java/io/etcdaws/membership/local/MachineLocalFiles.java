package io.etcdaws.membership.local;

import io.etcdaws.membership.peersfile.CustomNamePlacementFile;
import io.etcdaws.membership.peersfile.EtcdStartLock;
import io.etcdaws.membership.peersfile.NoteFile;
import io.etcdaws.membership.peersfile.PeersFile;
import io.etcdaws.membership.peersfile.PeersFileParser;
import io.etcdaws.membership.peersfile.PeersFileWriteException;
import io.etcdaws.membership.peersfile.RebuildHistory;
import io.etcdaws.membership.peersfile.RestoreConfirmationFile;
import io.etcdaws.membership.peersfile.StartNoteFile;
import io.etcdaws.membership.round.ports.LocalFiles;
import io.etcdaws.membership.rules.ConditionDetector;
import io.etcdaws.model.CustomNamePlacements;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.EarlierStart;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.StoppedMemberData;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.model.etcd.StartNote;
import io.etcdaws.model.etcd.StoppedRevision;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.datadir.UnusedDataDirectory;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.etcd.credentials.CredentialFiles;
import io.etcdaws.platform.etcd.credentials.Credentials;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.etcd.options.PeersFileSettings;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files on this machine. */
public final class MachineLocalFiles implements LocalFiles {
    private static final Logger log = LoggerFactory.getLogger(MachineLocalFiles.class);

    /** The file in which newer EC2 instances have their instance id. */
    private static final Path HARDWARE = Path.of("/sys/devices/virtual/dmi/id/board_asset_tag");

    private final Settings settings;
    private final boolean onEc2;
    private final PeersFile peersFile;
    private final PeersFileSettings peersFileSettings;
    private final EtcdData data;
    private final EtcdStartLock lock;
    private final CustomNamePlacementFile placements;

    private final ConfigFileSearch configFile;
    private final NextEtcdStartReader nextStart;
    private final CredentialFiles credentials;
    private final Consumer<Credentials> renewed;
    private volatile Optional<String> warned = Optional.empty();
    private final StoppedEtcdExaminer examiner;

    /** Creates the access to the files. {@code renewed} receives the credentials whenever they are read. */
    public MachineLocalFiles(Settings settings, PeersFile peersFile, Consumer<Credentials> renewed) {
        this.settings = settings;
        this.examiner = new StoppedEtcdExaminer(settings);
        // With another metadata service, as in the sandbox, the hardware does not count.
        this.onEc2 = settings.aws().metadata().endpoint().getHost().equals("169.254.169.254");
        this.peersFile = peersFile;
        this.peersFileSettings = settings.local().peersFile();
        this.data = settings.local().dataDirectory().data();
        this.lock = new EtcdStartLock(peersFileSettings.path());
        this.placements = new CustomNamePlacementFile(peersFileSettings.path());
        this.configFile = new ConfigFileSearch(data, peersFileSettings.path());
        this.nextStart = new NextEtcdStartReader(settings);
        this.credentials = new CredentialFiles(settings.etcd());
        this.renewed = renewed;
    }

    @Override
    public Contents read() throws Unusable {
        try {
            Credentials current = credentials.load();
            renewed.accept(current);
            Contents files = found(
                    false,
                    current.expiries().stream()
                            .min(Comparator.comparing(Credentials.Expiry::notAfter))
                            .flatMap(first -> ConditionDetector.ofCertificates(
                                    first.file(), first.notAfter(), Threads.wallClock())));
            return settings.policy().role() == DecisionPolicy.Role.PROXY
                    ? files
                    : files.with(configFile.find(files.dataDirectory(), files.peersFile()));
        } catch (CredentialsException e) {
            throw new Unusable(
                    e.getMessage() + ". Check etcd.tls, etcd.peer-tls, etcd.password-file and etcd.token-file", e);
        }
    }

    @Override
    public Contents inspect() {
        return found(examiner.etcdRuns(), Optional.empty());
    }

    private Contents found(boolean etcdRuns, Optional<Finding> expiring) {
        EtcdData.Inspection inspection = data.inspect();
        if (!inspection.warning().equals(warned)) {
            inspection.warning().ifPresent(log::warn);
            warned = inspection.warning();
        }
        Optional<String> content = peersFile.content();
        Optional<InitialCluster> stored = content.flatMap(PeersFileParser::parse);
        Instant now = Threads.wallClock();
        return new Contents(
                withPeerUrls(inspection.directory(), stored),
                content,
                content.filter(text -> PeersFileParser.fits(text, peersFileSettings))
                        .isPresent(),
                machine(),
                new EarlierStart(
                        stored,
                        ownHostsIn(stored),
                        lock.startedShortlyBefore(now),
                        etcdRuns,
                        fileOf(StartNote.Kind.FOUNDED).read().map(note -> foundingIn(note, now)),
                        fileOf(StartNote.Kind.REFUSED).read()),
                expiring,
                nextStart.read(fileOf(StartNote.Kind.FORCED).read()),
                placements.read());
    }

    /** The detail is {@code SECONDS STAMP}. */
    private EarlierStart.Founding foundingIn(StartNote note, Instant now) {
        if (!note.detail().matches("\\d{1,12} \\S+")) {
            return new EarlierStart.Founding(note, false, false);
        }
        String[] words = note.detail().split(" ", 2);
        boolean recent =
                NoteFile.isWithin(EarlierStart.Founding.RECENT, Instant.ofEpochSecond(Long.parseLong(words[0])), now);
        return new EarlierStart.Founding(note, new UnusedDataDirectory(data).isAsAt(words[1]), recent);
    }

    private StartNoteFile fileOf(StartNote.Kind kind) {
        return new StartNoteFile(peersFileSettings.path(), kind);
    }

    private DataDirectory withPeerUrls(DataDirectory own, Optional<InitialCluster> file) {
        return own.identity().isEmpty()
                ? own
                : own.withPeerUrls(file.map(InitialCluster::ownPeerUrls).orElseGet(() -> peerUrlsInDatabase(own)));
    }

    private List<PeerUrl> peerUrlsInDatabase(DataDirectory own) {
        try (DatabaseFile database = new DatabaseFile(data.files().database())) {
            return database.members().stream()
                    .filter(own::isOf)
                    .flatMap(member -> member.peerUrls().stream())
                    .toList();
        } catch (IOException _) {
            return List.of(); // etcd judges its database.
        }
    }

    private static Set<HostAddress> ownHostsIn(Optional<InitialCluster> peersFile) {
        return peersFile.stream()
                .flatMap(cluster -> cluster.ownPeerUrls().stream())
                .map(PeerUrl::host)
                .filter(MachineLocalFiles::isOfThisMachine)
                .collect(Collectors.toSet());
    }

    private static boolean isOfThisMachine(HostAddress host) {
        try {
            return !host.isName() && NetworkInterface.getByInetAddress(InetAddress.getByName(host.inUrl())) != null;
        } catch (IOException _) {
            return false;
        }
    }

    private Optional<InstanceId> machine() {
        try {
            return onEc2 ? InstanceId.fromName(Files.readString(HARDWARE).strip()) : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    @Override
    public Optional<StoppedMemberData> stoppedData() {
        return examiner.stoppedData();
    }

    @Override
    public void tryData() {
        examiner.tryData(EtcdTrialStarter.withInstalledEtcd());
    }

    @Override
    public StoppedEtcdExamination examine() {
        return examiner.examine();
    }

    @Override
    public Optional<StoppedRevision> stoppedRevision(ClusterId cluster) {
        return new StoppedDatabaseReader(data).revision(cluster);
    }

    @Override
    public MemberSnapshot stoppedSnapshot() throws IOException {
        return new StoppedDatabaseReader(data).snapshot();
    }

    @Override
    public void recordRebuild(MemberId member) throws IOException {
        new RebuildHistory(peersFileSettings.path()).add(member, Threads.wallClock());
    }

    @Override
    public boolean tryLock() {
        try {
            return lock.tryTake();
        } catch (IOException e) {
            // A full or read-only disk must not end the rounds. A write reports the cause.
            log.debug("going on without the lock: {}", FileErrors.describe(e));
            return true;
        }
    }

    @Override
    public void unlock() {
        lock.release();
    }

    @Override
    public void claim(InstanceId instance) {
        data.claim(instance);
    }

    @Override
    public void store(CustomNamePlacements known) {
        NoteFile.orWarn(
                "cannot store the instances of the members beside the peers file", () -> placements.write(known));
    }

    @Override
    public void recordConfirmation() {
        NoteFile.orWarn(
                "cannot note beside the peers file that this node confirms the restore",
                () -> new RestoreConfirmationFile(peersFileSettings.path()).write(Threads.wallClock()));
    }

    @Override
    public void note(StartNote.Kind kind, ClusterId cluster, String detail) {
        NoteFile.orWarn(
                "cannot write a note beside the peers file, so a later start of etcd is checked less",
                () -> fileOf(kind).write(cluster, detail));
    }

    @Override
    public void noteFounding(InstanceId instance, ClusterId cluster) throws IOException {
        try {
            peersFile.checkWritable();
        } catch (IOException e) {
            throw new IOException(PeersFileWriteException.explain(peersFileSettings.path(), e), e);
        }
        String stamp = new UnusedDataDirectory(data).prepareFor(instance);
        fileOf(StartNote.Kind.FOUNDED).write(cluster, Threads.wallClock().getEpochSecond() + " " + stamp);
    }

    @Override
    public void forget(StartNote.Kind kind) {
        NoteFile.orWarn(
                "cannot delete an outdated note beside the peers file",
                () -> fileOf(kind).delete());
    }

    @Override
    public void allowStart() {
        examiner.recordStart();
        lock.allowStart(Threads.wallClock());
    }

    @Override
    public boolean endEtcd() throws IOException {
        configFile.remember();
        return data.endEtcd();
    }

    @Override
    public String setAside() throws IOException {
        return data.setAside(Threads.wallClock()).toString();
    }
}
