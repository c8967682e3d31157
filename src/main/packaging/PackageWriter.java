import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.eclipse.packager.rpm.FileFlags;
import org.eclipse.packager.rpm.RpmTag;
import org.eclipse.packager.rpm.RpmVersion;
import org.eclipse.packager.rpm.build.BuilderContext;
import org.eclipse.packager.rpm.build.BuilderOptions;
import org.eclipse.packager.rpm.build.DigestAlgorithm;
import org.eclipse.packager.rpm.build.FileInformation;
import org.eclipse.packager.rpm.build.RpmBuilder;
import org.vafer.jdeb.Console;
import org.vafer.jdeb.DebMaker;
import org.vafer.jdeb.PackagingException;
import org.vafer.jdeb.producers.DataProducerArchive;

/** Writes a deb or an rpm. scripts/package runs it, and decides all that the packages contain. */
public final class PackageWriter {

    private static final Instant TIME = Instant.ofEpochSecond(Long.parseLong(System.getenv("SOURCE_DATE_EPOCH")));

    private PackageWriter() {}

    /** Takes {@code deb PACKAGE TAR CONTROL-DIRECTORY}, or {@code rpm PACKAGE DIRECTORY PATH...} with -D for each field. */
    public static void main(String[] args) throws IOException, PackagingException {
        if (args[0].equals("deb")) {
            writeDeb(new File(args[1]), new File(args[2]), new File(args[3]));
        } else {
            writeRpm(Path.of(args[1]), args[2], List.of(args).subList(3, args.length));
        }
    }

    private static void writeDeb(File target, File tar, File control) throws PackagingException {
        var deb = new DebMaker(new Warnings(), List.of(new DataProducerArchive(tar, null, null, null)), List.of());
        deb.setDeb(target);
        deb.setControl(control);
        deb.setOutputTimestampMs(TIME.toEpochMilli());
        deb.makeDeb();
    }

    private static void writeRpm(Path target, String directory, List<String> paths) throws IOException {
        var options = new BuilderOptions();
        options.setFileDigestAlgorithm(DigestAlgorithm.SHA256);
        var version = new RpmVersion(field("version"), "1");
        try (var rpm = new RpmBuilder("etcd-aws", version, "noarch", target, options)) {
            rpm.setHeaderCustomizer(header -> header.putInt(RpmTag.BUILDTIME, (int) TIME.getEpochSecond()));
            // Without this field, some tools take the file for a source package.
            rpm.getInformation().setSourcePackage("etcd-aws-" + version + ".src.rpm");
            rpm.getInformation().setSummary(field("summary"));
            rpm.getInformation().setDescription(field("description"));
            rpm.getInformation().setLicense(field("license"));
            for (String name : field("requires").split(", ")) {
                rpm.addRequirement(name, null);
            }
            rpm.addRecommends(field("recommends"), null);
            rpm.setPreInstallationScript(field("pre"));
            rpm.setPostInstallationScript(field("post"));
            rpm.setPreRemoveScript(field("preun"));
            for (String path : paths) {
                add(rpm.newContext(), path, Path.of(directory, path));
            }
            rpm.build();
        }
    }

    private static void add(BuilderContext rpm, String path, Path source) throws IOException {
        var information = new FileInformation();
        information.setTimestamp(TIME);
        information.setMode((short) (int) Files.getAttribute(source, "unix:mode", LinkOption.NOFOLLOW_LINKS));
        if (path.matches("/usr/share/(doc|man)/.*")) {
            information.setFileFlags(Set.of(FileFlags.DOC));
        }
        rpm.setDefaultInformationProvider((name, object, type) -> information);
        if (Files.isSymbolicLink(source)) {
            information.setMode((short) 0777); // on macOS, the umask also applies to links
            rpm.addSymbolicLink(path, Files.readSymbolicLink(source).toString());
        } else if (Files.isDirectory(source)) {
            rpm.addDirectory(path);
        } else {
            rpm.addFile(path, source);
        }
    }

    private static String field(String name) {
        return System.getProperty(name);
    }

    private static final class Warnings implements Console {
        @Override
        public void debug(String message) {}

        @Override
        public void info(String message) {}

        @Override
        public void warn(String message) {
            System.err.println(message);
        }
    }
}
