package io.etcdaws.node.setup;

import io.etcdaws.node.Machine.Access;
import io.etcdaws.node.rules.setup.EtcdUnitRules;
import io.etcdaws.node.rules.setup.EtcdUnitRules.Decision;
import io.etcdaws.node.rules.setup.EtcdUnitRules.NodeState;
import io.etcdaws.node.rules.setup.EtcdUnitRules.ProgramLocation;
import io.etcdaws.node.rules.setup.InstalledUnit;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SettingsFiles;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.SystemdUnits;
import io.etcdaws.node.rules.setup.TlsMode;
import io.etcdaws.node.rules.setup.UnitOverride;
import io.etcdaws.node.rules.takeover.TakenOverUnit;
import io.etcdaws.node.setup.SetupPlan.File;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.config.SnapshotLocations;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Plans the units and drop-ins that {@code setup} writes.
 *
 * @param hasOwnEtcd whether etcd is in {@link NodePaths#BINARIES}, or this run installs it there
 */
record UnitPlanner(SetupHost host, SetupOptions options, boolean takenOver, boolean hasOwnEtcd) {
    /** Whether this machine gets the {@code etcd.service} of etcd-aws. */
    boolean copiesEtcdUnit() {
        return programLocation().needsUnit() && !takenOver;
    }

    private ProgramLocation programLocation() {
        if (hasOwnEtcd) {
            return ProgramLocation.OWN;
        }
        if (!Files.exists(host.path(NodePaths.PACKAGED_ETCD))) {
            return ProgramLocation.UNKNOWN;
        }
        return new InstalledUnitReader(host).find(SystemdUnits.ETCD).isPresent()
                ? ProgramLocation.PACKAGED
                : ProgramLocation.PACKAGED_WITHOUT_UNIT;
    }

    /** Fails if the units of this machine could start a second cluster. */
    List<File> files(SystemdUnits units, TlsMode tls) throws IOException, CommandFailedException {
        boolean overrides = overridesUnit(tls);
        List<File> files = new ArrayList<>();
        Optional<String> dropIn = options.setting("ETCD_AWS_SNAPSHOT_LOCATION")
                .flatMap(SnapshotLocations::parseSetting)
                .filter(location -> location.getScheme().equals("file"))
                .flatMap(location -> SettingsFiles.allowingToWrite(location.getPath()));
        if (dropIn.isPresent()) {
            files.add(File.of(host, NodePaths.SNAPSHOTS_DROP_IN, dropIn.get(), Access.PUBLIC));
        }
        for (String file : NodePaths.DIRECTORIES_DROP_INS) {
            if (!options.otherDirectories().isEmpty() || Files.exists(host.path(file))) {
                files.add(File.of(host, file, SettingsFiles.forDirectories(options.otherDirectories()), Access.PUBLIC));
            }
        }
        for (String unit : units.copied()) {
            String content = Files.readString(host.path(NodePaths.PACKAGED_UNITS + "/" + unit));
            String path = NodePaths.UNITS + "/" + unit;
            if (!unit.equals(SystemdUnits.DROP_IN) || !(takenOver || overrides)) {
                files.add(File.of(host, path, content, Access.PUBLIC));
            } else if (takenOver) {
                files.add(File.of(host, TakenOverUnit.SWITCH, TakenOverUnit.dropIn(content, options), Access.PUBLIC));
            } else {
                files.add(File.of(host, UnitOverride.FILE, UnitOverride.of(content, options), Access.PUBLIC));
                if (Files.exists(host.path(path))) {
                    files.add(File.of(host, path, UnitOverride.IN_PLACE_OF_USUAL, Access.PUBLIC));
                }
            }
        }
        return files;
    }

    /** Whether this node needs the {@link UnitOverride}. The switch of a takeover already has its content. */
    private boolean overridesUnit(TlsMode tls) throws IOException, CommandFailedException {
        if (options.isProxy() || takenOver) {
            return false;
        }
        InstalledUnitReader reader = new InstalledUnitReader(host);
        InstalledUnit unit =
                reader.read(SystemdUnits.ETCD, hasOwnEtcd ? Optional.empty() : reader.find(SystemdUnits.ETCD));
        Decision decision = new EtcdUnitRules(
                        options, tls, nodeState(), programLocation(), Files.exists(host.path(UnitOverride.FILE)))
                .decide(unit, reader.readOthers());
        return switch (decision) {
            case Decision.Refuse refusal -> throw SetupHost.failure(refusal.problem());
            case Decision.Accept accepted -> {
                accepted.warning().ifPresent(it -> host.say("warning: " + it));
                yield accepted.overrides();
            }
        };
    }

    private NodeState nodeState() throws IOException {
        if (!new EtcdDataSearch(host).hasMember(options.dataDirectory())) {
            return NodeState.WITHOUT_DATA;
        }
        return Files.exists(host.path(FirstReleaseMigration.lastOptions(host.machine())))
                ? NodeState.OWN_MEMBER
                : NodeState.FOREIGN_MEMBER;
    }
}
