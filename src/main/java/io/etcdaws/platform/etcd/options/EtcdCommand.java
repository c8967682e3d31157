package io.etcdaws.platform.etcd.options;

import io.etcdaws.model.etcd.EtcdOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How etcd is started.
 *
 * @param arguments without the program
 * @param directory in which a relative path begins
 */
public record EtcdCommand(List<String> arguments, Map<String, String> variables, Path directory) {
    public Map<String, EtcdOption> options() {
        return EtcdOption.ofProcess(arguments, variables);
    }

    public Optional<Path> configurationFile() {
        return Optional.ofNullable(options().get("config-file")).map(it -> directory.resolve(it.value()));
    }
}
