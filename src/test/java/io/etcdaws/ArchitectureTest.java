package io.etcdaws;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import io.etcdaws.backup.rules.jobs.BackupFacts;
import io.etcdaws.membership.rules.Decider;
import io.etcdaws.membership.rules.ImpureSamples;
import io.etcdaws.platform.jobs.Job;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Enforces the allowed dependencies between packages, and that the rules are pure. */
@Tag("thorough")
class ArchitectureTest {
    private static final String ROOT = "io.etcdaws.";

    /** Reads one directory, because a search for the package would read every jar. */
    static final JavaClasses PROGRAM = new ClassFileImporter()
            .importUrl(Decider.class.getProtectionDomain().getCodeSource().getLocation());

    private static final String[] PURE = {"io.etcdaws.model..", "io.etcdaws..rules.."};

    private static final ArchRule RULES_ARE_PURE =
            classes().that().resideInAnyPackage(PURE).should(new Purity());

    /** Every part but the sandbox may use these. */
    private static final List<String> FOR_ALL = List.of("model", "platform");

    /** Lists the packages of other parts that each part may use, with their subpackages. */
    private static final Map<String, List<String>> MAY_USE = Map.ofEntries(
            entry("model", List.of()),
            entry("platform", List.of()),
            entry("membership", List.of()),
            entry("maintenance", List.of("membership")),
            entry("backup", List.of("membership")),
            entry("proxy", List.of()),
            entry("remote", List.of()),
            entry("tls", List.of("membership", "node")),
            entry("health", List.of("proxy", "membership", "maintenance.rules", "backup", "tls.rules")),
            entry("node", List.of("proxy.rules", "membership.rules", "backup.store")),
            entry(
                    "sandbox",
                    List.of("platform.os", "platform.cli", "platform.ExitCode", "health.page", "model.advice")),
            entry(
                    "startup",
                    List.of(
                            "proxy",
                            "membership",
                            "maintenance",
                            "backup",
                            "health",
                            "node",
                            "remote",
                            "tls",
                            "sandbox")));

    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.etcdaws.(**)").should().beFreeOfCycles().check(PROGRAM);
    }

    @Test
    void packagesUseOnlyTheAllowedPackages() {
        Stream<Dependency> all = PROGRAM.stream().flatMap(type -> type.getDirectDependenciesFromSelf().stream());
        assertEquals(List.of(), all.filter(it -> !isAllowed(it)).toList());
    }

    private static boolean isAllowed(Dependency dependency) {
        String user = partOf(dependency.getOriginClass());
        JavaClass target = dependency.getTargetClass().getBaseComponentType();
        String used = partOf(target);
        return !target.getName().startsWith(ROOT)
                || user.equals(used)
                || (FOR_ALL.contains(used) && !user.equals("sandbox"))
                || Objects.requireNonNull(MAY_USE.get(user), user).stream()
                        .anyMatch(it -> (target.getName() + ".").startsWith(ROOT + it + "."));
    }

    private static String partOf(JavaClass type) {
        return type.getPackageName().replace(ROOT, "").replaceFirst("\\..*", "");
    }

    @Test
    void theRulesSeeOnlyTheJdk() {
        classes()
                .that()
                .resideInAnyPackage(PURE)
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage("io.etcdaws.model..", "io.etcdaws..rules..", "java..", "org.jspecify.annotations")
                .check(PROGRAM);
    }

    @Test
    void theRulesArePure() {
        RULES_ARE_PURE.check(PROGRAM);
    }

    @TestFactory
    Stream<DynamicTest> everyKindOfImpurityIsRejected() {
        JavaClasses imported = new ClassFileImporter().importClasses(ImpureSamples.class);
        String report = RULES_ARE_PURE.evaluate(imported).getFailureReport().toString();
        JavaClass samples = imported.get(ImpureSamples.class);
        return Stream.concat(samples.getMethods().stream(), samples.getFields().stream())
                .map(sample -> dynamicTest(
                        sample.getName(),
                        () -> assertTrue(report.contains(sample.getDescription()), sample.getName() + " is allowed")));
    }

    /** No compiler checks the names in the launcher. */
    @Test
    void theClassesThatTheLauncherNamesExist() {
        for (String name : List.of("startup.Main", "startup.Rehearsal")) {
            assertTrue(
                    PROGRAM.get(ROOT + name)
                            .tryGetMethod("main", String[].class)
                            .isPresent(),
                    name);
        }
    }

    @Test
    void whoeverUsesABackupAsksOneReader() {
        assertEquals(
                Set.of("BackupReader", "FetchedChanges"),
                usersOf(".*(FetchedChanges.(from|passOn)|RevisionAtTimeFinder.<init>)\\(.*"));
        // The others read the catalog in order to change the backup.
        assertEquals(
                Set.of("BackupReader", "BackupPruning", "SnapshotRepository", "SuspectSnapshotMarkers"),
                usersOf(".*SnapshotRepository.catalog.*"));
    }

    /** Reads the sources, because the compiler copies constants and drops comments. */
    @Test
    void noJobNamesAnotherJob() throws IOException {
        List<JavaClass> jobs = PROGRAM.stream()
                .filter(type -> type.isAssignableTo(Job.class) && !type.isInterface())
                .toList();
        Set<String> found = new TreeSet<>();
        for (JavaClass job : jobs) {
            String source =
                    Files.readString(Path.of("src/main/java", job.getName().replace('.', '/') + ".java"));
            jobs.stream()
                    .filter(other -> !other.equals(job))
                    .map(JavaClass::getSimpleName)
                    .filter(other -> Pattern.compile("\\b" + other + "\\b")
                            .matcher(source)
                            .find())
                    .forEach(other -> found.add(job.getSimpleName() + " names " + other));
        }
        assertFalse(jobs.isEmpty());
        assertEquals(Set.of(), found, "jobs share only the BackupFacts");
    }

    @Test
    void eachBackupFactHasOnePublisher() {
        for (Class<?> fact : BackupFacts.Fact.class.getPermittedSubclasses()) {
            List<String> publishers = PROGRAM.get(fact).getConstructorCallsToSelf().stream()
                    .map(call -> call.getOriginOwner().getName())
                    .toList();
            assertEquals(1, publishers.size(), fact.getSimpleName() + " is made by " + publishers);
        }
    }

    @Test
    void onlyChildProcessStartsPrograms() {
        assertEquals(
                Set.of(
                        "AuditJournalReader", // It reads the last lines while this process ends.
                        "ChildProcess",
                        "Relaunch", // Its child is this program, which must get a signal and the time to finish.
                        "ClassArchive", // Its child outlives this process.
                        "WebServer", // So does the browser.
                        "WorkDirectory", // So does the shell that restores the terminal.
                        "ProcessTree"), // The sandbox supervises its services, as systemd would.
                usersOf("java.lang.(ProcessBuilder.start|Runtime.exec).*"));
    }

    @Test
    void onlyScratchDirectoryMakesScratchSpace() {
        assertEquals(Set.of("ScratchDirectory"), usersOf("java.*(createTempDirectory|deleteOnExit).*"));
        // Their files lose their name at once, or are renamed into place.
        assertEquals(Set.of("AtomicFile", "DirectoryStore", "UnlinkedTempFile"), usersOf("java.*createTempFile.*"));
    }

    /** A class in these lists may still need {@code DurableFiles} for another file. */
    @Test
    void lastingFilesAreOnlyWrittenThroughPlatformFiles() {
        Set<String> ofScratchFiles = Set.of(
                "RestoreSourceLoader",
                "ClassArchive",
                "DataFiles",
                "DatabaseCopy",
                "DirectoryStore",
                "Downloader",
                "EtcdRelease",
                "SnapshotExporter",
                "FetchedChanges",
                "WalAppender",
                "RaftAppendMessage",
                "SnapshotDescriptionRebuilder",
                "NodeDataFinder",
                "KeysAtRevision",
                "DatabaseQuotaFitter",
                "DatabaseEditor",
                "DatabaseMover",
                "Rehearsal",
                "ChangeReplayDrill",
                "DrillFailureExaminer",
                "ReplayingEtcd",
                "UndoScratchSpace",
                "ScratchDirectory",
                "SnapshotFile",
                "TlsSourceStore",
                "RestoreWorkspace");
        Set<String> ofLocksHintsAndDevices = Set.of(
                "PkiDirectory",
                "RecentFileIndex",
                "ScratchEtcdProcess",
                "EtcdScriptResolver",
                "CloudFormationSignaler",
                "EtcdStartLock",
                "SetupUndoLog");

        assertEquals(
                new TreeSet<>(Stream.concat(ofScratchFiles.stream(), ofLocksHintsAndDevices.stream())
                        .toList()),
                writersOf(
                        "java.nio.file.(Files.(write|move|copy|create|delete|newOutput|newBufferedW).*|StandardOpenOption.(WRITE|APPEND))"
                                + "|java.io.(File.(rename|delete|mkdir|create)|RandomAccessFile|FileWriter|FileOutputStream.<init>.java.(lang|io.File\\b)).*"));
        // These rename within their scratch directory.
        assertEquals(
                Set.of("SnapshotExporter", "DatabaseQuotaFitter", "DatabaseMover", "ScratchDirectory"),
                writersOf("java.*(Files.(move|create\\w*Link)|File.renameTo|FileChannel.force).*"));
    }

    /** The sandbox throws all its files away. */
    private static Set<String> writersOf(String method) {
        Predicate<String> isMeant = Pattern.compile(method).asMatchPredicate();
        return PROGRAM.stream()
                .filter(type -> !type.getPackageName().matches(ROOT + "(platform.files|sandbox.*)"))
                .filter(type -> type.getAccessesFromSelf().stream()
                        .anyMatch(it -> isMeant.test(it.getTarget().getFullName())))
                .map(type -> type.getName().replaceAll(".*[.]|[$].*", ""))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** A class can be renamed, but a name in JSON or in a metric cannot. FileErrors names an exception that has no message. */
    @Test
    void noOutputDependsOnTheNameOfAClass() {
        assertEquals(Set.of("FileErrors"), usersOf("java.lang.Class.getSimpleName.*"));
    }

    /** An actor system that starts before the log makes SLF4J print warnings. */
    @Test
    void everyActorSystemStartsAfterTheLog() {
        // Settings has Pekko's configuration, and passes the creation to ActorSystems.
        assertEquals(Set.of("ActorSystems", "Settings"), usersOf("org.apache.pekko.*ActorSystem.create.*"));
    }

    private static Set<String> usersOf(String method) {
        Predicate<String> isMeant = Pattern.compile(method).asMatchPredicate();
        return PROGRAM.stream()
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(access -> isMeant.test(access.getTarget().getFullName()))
                .map(access -> access.getOriginOwner().getSimpleName())
                .collect(Collectors.toSet());
    }

    @Test
    void onlyTheSettingsReadConfiguration() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.etcdaws.platform.config")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("com.typesafe.config..")
                .check(PROGRAM);
    }
}
