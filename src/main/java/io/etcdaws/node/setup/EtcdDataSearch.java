package io.etcdaws.node.setup;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.node.rules.setup.InstalledUnit;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.StoredMemberFacts;
import io.etcdaws.node.rules.setup.SystemdUnits;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.datadir.DatabaseFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the data of the etcd on this machine, whether it runs or not. Changes nothing. */
public record EtcdDataSearch(SetupHost host) {
    private static final String PATH = "[\"']?\\h*[=: ]\\h*[\"']?(/[^\\s;,\"']*)";
    private static final Pattern DIRECTORY = Pattern.compile("(?:data-dir|ETCD_DATA_DIR)" + PATH);
    private static final Pattern VARIABLES_FILE = Pattern.compile("EnvironmentFiles" + PATH);
    private static final Pattern CONFIGURATION_FILE = Pattern.compile("(?:config-file|ETCD_CONFIG_FILE)" + PATH);

    public boolean hasMember(String directory) {
        return Files.exists(host.path(directory + "/member"), LinkOption.NOFOLLOW_LINKS);
    }

    StoredMemberFacts read(String directory) {
        Path file = host.path(directory).resolve(DatabaseFile.IN_DATA_DIRECTORY);
        return new StoredMemberFacts(
                directory, file.toFile().length(), Files.isRegularFile(file) ? membersIn(file) : List.of());
    }

    private static List<Member> membersIn(Path file) {
        try (DatabaseFile database = new DatabaseFile(file)) {
            return database.members();
        } catch (IOException _) {
            return List.of(); // The present settings count instead.
        }
    }

    /** With another data directory, etcd would start empty. */
    void requireNoneOutside(String directory) throws IOException, CommandFailedException {
        Path path = host.path(directory);
        String real = (Files.exists(path) ? path.toRealPath() : path).toString();
        Optional<String> open = RunningEtcd.on(host).dataDirectory();
        Optional<String> other = open.isPresent() || hasMember(directory)
                ? open.filter(it -> !it.equals(real))
                : placesOfStoppedEtcd().stream().filter(this::hasMember).findFirst();
        if (other.isPresent()) {
            throw SetupHost.failure(
                    ProblemText.unchanged("the etcd on this machine has its data in " + other.get()
                            + ". With these settings, it would start empty in " + directory),
                    Fix.of("to keep that member, take it over while etcd runs", EtcdAwsCommand.TAKE_OVER)
                            .then("if nobody needs the data, stop etcd, and rename the directory member in "
                                    + other.get()));
        }
    }

    /** The places for etcd's data that have any content, also data that was set aside, or that cannot be read. */
    List<String> usedDirectories(String configured) throws IOException {
        return Stream.concat(Stream.of(configured), placesOfStoppedEtcd().stream())
                .filter(this::isUsed)
                .toList();
    }

    private boolean isUsed(String directory) {
        String[] names = host.path(directory).toFile().list();
        return names == null
                ? !Files.notExists(host.path(directory))
                : !Stream.of(names).allMatch("lost+found"::equals);
    }

    /** Those that its unit names, and those that the packages of distributions use. */
    private List<String> placesOfStoppedEtcd() throws IOException {
        String unit = host.programs()
                .run("systemctl", "show", "-p", "ExecStart,Environment,EnvironmentFiles", SystemdUnits.ETCD)
                .output();
        List<String> places = new ArrayList<>(
                InstalledUnit.found(DIRECTORY, withFiles(CONFIGURATION_FILE, withFiles(VARIABLES_FILE, unit))));
        places.add(NodePaths.DATA);
        Stream.ofNullable(host.path(NodePaths.DATA).toFile().list())
                .flatMap(Stream::of)
                .sorted()
                .forEach(name -> places.add(NodePaths.DATA + "/" + name));
        return places;
    }

    /** The text, and the files that it names without their comments. */
    private String withFiles(Pattern option, String text) throws IOException {
        StringBuilder all = new StringBuilder(text);
        for (String file : InstalledUnit.found(option, text)) {
            if (!file.equals(NodePaths.PEERS_FILE) && Files.isRegularFile(host.path(file))) {
                all.append('\n').append(host.machine().read(file).orElse("").replaceAll("(?m)^\\h*#.*", ""));
            }
        }
        return all.toString();
    }
}
