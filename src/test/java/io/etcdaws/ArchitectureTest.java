package io.etcdaws;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import io.etcdaws.rules.membership.Decider;
import io.etcdaws.rules.membership.ImpureSamples;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Enforces the allowed dependencies between packages, and that the rules are pure. */
class ArchitectureTest {
    private static final String ROOT = "io.etcdaws.";

    /** Reads one directory, because a search for the package would read every jar. */
    private static final JavaClasses PROGRAM = new ClassFileImporter()
            .importUrl(Decider.class.getProtectionDomain().getCodeSource().getLocation());

    private static final String[] PURE = {"io.etcdaws.model..", "io.etcdaws.rules.."};

    private static final ArchRule RULES_ARE_PURE =
            classes().that().resideInAnyPackage(PURE).should(new Purity());

    /** Every package but the sandbox's may use these. */
    private static final List<String> FOR_ALL = List.of("model", "rules", "files", "os", "protobuf");

    /** The other packages that a package may use, with their subpackages. */
    private static final Map<String, List<String>> MAY_USE = Map.ofEntries(
            entry("reconcile", List.of("aws", "etcd", "peersfile", "datadir")),
            entry("maintenance", List.of("etcd")),
            entry("snapshot", List.of("aws", "etcd")),
            entry("changes", List.of("etcd", "snapshot")),
            entry(
                    "restore",
                    List.of("etcd", "peersfile", "datadir", "reconcile", "snapshot", "changes", "maintenance")),
            entry(
                    "jobs",
                    List.of("aws", "etcd", "peersfile", "reconcile", "config", "maintenance", "snapshot", "changes")),
            entry("undo", List.of("etcd", "reconcile", "snapshot", "changes")),
            entry("management", List.of("etcd", "reconcile", "view")),
            entry("sandbox", List.of("os", "view")),
            entry("config", List.of("aws", "etcd", "peersfile", "datadir", "reconcile")),
            entry("logging", List.of("config")));

    /** These put the parts together, and may use all that does not use them. */
    private static final List<String> ON_TOP = List.of("assembly", "cli", "node", "commands", "startup");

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
                || ON_TOP.contains(user)
                || user.equals(used)
                || (FOR_ALL.contains(used) && !user.equals("sandbox"))
                || MAY_USE.getOrDefault(user, List.of()).contains(used);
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
                .resideInAnyPackage("io.etcdaws.model..", "io.etcdaws.rules..", "java..", "org.jspecify.annotations")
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

    @Test
    void onlyChildProcessStartsPrograms() {
        assertEquals(
                Set.of(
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
        assertEquals(
                Set.of("AtomicFile", "DirectoryStore", "NamelessFile", "ScratchFile"),
                usersOf("java.*createTempFile.*"));
    }

    private static Set<String> usersOf(String method) {
        return PROGRAM.stream()
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(access -> access.getTarget().getFullName().matches(method))
                .map(access -> access.getOriginOwner().getSimpleName())
                .collect(Collectors.toSet());
    }

    @Test
    void onlyTheSettingsReadConfiguration() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.etcdaws.config")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("com.typesafe.config..")
                .check(PROGRAM);
    }
}
