package io.etcdaws.node.setup;

import io.etcdaws.model.SecretSettings;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.Machine.Access;
import io.etcdaws.node.StoredSetupOptions;
import io.etcdaws.node.rules.setup.EtcdRestartKind;
import io.etcdaws.node.rules.setup.KeyCopies;
import io.etcdaws.node.rules.setup.MetadataGuard;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.ProxyForwarder;
import io.etcdaws.node.rules.setup.SettingsFiles;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.SetupOptionsValidator;
import io.etcdaws.node.rules.setup.SystemdUnits;
import io.etcdaws.node.rules.setup.TlsMode;
import io.etcdaws.node.rules.takeover.TakenOverUnit;
import io.etcdaws.node.setup.SetupPlan.ClockFile;
import io.etcdaws.node.setup.SetupPlan.File;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.config.EnvironmentFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Makes all checks of {@code setup}, and its plan. Writes only to the host's private directory.
 *
 * @param ranAsRoot whether this run takes over an etcd of root, whose installer may give its next keys to root alone
 */
public record SetupPlanner(SetupHost host, SetupOptions options, boolean takenOver, boolean ranAsRoot) {
    private static final String EC2_TIME = "169.254.169.123";

    /** What root runs, and the directories that get other files than settings and units. */
    private static final List<String> USED = List.of(
            NodePaths.LAUNCHER, NodePaths.BINARIES, NodePaths.PKI, FirstReleaseMigration.REPLACED, "/etc/sysconfig");

    public SetupPlanner(SetupHost host, SetupOptions options) {
        this(host, options, Files.exists(host.path(TakenOverUnit.SWITCH)), false);
    }

    public void checkUsage() throws IOException, CommandFailedException, UsageException {
        refuse(SetupOptionsValidator.first(options));
        if (!host.programs().require("id", "-u").equals("0")) {
            throw SetupHost.failure("run this as root");
        }
    }

    /** The checks that come before anything is installed. */
    public TlsMode check() throws IOException, CommandFailedException, UsageException {
        checkUsage();

        if (Files.exists(host.path(TakenOverUnit.UNFINISHED))) {
            throw SetupHost.failure(
                    ProblemText.unchanged("a takeover was interrupted"),
                    Fix.of("repeat it with the same options", EtcdAwsCommand.TAKE_OVER));
        }
        TlsMode tls = TlsMode.OFF;
        if (options.tlsAuthority().isPresent()) {
            tls = host.certificates().checkAuthority(options.tlsAuthority().get(), options.tlsNames(), host::say);
        } else if (options.tlsClient().isPresent()) {
            host.certificates().checkClient(options.tlsClient().get());
            tls = TlsMode.CLIENT;
        }
        refuse(SetupOptionsValidator.with(tls, options));
        new InstalledSettings(host).requireSurvivable(SettingsFiles.of(options, tls, ProxyForwarder.NONE), options);
        if (!options.isProxy()) {
            new EtcdDataSearch(host).requireNoneOutside(options.dataDirectory());
        }
        new SettingsCheck(host, options, tls).requireLoadable();
        return tls;
    }

    private static void refuse(Optional<String> mistake) throws UsageException {
        if (mistake.isPresent()) {
            throw new UsageException(mistake.get());
        }
    }

    public SetupPlan plan(boolean dryRun) throws IOException, CommandFailedException, UsageException {
        if (SetupOptionsValidator.first(options).isEmpty() && !Files.isDirectory(host.path(NodePaths.PACKAGED_UNITS))) {
            throw SetupHost.failure("the package of etcd-aws is not installed: install it first");
        }
        TlsMode tls = check();
        Optional<EtcdRelease> etcd = EtcdRelease.fetch(host, options);
        if (!options.isProxy()) {
            new SettingsCheck(host, options, tls)
                    .requireAcceptedBy(
                            etcd.flatMap(EtcdRelease::newEtcd).orElse(host.path(RunningEtcd.installedPath(host))));
        }
        return planWith(tls, etcd, dryRun);
    }

