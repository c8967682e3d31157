package io.etcdaws.node.setup;

import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.node.Machine;
import io.etcdaws.node.ProgramRunner;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.files.SymlinkGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds out what etcd's user could replace. Root neither obeys nor runs such a file, and writes into no such directory. */
public record EtcdUserPermissions(Machine machine, String user, String group) {
    private static final int GROUP_WRITES = 0b010_000;
    private static final int ALL_WRITE = 0b010;

    /** The ids are empty until the package has created the user. */
    public static EtcdUserPermissions of(Machine machine) throws IOException {
        return new EtcdUserPermissions(
                machine,
                machine.programs().run("id", "--user", "etcd").output().strip(),
                machine.programs().run("id", "--group", "etcd").output().strip());
    }

    /** Runs a program as that user. etcd 3.4 needs the variable on arm64. */
    public ProgramRunner.Result run(String... command) throws IOException {
        List<String> words =
                new ArrayList<>(List.of("setpriv", "--reuid=etcd", "--regid=etcd", "--init-groups", "--no-new-privs"));
        words.addAll(List.of(command));
        return machine.programs().run(words, Map.of("ETCD_UNSUPPORTED_ARCH", "arm64"));
    }

    /** Whether a test such as {@code -r} holds for that user. Until the user exists, nothing speaks against it. */
    public boolean passes(String test, String file) throws IOException {
        return user.isEmpty()
                || run("test", test, machine.path(file).toString()).succeeded();
    }

    public void requireNoAccess(String file) throws IOException, CommandFailedException {
        SetupHost.refuse(accessTo(file)
                .map(path -> ShellCommand.quote(path.toString()))
                .map(name -> ProblemText.unchangedBecause("etcd's user can write to " + name
                        + ", which root relies on. Check its content, and run: chown root " + name + "; chmod go-w "
                        + name)));
    }

    /** The file, or a directory above it, if that user can write to it. */
    Optional<Path> accessTo(String file) throws IOException {
        for (Path end : List.of(machine.path(file), SymlinkGuard.resolve(machine.path(file)))) {
            for (Path path = end; path != null && !path.equals(machine.root()); path = path.getParent()) {
                if (Files.exists(path) && canWrite(path)) {
                    return Optional.of(path);
                }
            }
        }
        return Optional.empty();
    }

    private boolean canWrite(Path path) throws IOException {
        int mode = (int) Files.getAttribute(path, "unix:mode");
        return Files.getAttribute(path, "unix:uid").toString().equals(user)
                || ((mode & GROUP_WRITES) != 0
                        && Files.getAttribute(path, "unix:gid").toString().equals(group))
                || (mode & ALL_WRITE) != 0;
    }
}
