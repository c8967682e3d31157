package io.etcdaws.node.setup;

import static io.etcdaws.node.rules.setup.NodePaths.DATA;

import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.rules.setup.DiskFormattingRules;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.files.AtomicFile;
import io.etcdaws.platform.files.SymlinkGuard;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds, formats and mounts the disk for etcd's data. */
record DataVolume(SetupHost host) {
    private static final String LABEL = "etcd-data";
    private static final String FSTAB = "/etc/fstab";
    private static final int LSBLK_COLUMNS = 6;

    /** A disk to mount. */
    record Mount(String device, boolean format) {}

    /** Empty if a disk is mounted already. */
    Optional<Mount> plan(String wanted) throws IOException, CommandFailedException {
        if (isMounted()) {
            return Optional.empty();
        }
        String device = wanted.equals("auto") ? choose() : wanted;
        if (!Files.exists(SymlinkGuard.resolve(host.path(device)))) {
            throw SetupHost.failure("the device " + device + " does not exist");
        }
        boolean blank = isBlank(device);
        if (!blank && !LABEL.equals(labelOf(device))) {
            throw SetupHost.failure(
                    ProblemText.unchanged(device + " is not blank, and etcd-aws setup did not format it")
                            .plus(". If you need nothing on it, run: mkfs.ext4 -L " + LABEL + " "
                                    + ShellCommand.quote(device)));
        }
        Mount mount = new Mount(device, blank);
        requireNothingHidden(mount);
        return Optional.of(mount);
    }

    /** Whether this node has a disk whose data cannot be seen now. */
    boolean isUnmounted() throws IOException {
        return isIn(host.machine().read(FSTAB).orElse(""))
                && !isMounted()
                && host.programs().succeeds("blkid", "-L", LABEL);
    }

    /** The disks that are not blank, and whose content cannot be seen. The wanted one may also be a partition. */
    List<String> unmountedWithContent(Optional<String> wanted) throws IOException {
        Set<String> disks = new LinkedHashSet<>(DiskFormattingRules.unused(devices()));
        if (!isMounted()) {
            wanted.filter(device -> device.startsWith("/") && Files.exists(host.path(device)))
                    .ifPresent(disks::add);
            host.programs().run("blkid", "-L", LABEL).output().lines().forEach(disks::add);
        }
        List<String> used = new ArrayList<>();
        for (String disk : disks) {
            if (!Files.notExists(host.path(disk)) && !isBlank(disk)) {
                used.add(disk);
            }
        }
        return used;
    }

    private static boolean isIn(String table) {
        return table.lines().anyMatch(line -> line.matches("LABEL=" + LABEL + "\\s.*"));
    }

    private boolean isMounted() throws IOException {
        return host.programs().succeeds("mountpoint", "-q", host.path(DATA).toString());
    }

    private void requireNothingHidden(Mount mount) throws IOException, CommandFailedException {
        try (Stream<Path> entries = Files.exists(host.path(DATA)) ? Files.list(host.path(DATA)) : Stream.empty()) {
            List<String> names =
                    entries.map(it -> String.valueOf(it.getFileName())).toList();
            Optional<Problem> hides = DiskFormattingRules.whyHidesData(
                    mount.device(), mount.format(), names, host.systemd().etcdProcess() != 0);
            if (hides.isPresent()) {
                throw SetupHost.failure(hides.get());
            }
        }
    }

    private String labelOf(String device) throws IOException {
        return host.programs()
                .run("blkid", "-p", "-o", "value", "-s", "LABEL", device)
                .output()
                .strip();
    }