    /** Plans for a release of etcd that has been fetched, and for settings that have passed the checks. */
    SetupPlan planWith(TlsMode tls, Optional<EtcdRelease> etcd, boolean dryRun)
            throws IOException, CommandFailedException, UsageException {
        boolean hasEtcd = etcd.isPresent() || Files.isExecutable(host.path(NodePaths.ETCD));
        ProxySetup.Plan proxy = new ProxySetup(host, options).plan(hasEtcd, dryRun);
        UnitPlanner unitPlanner = new UnitPlanner(host, options, takenOver, hasEtcd);
        SystemdUnits units = SystemdUnits.of(options, tls, proxy.forwarder(), unitPlanner.copiesEtcdUnit());
        if (!units.enabled().contains(SystemdUnits.REPORTS) && host.systemd().isEnabled(SystemdUnits.REPORTS)) {
            units = units.without(SystemdUnits.REPORTS);
        }
        List<String> copies = copies(tls);
        if (!copies.isEmpty()) {
            units = units.withCopies();
        }
        List<File> files = settings(tls, proxy.forwarder(), copies);
        files.addAll(unitPlanner.files(units, tls));
        requireOnlyRootWrites(files, units);
        EtcdRestartKind restart = EtcdRestartKind.NONE;
        if (options.restartLimit().isPresent() && !options.isProxy()) {
            boolean settingsChange =
                    files.stream().anyMatch(file -> file.path().equals(NodePaths.ETCD_SETTINGS) && file.differs());
            restart = RunningEtcd.on(host)
                    .planRestart(etcd.flatMap(EtcdRelease::newEtcd), settingsChange, tls, options.dataDirectory());
        }
        Optional<DataVolume.Mount> mount = options.dataDevice().isPresent()
                ? new DataVolume(host).plan(options.dataDevice().get())
                : Optional.empty();
        List<String> words = options.toStore(etcd.map(EtcdRelease::checksum).or(options::etcdChecksum));
        return new SetupPlan(
                options,
                tls,
                new SetupPlan.Software(new SessionManagerAgent(host).isDue(options), proxy, etcd),
                new SetupPlan.FileChanges(
                        options.wantsEc2Clock() ? clock() : List.of(),
                        File.of(host, StoredSetupOptions.FILE, String.join("\n", words) + "\n", Access.PRIVATE),
                        files,
                        copies,
                        new UnusedKeyCopyRemover(host).find(files, copies),
                        new FirstReleaseMigration(host).filesToSetAside()),
                mount,
                units,
                restart);
    }

    private void requireOnlyRootWrites(List<File> files, SystemdUnits units)
            throws IOException, CommandFailedException {
        List<String> paths = new ArrayList<>(USED);
        files.forEach(file -> paths.add(file.path().substring(0, file.path().lastIndexOf('/'))));
        units.copied().forEach(unit -> paths.add(NodePaths.PACKAGED_UNITS + "/" + unit));
        EtcdUserPermissions user = EtcdUserPermissions.of(host.machine());
        for (String path : paths) {
            user.requireNoAccess(path);
        }
    }

    private List<String> copies(TlsMode tls) throws IOException {
        List<String> candidates = KeyCopies.candidatesIn(options, tls);
        if (candidates.isEmpty()) {
            return List.of();
        }
        EtcdUserPermissions user = EtcdUserPermissions.of(host.machine());
        boolean readsAll = true;
        for (String file : candidates) {
            readsAll = readsAll && user.passes("-r", file);
        }
        return KeyCopies.required(options, tls, readsAll, ranAsRoot, Files.exists(host.path(KeyCopies.LIST)));
    }

    private List<File> settings(TlsMode tls, ProxyForwarder forwarder, List<String> copies) throws IOException {
        List<File> files = new ArrayList<>();
        SetupOptions used = copies.isEmpty() ? options : KeyCopies.usedBy(options);
        for (Map.Entry<String, String> settings :
                SettingsFiles.of(used, tls, forwarder).entrySet()) {
            files.add(File.of(
                    host, settings.getKey(), settings.getValue(), accessTo(settings.getKey(), settings.getValue())));
        }
        if (options.setting(MetadataGuard.SETTING).isPresent() || Files.exists(host.path(MetadataGuard.FILE))) {
            files.add(File.of(host, MetadataGuard.FILE, MetadataGuard.fileFor(options), Access.PUBLIC));
        }
        if (!copies.isEmpty() || Files.exists(host.path(KeyCopies.LIST))) {
            files.add(File.of(
                    host,
                    KeyCopies.LIST,
                    copies.stream().map(it -> it + "\n").collect(Collectors.joining()),
                    Access.PUBLIC));
        }
        return files;
    }

    /** A file stays open if it has no new secret, because its readers may need it. {@code doctor} then names it. */
    private Access accessTo(String file, String content) throws IOException {
        Map<String, String> secrets = SecretSettings.in(EnvironmentFile.soundVariables(content));
        boolean wereOpen = Files.exists(host.path(file))
                && Files.getPosixFilePermissions(host.path(file)).contains(PosixFilePermission.OTHERS_READ)
                && new InstalledSettings(host).in(file).entrySet().containsAll(secrets.entrySet());
        return secrets.isEmpty() || wereOpen ? Access.PUBLIC : Access.FOR_ETCD;
    }

    /** An image may use either systemd-timesyncd or chrony. Amazon Linux uses this time service by default. */
    private List<ClockFile> clock() throws IOException {
        List<ClockFile> clock = new ArrayList<>();
        clock.add(new ClockFile(
                File.of(
                        host,
                        "/etc/systemd/timesyncd.conf.d/ec2.conf",
                        "[Time]\nNTP=" + EC2_TIME + "\n",
                        Access.PUBLIC),
                "systemd-timesyncd.service"));
        if (Files.isDirectory(host.path("/etc/chrony/sources.d"))) {
            String server = "server " + EC2_TIME + " prefer iburst minpoll 4 maxpoll 4\n";
            clock.add(new ClockFile(
                    File.of(host, "/etc/chrony/sources.d/ec2.sources", server, Access.PUBLIC), "chrony.service"));
        }
        return clock;
    }
}
