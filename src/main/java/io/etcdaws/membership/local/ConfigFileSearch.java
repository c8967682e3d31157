package io.etcdaws.membership.local;

import io.etcdaws.membership.peersfile.NoteFile;
import io.etcdaws.membership.peersfile.PeersFileParser;
import io.etcdaws.membership.rules.initial.BootstrapIdCalculator;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.etcd.EtcdConfigFile;
import io.etcdaws.model.etcd.EtcdConfigFile.Source;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.etcd.options.EtcdCommand;
import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.os.ProcessVariables;
import io.etcdaws.platform.os.SystemdQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds an {@link EtcdConfigFile}. The search only runs while etcd has no data, or has the data of a cluster that it has formed alone. */
final class ConfigFileSearch {

    private static final Pattern IN_UNIT = Pattern.compile("(?: --?config-file[= ]|\\bETCD_CONFIG_FILE=)(/[^\\s;\"]+)");
    private static final Pattern INITIAL_CLUSTER = Pattern.compile("(?m)^[^#\n]*initial-cluster\"?:[ \"']*\\w");

    private final EtcdData data;
    private final Path peersFile;

    /** The file that gets the line {@code CLUSTER PATH} when etcd-aws stops etcd, so that other processes know the cause of the stop. */
    private final NoteFile note;

    private Optional<String> lineForNote = Optional.empty();
    private Optional<Identity> runsWithoutFile = Optional.empty();
    private boolean unitHasNoFile;

    ConfigFileSearch(EtcdData data, Path peersFile) {
        this.data = data;
        this.peersFile = peersFile;
        this.note = NoteFile.beside(peersFile, ".ignored");
    }

    /** Returns etcd's own configuration file, or empty if none is found. It is also empty if this user lacks the permission to find out. */
    synchronized Optional<EtcdConfigFile> find(DataDirectory directory, Optional<String> peers) {
        lineForNote = Optional.empty();
        Optional<Identity> own = directory.identity();
        try {
            if (!directory.holdsData()) {
                return ofUnit();
            }
            return own.filter(BootstrapIdCalculator::isSoleFounder).isEmpty() || own.equals(runsWithoutFile)
                    ? Optional.empty()
                    : ofProcess(own.orElseThrow(), peers);
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private Optional<EtcdConfigFile> ofProcess(Identity own, Optional<String> peers) throws IOException {
        boolean first = data.isNewerThanNote()
                && peers.flatMap(PeersFileParser::parse)
                        .filter(InitialCluster::listsOthers)
                        .isPresent();
        String prefix = own.cluster() + " ";
        Optional<EtcdCommand> given = data.commandOfEtcd();
        if (given.isEmpty()) {
            return note.read(text -> text.lines().toList().getFirst())
                    .ifKnown()
                    .filter(line -> line.startsWith(prefix))
                    .map(line -> new EtcdConfigFile(line.substring(prefix.length()), Source.STOPPED_PROCESS, first));
        }
        Optional<Path> file = given.get().configurationFile().filter(it -> !isPeersFile(it));
        runsWithoutFile = file.isEmpty() ? Optional.of(own) : Optional.empty();
        lineForNote = file.map(it -> prefix + it + "\n");
        return file.map(it -> new EtcdConfigFile(it.toString(), Source.PROCESS, first));
    }

    private Optional<EtcdConfigFile> ofUnit() throws IOException {
        if (unitHasNoFile) {
            return Optional.empty();
        }
        unitHasNoFile = true; // Also if systemd does not answer.
        Optional<Path> file = namedIn(describeUnit()).filter(it -> !isPeersFile(it));
        unitHasNoFile = file.isEmpty()
                || INITIAL_CLUSTER
                        .matcher(SizeLimitedReader.readText(file.get(), SizeLimitedReader.MIB))
                        .find();
        return unitHasNoFile ? Optional.empty() : file.map(it -> new EtcdConfigFile(it.toString(), Source.UNIT, false));
    }

    static Optional<Path> namedIn(String unit) {
        return IN_UNIT.matcher(unit).results().findFirst().map(it -> Path.of(it.group(1)));
    }

    /** Returns the command line and variables of etcd's unit. Before a start of etcd, this process has etcd's variables, so they are checked first. */
    private static String describeUnit() {
        return Optional.ofNullable(ProcessVariables.all().get("ETCD_CONFIG_FILE"))
                .map(file -> "ETCD_CONFIG_FILE=" + file)
                .or(() -> SystemdQuery.answer(
                        SystemdQuery.LIMIT, "systemctl", "show", "--property=ExecStart,Environment", "etcd.service"))
                .orElse("");
    }

    private boolean isPeersFile(Path file) {
        try {
            return Files.isSameFile(file, peersFile);
        } catch (IOException _) {
            return false;
        }
    }

    /** Notes etcd's configuration file before etcd is stopped. A failure is only logged, because a full disk must not prevent the stop. */
    synchronized void remember() {
        lineForNote.ifPresent(line ->
                NoteFile.orWarn("cannot note etcd's configuration file beside the peers file", () -> note.write(line)));
    }
}
