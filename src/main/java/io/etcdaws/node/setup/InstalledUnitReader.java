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
            NodePaths.UNITS,
            "/run/systemd/system",
            "/run/systemd/generator",
            "/usr/local/lib/systemd/system",
            "/usr/lib/systemd/system",
            "/lib/systemd/system");

    /** The path of a unit's file. */
    Optional<String> find(String name) {
        return DIRECTORIES.stream()
                .map(directory -> directory + "/" + name)
                .filter(file -> Files.exists(host.path(file)))
                .findFirst();
    }

    /** The operator's other units that run etcd now, or at the next boot. */
    List<InstalledUnit> readOthers() throws IOException {
        List<InstalledUnit> others = new ArrayList<>();
        List<String> names = Stream.of(NodePaths.UNITS, NodePaths.UNITS + "/multi-user.target.wants")
                .flatMap(this::namesIn)
                .filter(name -> name.endsWith(".service") && !name.equals(SystemdUnits.ETCD))
                .distinct()
                .sorted()
                .toList();
        for (String name : names) {
            Optional<String> file = find(name);
            boolean runsEtcd = file.isPresent()
                    && !isAliasOfEtcd(file.get())
                    && new InstalledUnit(name, file, List.of(), Map.of(file.get(), textOf(file.get()))).runsEtcd();
            if (runsEtcd && (host.systemd().isEnabled(name) || host.systemd().runs(name))) {
                others.add(read(name, file));
            }
        }
        return others;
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

    private List<String> dropInsOf(String unit) {
        Map<String, String> byName = new TreeMap<>();
        for (String parent : DIRECTORIES) {
            String directory = parent + "/" + unit + ".d";
            namesIn(directory)
                    .filter(name -> name.endsWith(".conf")
                            && !name.matches("(zz-)?etcd-aws(-override|-restrict|-directories)?\\.conf"))
                    .forEach(name -> byName.putIfAbsent(name, directory + "/" + name));
        }
        return List.copyOf(byName.values());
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
