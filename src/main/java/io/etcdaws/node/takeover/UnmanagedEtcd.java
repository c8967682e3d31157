package io.etcdaws.node.takeover;

import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SystemdUnits;
import io.etcdaws.node.rules.takeover.OldUnit;
import io.etcdaws.node.rules.takeover.RequiredEtcdFile;
import io.etcdaws.node.rules.takeover.TakenOverUnit;
import io.etcdaws.node.setup.EtcdUserPermissions;
import io.etcdaws.node.setup.RunningEtcd;
import io.etcdaws.node.setup.SetupHost;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.os.ProcessFiles;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** An etcd that runs on this machine without etcd-aws, and the unit that runs it. Changes nothing. */
record UnmanagedEtcd(SetupHost host, long process, String unit) {
    static final Fix OTHER_WAY =
            Fix.of("move the data to a new cluster instead: see " + ManualPage.TAKE_OVER.section("With new machines"));

    private static final Pattern UNIT = Pattern.compile("(?m)/system\\.slice/(?:.*/)?([^/\n]+\\.service)$");
    private static final int SIGTERM = 15;
    private static final int LONGEST_SCRIPT_BYTES = 64 * 1024;

    /** systemd tells whole seconds, and a script may write a file before it starts etcd. */
    private static final Duration UNTIL_READ = Duration.ofSeconds(2);

    /** Fails unless a unit runs it, because there would be no way back. */
    static UnmanagedEtcd find(SetupHost host) throws IOException, CommandFailedException {
        List<Long> found;
        try (Stream<Path> all = Files.list(host.path("/proc"))) {
            found = all.map(it -> String.valueOf(it.getFileName()))
                    .filter(name -> name.matches("\\d+"))
                    .map(Long::valueOf)
                    .filter(it -> new RunningEtcd(host, it).dataDirectory().isPresent())
                    .sorted()
                    .toList();
        }
        if (found.isEmpty()) {
            throw SetupHost.failure(
                    ProblemText.unchanged("no member of etcd runs on this machine, so its settings are unknown"),
                    Fix.of("start etcd, and run this again"));
        }
        long main = host.systemd().etcdProcess();
        long process = found.contains(main) ? main : found.getFirst();
        String groups = Files.readString(host.path("/proc/" + process + "/cgroup"));
        if (!Files.isSameFile(
                host.path("/proc/" + process + "/root"), host.machine().root())) {
            throw SetupHost.failure(
                    ProblemText.unchanged("etcd runs in "
                            + (groups.contains("kubepods")
                                    ? "a pod of Kubernetes, such as a static pod"
                                    : "a container")
                            + ", which cannot be taken over in place"),
                    OTHER_WAY);
        }
        if (found.size() > 1 && process != main) {
            throw SetupHost.failure(
                    ProblemText.unchanged("the processes " + found + " use data of etcd, and none of them is that of "
                            + SystemdUnits.ETCD),
                    OTHER_WAY);
        }
        Optional<UnmanagedEtcd> etcd =
                UNIT.matcher(groups).results().findFirst().map(it -> new UnmanagedEtcd(host, process, it.group(1)));
        if (etcd.isEmpty() || !etcd.get().isAllOfItsUnit()) {
            throw SetupHost.failure(
                    ProblemText.unchanged("etcd (process " + process
                            + ") has no unit of its own, so it could not be started the old way again"),
                    Fix.of("run it with a unit of systemd").then(OTHER_WAY.after("or ")));
        }
        return etcd.get();
    }

    /** A shell may stand in between, but no program that also runs others, or has etcd built in. */
    private boolean isAllOfItsUnit() throws IOException {
        String main = host.systemd().property("MainPID", unit);
        return program().matches(".*/etcd[^/]*")
                && (main.equals(Long.toString(process))
                        || (main.equals(status("PPid"))
                                && Files.readSymbolicLink(host.path("/proc/" + main + "/exe"))
                                        .toString()
                                        .matches(".*/(ba|da)?sh")));
    }

