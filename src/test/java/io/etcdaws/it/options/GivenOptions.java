package io.etcdaws.it.options;

import io.etcdaws.model.etcd.EtcdOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** A line of {@code etcd-options.txt} in one form. */
record GivenOptions(String line, Form form) {
    enum Form {
        VARIABLE,
        FLAG,
        FILE,
        /** As in {@code -name value}. */
        FLAG_WITH_SEPARATE_VALUE,
        FLAG_AND_VARIABLE,
        FLAG_AND_EMPTY_VARIABLE,
        QUOTED_IN_FILE,
        /** The configuration file does not have the option. */
        FLAG_AND_VARIABLE_BESIDE_FILE,
        VARIABLE_BESIDE_EXTENDED_PEERS_FILE,
        FLAG_BESIDE_EXTENDED_PEERS_FILE
    }

    /** The flags and the variables of etcd's unit. */
    record Unit(List<String> flags, Map<String, String> variables) {}

    private static final String ALL_FORMS = "* ";
    private static final String NOT_SET = "unset";

    static List<GivenOptions> all() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/etcd-options.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .flatMap(line -> formsOf(line).map(form -> new GivenOptions(line.replace(ALL_FORMS, ""), form)))
                .toList();
    }

    private static Stream<Form> formsOf(String line) {
        if (line.startsWith(ALL_FORMS)) {
            return Stream.of(Form.values());
        }
        return line.matches("(?i)\\w+_PROXY=.*")
                ? Stream.of(Form.VARIABLE, Form.FILE)
                : Stream.of(Form.VARIABLE, Form.FLAG, Form.FILE);
    }

    /** Returns the names and values, in the order of the line. */
    Map<String, String> values() {
        Map<String, String> values = new LinkedHashMap<>();
        Stream.of(line.split(" +", -1)).map(it -> it.split("=", 2)).forEach(it -> values.put(it[0], it[1]));
        return values;
    }

    boolean hasExtendedPeersFile() {
        return form == Form.VARIABLE_BESIDE_EXTENDED_PEERS_FILE || form == Form.FLAG_BESIDE_EXTENDED_PEERS_FILE;
    }

    /** Adds these options to the usual ones. A configuration file also gets those of the peers file, because etcd reads nothing else. */
    Unit toUnit(Map<String, String> usual, Map<String, String> ofPeersFile, Path file, Path otherData)
            throws IOException {
        Map<String, String> inFile = new HashMap<>(usual);
        inFile.putAll(ofPeersFile);
        Unit unit = new Unit(new ArrayList<>(), new HashMap<>());
        usual.forEach((name, value) -> unit.variables().put(EtcdOption.variableOf(name), value));
        values().forEach((name, value) ->
                give(name, value.replace("OTHER_DIRECTORY", otherData.toString()), unit, inFile));
        if (Set.of(Form.FILE, Form.QUOTED_IN_FILE, Form.FLAG_AND_VARIABLE_BESIDE_FILE)
                .contains(form)) {
            Files.write(
                    file,
                    inFile.entrySet().stream()
                            .map(it -> it.getKey() + ": " + it.getValue())
                            .toList());
            unit.flags().add("--config-file=" + file);
        }
        return unit;
    }

    private void give(String name, String value, Unit unit, Map<String, String> inFile) {
        if (name.matches("(?i)\\w+_PROXY")) {
            unit.variables().put(name, value);
            return;
        }
        String variable = EtcdOption.variableOf(name);
        String flag = "--" + name + "=" + value;
        unit.variables().remove(variable);
        if (value.equals(NOT_SET)) {
            inFile.remove(name);
            return;
        }
        switch (form) {
            case VARIABLE, VARIABLE_BESIDE_EXTENDED_PEERS_FILE ->
                unit.variables().put(variable, value);
            case FLAG, FLAG_BESIDE_EXTENDED_PEERS_FILE -> unit.flags().add(flag);
            case FILE -> inFile.put(name, value);
            case QUOTED_IN_FILE -> inFile.put(name, '"' + value + '"');
            case FLAG_WITH_SEPARATE_VALUE -> unit.flags().addAll(List.of("-" + name, value));
            case FLAG_AND_VARIABLE, FLAG_AND_VARIABLE_BESIDE_FILE, FLAG_AND_EMPTY_VARIABLE -> {
                unit.flags().add(flag);
                unit.variables().put(variable, form == Form.FLAG_AND_EMPTY_VARIABLE ? "" : value);
            }
        }
    }
}
