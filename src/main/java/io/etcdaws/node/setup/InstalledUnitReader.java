package io.etcdaws.node.setup;

import io.etcdaws.node.rules.setup.InstalledUnit;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SystemdUnits;
import io.etcdaws.platform.files.SizeLimitedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads the files of {@code etcd.service}. It does not ask systemd, which may not have read them yet. */
record InstalledUnitReader(SetupHost host) {
    /** Of two files with the same name, systemd takes the one in the earlier directory. */
    private static final List<String> DIRECTORIES = List.of(
            NodePaths.UNITS,
            "/run/systemd/system",
            "/run/systemd/generator",
            "/usr/local/lib/systemd/system",
            "/usr/lib/systemd/system",
            "/lib/systemd/system");

    /** The path of the unit's file. */
    Optional<String> find() {
        return DIRECTORIES.stream()
                .map(directory -> directory + "/" + SystemdUnits.ETCD)
                .filter(file -> Files.exists(host.path(file)))
                .findFirst();
    }

    /** The argument is the file of the unit, if it will count. */
    InstalledUnit read(Optional<String> unit) throws IOException {
        List<String> dropIns = dropIns();
        Map<String, String> texts = new HashMap<>();
        List<String> unread = Stream.concat(unit.stream(), dropIns.stream()).toList();
        while (!unread.isEmpty()) {
            for (String file : unread) {
                texts.put(file, textOf(file));
            }
            unread = new InstalledUnit(unit, dropIns, texts)
                    .namedFiles().stream().filter(it -> !texts.containsKey(it)).toList();
        }
        return new InstalledUnit(unit, dropIns, texts);
    }

    private List<String> dropIns() {
        Map<String, String> byName = new TreeMap<>();
        for (String parent : DIRECTORIES) {
            String directory = parent + "/" + SystemdUnits.ETCD + ".d";
            Stream.ofNullable(host.path(directory).toFile().list())
                    .flatMap(Stream::of)
                    .filter(name -> name.endsWith(".conf")
                            && !name.matches("(zz-)?etcd-aws(-override|-restrict|-directories)?\\.conf"))
                    .forEach(name -> byName.putIfAbsent(name, directory + "/" + name));
        }
        return List.copyOf(byName.values());
    }

    /** Empty for a missing file, and for a compiled program. */
    private String textOf(String file) throws IOException {
        Path path = host.path(file);
        String text = Files.isRegularFile(path) && Files.size(path) < SizeLimitedReader.MIB
                ? host.machine().read(file).orElse("")
                : "";
        return text.contains("\0") ? "" : text;
    }
}
