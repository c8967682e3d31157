package io.etcdaws.node;

import io.etcdaws.node.rules.setup.EnvironmentFileBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The options of the last run of {@code setup}. Its file has one word on each line. */
public record StoredSetupOptions(List<String> words) {
    public static final String FILE = "/etc/etcd-aws/setup.options";

    /** Empty if setup has not run on this machine. */
    public static Optional<StoredSetupOptions> read(Machine machine) throws IOException {
        return machine.read(FILE)
                .map(text -> new StoredSetupOptions(text.lines().toList()));
    }

    /** The value that setup gave the first of these variables of etcd-aws. Empty also if this user cannot read the options. */
    public static Optional<String> setting(Machine machine, String... variables) throws IOException {
        List<String> assignments = Files.isReadable(machine.path(FILE))
                ? read(machine).map(it -> it.values("--set")).orElse(List.of())
                : List.of();
        return Stream.of(variables)
                .flatMap(name -> assignments.stream()
                        .filter(it -> it.startsWith(name + "="))
                        .map(it -> EnvironmentFileBuilder.withoutOwnQuotes(it.substring(name.length() + 1))))
                .filter(value -> !value.isEmpty())
                .findFirst();
    }

    /** Of an option such as {@code --tls-name}. */
    public List<String> values(String option) {
        List<String> values = new ArrayList<>();
        for (int i = 1; i < words.size(); i++) {
            if (words.get(i - 1).equals(option)) {
                values.add(words.get(i));
            }
        }
        return values;
    }

    /** The last value. */
    public Optional<String> value(String option) {
        return values(option).stream().reduce((_, later) -> later);
    }
}