    RunningEtcd running() {
        return new RunningEtcd(host, process);
    }

    String program() throws IOException {
        return targetOf("exe").replace(" (deleted)", "");
    }

    /** The path with which the unit has started the program. It may be a link, which an upgrade changes. */
    String programOfUnit() throws IOException {
        String word = files().commandLine().getFirst();
        Stream<String> directories = word.contains("/")
                ? Stream.of(workingDirectory())
                : Stream.of(environment().getOrDefault("PATH", "").split(":"));
        return directories
                .map(directory -> Path.of(directory).resolve(word).normalize().toString())
                .filter(path -> path.startsWith("/") && Files.isRegularFile(host.path(path)))
                .findFirst()
                .orElse(program());
    }

    String workingDirectory() throws IOException {
        return targetOf("cwd");
    }

    List<String> arguments() throws IOException {
        return files().commandLine().stream().skip(1).toList();
    }

    Map<String, String> environment() throws IOException {
        return files().environment();
    }

    Map<String, String> runtimeVariables() throws IOException {
        return TakenOverUnit.ofRuntime(environment(), host.programs().require("nproc"));
    }

    boolean isRoot() throws IOException {
        return status("Uid").equals("0");
    }

    /** By path, the links with which systemd and etcd-aws find the program and its tools. */
    Map<String, String> links() throws IOException {
        Map<String, String> links = new TreeMap<>();
        for (String link : NodePaths.PROGRAMS_OF_ETCD) {
            String name = link.substring(link.lastIndexOf('/') + 1);
            Optional<String> file = link.equals(NodePaths.ETCD)
                    ? Optional.of(programOfUnit())
                    : Stream.of(programOfUnit(), program())
                            .map(etcd -> Path.of(etcd).resolveSibling(name).toString())
                            .filter(tool -> Files.exists(host.path(tool)))
                            .findFirst();
            if (!Files.exists(host.path(link), LinkOption.NOFOLLOW_LINKS)) {
                file.filter(it -> !it.equals("/usr/bin/" + name)).ifPresent(it -> links.put(link, it));
            }
        }
        return links;
    }

    /** What cannot be kept of its program, its user and its unit. */
    List<String> obstacles() throws IOException {
        List<String> found = new ArrayList<>();
        String next = links().getOrDefault(NodePaths.ETCD, RunningEtcd.installedPath(host));
        if (!running().runs(host.path(next))) {
            found.add(
                    next
                            + " would run, but it differs from the etcd that runs now. Restart etcd with that program, or put the old one there");
        } else if (!follows(next, programOfUnit()) && !follows(programOfUnit(), next)) {
            found.add(next + " would run in place of " + programOfUnit()
                    + ", so an upgrade of that program would have no effect. Move " + next + " away");
        }
        if (!isRoot()
                && !status("Uid").equals(EtcdUserPermissions.of(host.machine()).user())) {
            found.add("etcd runs as the user " + status("Uid")
                    + ", who would lose access to the data. Run it as etcd or root");
        }
        OldUnit old = readUnit();
        List<String> changed = new ArrayList<>();
        for (String file : old.filesOfStart(programOfUnit())) {
            if (mayHaveChanged(file)) {
                changed.add(file);
            }
        }
        found.addAll(old.obstacles(changed));
        for (String service : old.servicesInFront()) {
            old.obstacleOf(service, commandsOf(service), host.systemd().isEnabled(service))
                    .ifPresent(found::add);
        }
        if (hasShellWithTrap()) {
            found.add(
                    "the script of " + unit
                            + " has a trap, which may change the members or the data when etcd stops. Let the script start etcd with exec");
        }
        if (!unit.equals(SystemdUnits.ETCD) && hasOtherUnitNamedEtcd()) {
            found.add(SystemdUnits.ETCD + " must take the place of " + unit
                    + ", but there is another unit with that name. Remove it");
        }
        return found;
    }

