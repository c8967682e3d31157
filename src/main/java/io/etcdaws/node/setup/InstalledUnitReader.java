package io.etcdaws.node.setup;

import io.etcdaws.node.rules.setup.InstalledUnit;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SystemdUnits;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the files of the units that run etcd. It does not ask systemd for them, which may not have read them yet. */
record InstalledUnitReader(SetupHost host) {
    /** Of two files with the same name, systemd takes the one in the earlier directory. */
    private static final List<String> DIRECTORIES = List.of(
            "/etc/systemd/system.control",
            "/run/systemd/system.control",
            "/run/systemd/transient",
            "/run/systemd/generator.early",
            NodePaths.UNITS,
            "/run/systemd/system",
            "/run/systemd/generator",
            "/usr/local/lib/systemd/system",
            "/usr/lib/systemd/system",
            "/lib/systemd/system",
            "/run/systemd/generator.late");

    /** The path of a unit's file, or else of its template. */
    Optional<String> find(String name) {
        return Stream.of(name, templateOf(name))
                .flatMap(file -> DIRECTORIES.stream().map(directory -> directory + "/" + file))
                .filter(file -> Files.exists(host.path(file)))
                .findFirst();
    }

    /** The operator's other units that run etcd now, or at the next boot. */
    List<InstalledUnit> readOthers() throws IOException {
        List<InstalledUnit> others = new ArrayList<>();
        for (String name : otherServices()) {
            Optional<String> file = find(name);
            if (file.isPresent() && !isAliasOfEtcd(file.get())) {
                InstalledUnit unit = read(name, file);
                if (unit.runsEtcd()
                        && (host.systemd().isEnabled(name) || host.systemd().runs(name))) {
                    others.add(unit);
                }
            }
        }
        return others;
    }

    /** Those that the operator has written, that any unit has a link to, or that systemd has loaded. A template itself cannot run. */
    private List<String> otherServices() throws IOException {
        Stream<String> linked = DIRECTORIES.stream()
                .flatMap(parent -> namesIn(parent)
                        .filter(name -> name.matches(".*\\.(wants|requires|upholds)"))
                        .flatMap(name -> namesIn(parent + "/" + name)));
        return Stream.of(namesIn(NodePaths.UNITS), linked, host.systemd().loadedServices().stream())
                .flatMap(names -> names)
                .filter(name -> name.matches(".*[^@]\\.service") && !name.equals(SystemdUnits.ETCD))
                .distinct()
                .sorted()
                .toList();
    }

    /** The name itself, unless it is that of an instance. */
    private static String templateOf(String name) {
        return name.replaceFirst("@.*", "@.service");
    }

    /** Debian's package has the alias etcd2.service. */
    private boolean isAliasOfEtcd(String file) throws IOException {
        Optional<String> etcd = find(SystemdUnits.ETCD);
        return host.path(file).toRealPath().endsWith(SystemdUnits.ETCD)
                || (etcd.isPresent() && Files.isSameFile(host.path(file), host.path(etcd.get())));
    }

    /** The file is that of the unit, if it will count. */
    InstalledUnit read(String name, Optional<String> unit) throws IOException {
        List<String> dropIns = dropInsOf(name);
        Map<String, String> texts = new HashMap<>();
        List<String> unread = Stream.concat(unit.stream(), dropIns.stream()).toList();
        while (!unread.isEmpty()) {
            for (String file : unread) {
                texts.put(file, textOfAll(file));
            }
            unread = new InstalledUnit(name, unit, dropIns, texts)
                    .namedFiles().stream().filter(it -> !texts.containsKey(it)).toList();
        }
        return new InstalledUnit(name, unit, dropIns, texts);
    }

    private List<String> dropInsOf(String unit) throws IOException {
        Map<String, String> byName = new TreeMap<>();
        for (String directory : dropInDirectoriesOf(unit)) {
            namesIn(directory)
                    .filter(name -> name.endsWith(".conf")
                            && !name.matches("(zz-)?etcd-aws(-override|-restrict|-directories)?\\.conf"))
                    .forEach(name -> byName.putIfAbsent(name, directory + "/" + name));
        }
        return List.copyOf(byName.values());
    }

    /** Of two drop-ins with the same name, the one in the earlier directory counts. Those in service.d apply to all services. */
    private List<String> dropInDirectoriesOf(String unit) throws IOException {
        List<String> names = new ArrayList<>(List.of(unit));
        for (String alias : namesIn(NodePaths.UNITS).sorted().toList()) {
            Path link = host.path(NodePaths.UNITS + "/" + alias);
            if (Files.isSymbolicLink(link) && Files.readSymbolicLink(link).endsWith(unit)) {
                names.add(alias);
            }
        }
        names.add("service");
        return names.stream()
                .map(InstalledUnitReader::withWiderNames)
                .flatMap(wider ->
                        DIRECTORIES.stream().flatMap(parent -> wider.stream().map(name -> parent + "/" + name + ".d")))
                .distinct()
                .toList();
    }

    /** {@code a-b@c.service} also has the drop-ins of {@code a-b@.service} and {@code a-.service}. */
    private static List<String> withWiderNames(String unit) {
        List<String> names = new ArrayList<>(List.of(unit, templateOf(unit)));
        for (int dash = templateOf(unit).lastIndexOf('-'); dash > 0; dash = unit.lastIndexOf('-', dash - 1)) {
            names.add(unit.substring(0, dash) + "-.service");
        }
        return names;
    }

    private Stream<String> namesIn(String directory) {
        return Stream.ofNullable(host.path(directory).toFile().list()).flatMap(Stream::of);
    }

    /** The text of all files that a path with wildcards means, apart from those of etcd-aws. */
    private String textOfAll(String pattern) throws IOException {
        List<String> files = List.of("");
        for (String part : pattern.substring(1).split("/", -1)) {
            files = files.stream()
                    .flatMap(directory -> namesLike(part, directory).map(name -> directory + "/" + name))
                    .toList();
        }
        StringBuilder text = new StringBuilder();
        for (String file : files) {
            text.append(InstalledUnit.isOwnFile(file) ? "" : textOf(file)).append('\n');
        }
        return text.toString();
    }

    /** Each wildcard stands for any text here, so that no file is missed. */
    private Stream<String> namesLike(String pattern, String directory) {
        String[] fixedParts = pattern.split("[*?]|\\[.+?]", -1);
        if (fixedParts.length == 1) {
            return Stream.of(pattern);
        }
        String names = Stream.of(fixedParts).map(Pattern::quote).collect(Collectors.joining(".*"));
        return namesIn(directory).filter(name -> name.matches(names)).sorted();
    }

    /** It ends before the first zero byte, so a compiled program has almost none. It follows any link, as systemd does. */
    private String textOf(String file) throws IOException {
        Path path = host.path(file);
        if (!Files.isRegularFile(path)) {
            return "";
        }
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try (InputStream in = new BufferedInputStream(Files.newInputStream(path))) {
            for (int next = in.read(); next > 0; next = in.read()) {
                text.write(next);
            }
        }
        return text.toString(StandardCharsets.UTF_8);
    }
}
