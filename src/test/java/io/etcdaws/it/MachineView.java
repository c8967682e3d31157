package io.etcdaws.it;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.Processes.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the program in a mount namespace, with stand-ins for what systemd and the kernel say about the machine. Requires root. */
public final class MachineView {
    private final LabNode node;
    private final List<String> steps = new ArrayList<>();

    public MachineView(LabNode node) {
        this.node = node;
    }

    /** systemd shows these properties of etcd's unit, after that many seconds. {@code /run} is empty. */
    public MachineView withUnit(int seconds, String... properties) {
        Path programs = assertDoesNotThrow(
                () -> Files.createTempDirectory(node.directory().getParent(), "programs"));
        String script = "#!/bin/sh\nsleep " + seconds + "\ncase \"$*\" in *ExecStart*) cat <<'END'\n"
                + String.join("\n", properties) + "\nEND\nesac\n";
        Path systemctl = assertDoesNotThrow(() -> Files.writeString(programs.resolve("systemctl"), script));
        assertTrue(systemctl.toFile().setExecutable(true));
        return after("mount -t tmpfs none /run; mkdir -p /run/systemd/system; PATH=" + programs + ":$PATH");
    }

    public static String command(String words) {
        return "ExecStart={ argv[]=" + words + " ; ignore_errors=no }";
    }

    public static String optionalFile(Object path) {
        return "EnvironmentFiles=" + path + " (ignore_errors=yes)";
    }

    /** The node's files are on a partition of this EBS volume, as a Nitro instance shows it. */
    public MachineView onVolume(String serial, long sectors) {
        return after("""
                mount -t tmpfs none /sys/dev/block; cd /sys/dev/block; mkdir -p disk/device disk/part
                echo '%s ' >disk/device/serial; echo %d >disk/size; echo 1 >disk/part/partition
                number=$(stat -c %%d '%s'); ln -s disk/part $((number >> 8 & 4095)):$((number & 255 | number >> 12 & 1048320)); cd "$OLDPWD"
                """.formatted(serial, sectors, node.directory()));
    }

    public MachineView after(String commands) {
        steps.add(commands);
        return this;
    }

    public Processes.Running start(String arguments) {
        String script = String.join("\n", steps) + "\nexec \"$@\" " + arguments;
        return node.startThrough(List.of("unshare", "--mount", "sh", "-ec", script, "machine"));
    }

    public Result run(String arguments) {
        return start(arguments).await(LabNode.LIMIT);
    }
}
