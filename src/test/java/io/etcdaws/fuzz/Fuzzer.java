package io.etcdaws.fuzz;

import com.code_intelligence.jazzer.Jazzer;
import io.etcdaws.backup.changes.ChangeFileTarget;
import io.etcdaws.platform.datadir.WriteAheadLogTarget;
import io.etcdaws.platform.etcd.credentials.PemTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Runs Jazzer on one parser, or on all. Arguments: the parser, a directory for inputs and findings, and options of libFuzzer. */
public final class Fuzzer {
    private Fuzzer() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path directory = Path.of(arguments[1]);
        Path inputs = Files.createDirectories(directory.resolve("inputs"));
        System.setProperty("fuzz.parser", arguments[0]);
        System.setProperty("fuzz.inputs", inputs.toString());
        List<String> options = new ArrayList<>(List.of(
                "--target_class=" + Entry.class.getName(),
                "--instrumentation_includes=io.etcdaws.**",
                "--custom_hook_includes=io.etcdaws.**",
                "--reproducer_path=" + directory,
                "-artifact_prefix=" + directory + "/",
                "-print_final_stats=1",
                "-timeout=60",
                inputs.toString()));
        options.addAll(List.of(arguments).subList(2, arguments.length));
        Jazzer.main(options.toArray(String[]::new));
    }

    /** What Jazzer calls. It is a class of its own, because Jazzer must be running before the parsers are loaded. */
    public static final class Entry {
        private static final List<FuzzTarget> TARGETS = targets(System.getProperty("fuzz.parser"));

        private Entry() {}

        private static List<FuzzTarget> targets(String parser) {
            Map<String, FuzzTarget> all = new TreeMap<>(Map.of(
                    "changes", new ChangeFileTarget(),
                    "environment-file", new EnvironmentFileTarget(),
                    "pem", new PemTarget(),
                    "shell-words", new ShellWordsTarget(),
                    "tag", new TagTarget(),
                    "time", new TimeTarget(),
                    "write-ahead-log", new WriteAheadLogTarget()));
            return parser.equals("all")
                    ? List.copyOf(all.values())
                    : List.of(Objects.requireNonNull(all.get(parser), "choose one of " + all.keySet()));
        }

        public static void fuzzerInitialize() throws IOException {
            int count = 0;
            for (FuzzTarget target : TARGETS) {
                for (byte[] seed : target.seeds()) {
                    Files.write(Path.of(System.getProperty("fuzz.inputs"), "seed-" + count++), seed);
                }
            }
        }

        public static void fuzzerTestOneInput(byte[] input) throws Exception {
            for (FuzzTarget target : TARGETS) {
                target.check(input);
            }
        }
    }
}
