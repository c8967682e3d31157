package io.etcdaws.node.rules.takeover;

import io.etcdaws.node.rules.setup.SystemdUnits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The operator's unit. Decides whether it can be stopped without harm, replaced, and started again.
 *
 * @param properties what systemd shows for {@link #PROPERTIES}
 */
public record OldUnit(String name, Map<String, String> properties) {
    private static final List<String> OTHER_COMMANDS =
            List.of("ExecCondition", "ExecStartPre", "ExecStartPost", "ExecStop", "ExecStopPost");
    private static final List<String> STOPPED_WITH_IT = List.of("RequiredBy", "RequisiteOf", "BoundBy", "ConsistsOf");
    private static final List<String> STARTED_WITH_IT = List.of("Requires", "Requisite", "BindsTo", "Wants");
    private static final Pattern PEERS_FILE_WRITER = Pattern.compile("etcd-aws-cluster|(?s:etcd-aws.*--once)");
    private static final Pattern PROGRAM = Pattern.compile("(?m)^\\{ path=(.*?) ;");
    private static final String RESTART = "restart etcd while the other members are healthy";
    private static final String APPLY = "reload systemd, and " + RESTART;

    public static final List<String> PROPERTIES = Stream.of(
                    OTHER_COMMANDS,
                    STOPPED_WITH_IT,
                    STARTED_WITH_IT,
                    List.of(
                            "After",
                            "ExecStart",
                            "FragmentPath",
                            "DropInPaths",
                            "EnvironmentFiles",
                            "CanStart",
                            "Conflicts",
                            "NeedDaemonReload"))
            .flatMap(List::stream)
            .toList();

    /** The files that decide how the unit starts etcd. They need not exist. */
    public List<String> filesOfStart(String etcdProgram) {
        return Stream.of(
                        Stream.of(get("FragmentPath")),
                        dropIns(),
                        get("EnvironmentFiles").lines().map(it -> it.replaceFirst(" \\(ignore_errors=\\w+\\)$", "")),
                        wrappers(etcdProgram))
                .flatMap(files -> files)
                .filter(file -> file.startsWith("/"))
                .toList();
    }

    /**
     * What cannot be kept, each with its remedy.
     *
     * @param changedFiles those of {@link #filesOfStart} that may have changed since etcd started. With them, the unit could start etcd
     *     without its data, and so form a second cluster
     */
    public List<String> obstacles(List<String> changedFiles) {
        List<String> found = new ArrayList<>();
        if (get("NeedDaemonReload").equals("yes")) {
            found.add("the files of " + name + " have changed since systemd read them. Check them, " + APPLY);
        }
        changedFiles.forEach(file -> found.add(file + " may have changed since etcd started. Check that " + name
                + " still uses the same data directory, and " + RESTART));
        if (get("FragmentPath").startsWith("/run/")) {
            found.add(
                    name
                            + " is a temporary unit, which a stop or a reboot removes. Run etcd with a unit in /etc/systemd/system");
        }
        if (get("CanStart").equals("no")) {
            found.add("systemd would not start " + name
                    + " again, because it is masked, is deleted or has RefuseManualStart=. Undo that, "
                    + APPLY);
        }
        for (String command : OTHER_COMMANDS) {
            if (!get(command).isEmpty()) {
                found.add(name + " has " + command + "=, which may change the members or need root. Remove that line, "
                        + APPLY);
            }
        }
        for (String relation : STOPPED_WITH_IT) {
            if (!get(relation).isEmpty()) {
                found.add(get(relation) + " would stop with " + name
                        + ". Use Wants= for that dependency, and reload systemd");
            }
        }
        String own = fileNameOf(TakenOverUnit.SWITCH);
        dropIns()
                .filter(file -> file.contains("/" + SystemdUnits.ETCD + ".d/")
                        && fileNameOf(file).compareTo(own) > 0)
                .forEach(file -> found.add(file + " would override the new settings. Give it a name that sorts before "
                        + own + ", and reload systemd"));
        return found;
    }

    /** The services that {@code etcd.service} will still start or wait for. It has no dependency of a unit with another name. */
    public List<String> servicesInFront() {
        return Stream.concat(STARTED_WITH_IT.stream(), Stream.of("After"))
                .flatMap(this::wordsOf)
                .filter(unit -> unit.endsWith(".service") && name.equals(SystemdUnits.ETCD))
                .distinct()
                .toList();
    }

    /**
     * Why one of {@link #servicesInFront} must go. A unit that writes the peers file needs AWS, so it would keep etcd down while AWS does
     * not answer.
     *
     * @param commands its command lines, and the text of its script
     */
    public Optional<String> obstacleOf(String service, String commands, boolean enabled) {
        boolean starts =
                enabled || STARTED_WITH_IT.stream().flatMap(this::wordsOf).anyMatch(service::equals);
        return starts && PEERS_FILE_WRITER.matcher(commands).find()
                ? Optional.of(name + " waits for " + service
                        + ", which writes the peers file, and fails while AWS does not answer."
                        + " etcd-aws takes that work over. Disable " + service + ", remove it from the dependencies of "
                        + name
                        + ", " + APPLY)
                : Optional.empty();
    }

    /** The programs in a property such as {@code ExecStart}. */
    public static Stream<String> programsIn(String commands) {
        return PROGRAM.matcher(commands).results().map(it -> it.group(1));
    }

    /** What is not kept, although only the operator can tell whether etcd needs it. */
    public List<String> warnings(String etcdProgram) {
        List<String> found = new ArrayList<>();
        wrappers(etcdProgram)
                .forEach(program -> found.add("etcd will start without " + program
                        + ". If that command does more than set options, move its other work to a unit of its own"));
        if (!name.equals(SystemdUnits.ETCD)) {
            found.add(SystemdUnits.ETCD + " takes the place of " + name + ", without its limits and dependencies");
        }
        return found;
    }

    /** Whether it must be masked. systemd resolves a conflict before it checks conditions, so a skipped unit still stops the other one. */
    public boolean conflictsWithNewUnit() {
        return !name.equals(SystemdUnits.ETCD)
                && List.of(get("Conflicts").split(" ")).contains(SystemdUnits.ETCD);
    }

    private Stream<String> dropIns() {
        return wordsOf("DropInPaths");
    }

    private Stream<String> wordsOf(String property) {
        return Stream.of(get(property).split(" "));
    }

    private Stream<String> wrappers(String etcdProgram) {
        return programsIn(get("ExecStart"))
                .filter(program -> !fileNameOf(program).equals(fileNameOf(etcdProgram)));
    }

    private static String fileNameOf(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    private String get(String property) {
        return properties.getOrDefault(property, "");
    }
}