    private String choose() throws IOException, CommandFailedException {
        ProgramRunner.Result prepared = host.programs().run("blkid", "-L", LABEL);
        if (prepared.succeeded()) {
            return prepared.output().strip();
        }
        List<String> blank = new ArrayList<>();
        for (String disk : DiskFormattingRules.unused(devices())) {
            if (isBlank(disk)) {
                blank.add(disk);
            }
        }
        if (blank.size() != 1) {
            throw SetupHost.failure("--data-device auto requires exactly one blank disk, but found " + blank.size()
                    + ": " + (blank.isEmpty() ? "none" : String.join(" ", blank))
                    + ". Choose one with --data-device DEVICE");
        }
        return blank.getFirst();
    }

    private List<DiskFormattingRules.Device> devices() throws IOException {
        return host.programs()
                .run("lsblk", "-npr", "-o", "NAME,TYPE,RO,PKNAME,MOUNTPOINT,MODEL")
                .output()
                .lines()
                .map(line -> line.split(" ", LSBLK_COLUMNS))
                .filter(it -> it.length == LSBLK_COLUMNS)
                .map(it -> new DiskFormattingRules.Device(
                        it[0], it[1], !it[2].equals("0"), it[3], !it[4].isEmpty(), it[5]))
                .toList();
    }

    boolean isBlank(String device) throws IOException {
        int blkid = host.programs().run("blkid", "-p", device).exitCode();
        int blocks = 0;
        try (InputStream disk = Files.newInputStream(host.path(device))) {
            for (; blocks < DiskFormattingRules.BLOCKS_TO_READ; blocks++) {
                byte[] block = disk.readNBytes(DiskFormattingRules.BLOCK_BYTES);
                if (block.length == 0) {
                    break;
                }
                if (!DiskFormattingRules.looksNew(block)) {
                    return DiskFormattingRules.isBlank(blkid, blocks, true);
                }
            }
        } catch (IOException _) {
            return DiskFormattingRules.isBlank(blkid, blocks, true);
        }
        return DiskFormattingRules.isBlank(blkid, blocks, false);
    }

    SetupStep mounting(Mount mount) {
        String what = mount.format() ? "format " + mount.device() + " and mount it" : "mount " + mount.device();
        return new SetupStep(what + " at " + DATA, undoLog -> mount(mount, undoLog));
    }

    private void mount(Mount mount, SetupUndoLog undoLog) throws IOException, CommandFailedException {
        if (mount.format()) {
            // The plan may be minutes old, and this cannot be undone.
            if (!isBlank(mount.device())) {
                throw SetupHost.failure(
                        mount.device() + " is no longer blank, so it was not formatted. Run this again");
            }
            host.say("making a file system on " + mount.device());
            undoLog.cannotUndo("the formatting of " + mount.device());
            host.programs().require("mkfs.ext4", "-q", "-m", "1", "-L", LABEL, mount.device());
        }
        requireNothingHidden(mount); // etcd may have started since the plan.
        undoLog.keep(DATA);
        host.machine().createDirectories(host.path(DATA));
        String table = host.machine().read(FSTAB).orElse("");
        if (!isIn(table)) {
            String line =
                    "LABEL=" + LABEL + " " + DATA + " ext4 defaults,noatime,nofail,x-systemd.device-timeout=60s 0 2\n";
            String separator = table.isEmpty() || table.endsWith("\n") ? "" : "\n";
            Path file = SymlinkGuard.resolve(host.path(FSTAB));
            undoLog.keep(file);
            AtomicFile.replace(file, (out, temporary) -> {
                // The table may have passwords, and any encoding.
                boolean exists = Files.exists(file);
                out.write(exists ? Files.readAllBytes(file) : new byte[0]);
                out.write((separator + line).getBytes(StandardCharsets.UTF_8));
                Files.setPosixFilePermissions(
                        temporary,
                        exists ? Files.getPosixFilePermissions(file) : PosixFilePermissions.fromString("rw-r--r--"));
            });
        }
        undoLog.add(() -> {
            if (isMounted()) {
                host.programs().require("umount", host.path(DATA).toString());
            }
        });
        host.programs().require("mount", host.path(DATA).toString());
    }
}
