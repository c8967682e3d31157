package io.etcdaws.node.setup;

import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.Machine;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.os.ShellWordSplitter;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads the options of {@code setup}, with those of the last run in place of {@code --again}. */
public final class SetupOptionsReader {
    public static final String AGAIN = "--again";

    private SetupOptionsReader() {}

    /** Each entry is an option with its value, if it has one. */
    public static SetupOptions read(List<List<String>> given, Machine machine, PrintStream errors)
            throws IOException, CommandFailedException, UsageException {
        List<String> words = new ArrayList<>();
        for (List<String> option : given) {
            words.addAll(option.equals(List.of(AGAIN)) ? ofLastRun(machine, errors) : option);
        }
        return of(words);
    }

    /** Without the last run. */
    public static SetupOptions of(List<String> words) {
        return new SetupOptions(words, Path.of("").toAbsolutePath().toString(), ShellWordSplitter::split);
    }

    private static List<String> ofLastRun(Machine machine, PrintStream errors)
            throws IOException, CommandFailedException, UsageException {
        String file = FirstReleaseMigration.lastOptions(machine);
        EtcdUserPermissions.of(machine).requireNoAccess(file);
        List<String> words = new ArrayList<>();
        try {
            machine.read(file)
                    .orElseThrow(() -> SetupHost.failure("etcd-aws setup has not run on this machine yet"))
                    .lines()
                    .forEach(words::add);
        } catch (AccessDeniedException _) {
            throw SetupHost.failure("run this as root");
        }
        if (file.equals(FirstReleaseMigration.OPTIONS)) {
            // The jar of the first release does not work with today's units.
            remove("--jar-sha256", words);
            if (remove("--jar", words)) {
                errors.println("etcd-aws setup: using the jar of the package, not the one that --jar names in " + file);
            }
        }
        Optional<String> unknown = of(words).firstUnknown();
        if (unknown.isPresent()) {
            throw new UsageException(
                    Problem.of(ProblemText.unchanged(file + " contains the unknown option " + unknown.get()
                            + ", which a later version of etcd-aws may have"
                            + " written. Install that version, or give all options without --again")));
        }
        return words;
    }

    private static boolean remove(String option, List<String> words) {
        int at = words.indexOf(option);
        if (at >= 0) {
            words.subList(at, Math.min(at + 2, words.size())).clear();
        }
        return at >= 0;
    }
}