    /** Its command lines, and the text of each script that they start. */
    private String commandsOf(String service) throws IOException {
        String lines = host.systemd().property("ExecStart", service);
        StringBuilder all = new StringBuilder(lines);
        for (String program : OldUnit.programsIn(lines).toList()) {
            Path file = host.path(program);
            if (Files.isRegularFile(file) && Files.size(file) <= LONGEST_SCRIPT_BYTES) {
                all.append(Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return all.toString();
    }

    /** An earlier takeover may have left its own. */
    private boolean hasOtherUnitNamedEtcd() throws IOException {
        String file = host.systemd().property("FragmentPath", SystemdUnits.ETCD);
        return !file.isEmpty()
                && !host.machine()
                        .read(file)
                        .orElse("")
                        .equals(TakenOverUnit.replacing(unit).get(file));
    }

    /** Whether a change of the second path also changes the first one. */
    private boolean follows(String path, String other) throws IOException {
        Path from = host.path(path);
        Path target = Files.isSymbolicLink(from) ? from.resolveSibling(Files.readSymbolicLink(from)) : from;
        return isSameEntry(from, host.path(other))
                || isSameEntry(target, host.path(other))
                || target.equals(Path.of(other));
    }

    /** /bin may be a link to /usr/bin. */
    private static boolean isSameEntry(Path one, Path other) throws IOException {
        return one.endsWith(other.getFileName())
                && Files.exists(one)
                && Files.isSameFile(one.resolveSibling(""), other.resolveSibling(""));
    }

    /** Whether a file may differ from the one that etcd has started with. For a deleted file, only its directory shows that. */
    boolean mayHaveChanged(String file) throws IOException {
        Path path = Files.exists(host.path(file))
                ? host.path(file)
                : host.path(file).resolveSibling("");
        return Files.exists(path)
                && Files.getLastModifiedTime(path)
                        .toInstant()
                        .isAfter(host.systemd().started(unit).plus(UNTIL_READ));
    }

    OldUnit readUnit() throws IOException {
        Map<String, String> properties = new TreeMap<>();
        for (String name : OldUnit.PROPERTIES) {
            properties.put(name, host.systemd().property(name, unit));
        }
        return new OldUnit(unit, properties);
    }

    private boolean hasShellWithTrap() throws IOException {
        String main = host.systemd().property("MainPID", unit);
        return !main.equals(Long.toString(process)) && new BigInteger(status(main, "SigCgt"), 16).testBit(SIGTERM - 1);
    }

    /** The file must exist. */
    RequiredEtcdFile inspect(String file) throws IOException {
        Path real = host.path(file).toRealPath();
        String path = "/" + host.machine().root().relativize(real);
        Path forEtcd = file("root" + path);
        // The last line is the mount on top.
        String[] mount = host.programs()
                .require("findmnt", "-nlo", "FSTYPE,TARGET", "-T", real.toString())
                .replaceFirst("(?s).*\n", "")
                .split(" +", 2);
        return new RequiredEtcdFile(
                path,
                Files.exists(forEtcd) && Files.isSameFile(real, forEtcd),
                new RequiredEtcdFile.Mount(
                        mount[0],
                        mount[1],
                        !host.systemd().property("FragmentPath", mount[1]).isEmpty()));
    }

    private String status(String field) throws IOException {
        return status(Long.toString(process), field);
    }

    private String status(String ofProcess, String field) throws IOException {
        return Pattern.compile("(?m)^" + field + ":\\s*(\\w+)")
                .matcher(Files.readString(host.path("/proc/" + ofProcess + "/status")))
                .results()
                .findFirst()
                .map(it -> it.group(1))
                .orElse("");
    }

    private ProcessFiles files() {
        return new ProcessFiles(host.path("/proc/" + process));
    }

    private String targetOf(String link) throws IOException {
        return "/" + host.machine().root().relativize(Files.readSymbolicLink(file(link)));
    }

    private Path file(String name) {
        return host.path("/proc/" + process + "/" + name);
    }
}
