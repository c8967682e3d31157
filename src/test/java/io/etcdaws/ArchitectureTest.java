package io.etcdaws;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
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

    private static final ArchRule MEMBERSHIP_IS_PURE =
            classes().that().resideInAPackage("io.etcdaws.membership..").should(new Purity());

    /** The other packages that a package may use. {@code cli} may use all, and a package without an entry none. */
    private static final Map<String, List<String>> MAY_USE = Map.ofEntries(
            entry("aws", List.of("membership")),
            entry("etcd", List.of("membership")),
            entry("peersfile", List.of("membership")),
            entry("reconcile", List.of("membership", "aws", "etcd", "peersfile")),
            entry("snapshot", List.of("membership", "aws", "etcd")),
            entry("restore", List.of("membership", "etcd", "peersfile", "reconcile", "snapshot")),
            entry("management", List.of("membership", "etcd", "reconcile", "view")),
            entry("sandbox", List.of("sandbox.aws", "view")));

    @Test
    void packagesUseOnlyTheAllowedPackages() {
        Stream<Dependency> all = PROGRAM.stream().flatMap(type -> type.getDirectDependenciesFromSelf().stream());
        assertEquals(List.of(), all.filter(it -> !isAllowed(it)).toList());
    }

    private static boolean isAllowed(Dependency dependency) {
        String user = dependency.getOriginClass().getPackageName().replace(ROOT, "");
        String used = dependency.getTargetClass().getPackageName().replace(ROOT, "");
        return !dependency.getTargetClass().getBaseComponentType().getName().startsWith(ROOT)
                || user.equals("cli")
                || user.equals(used)
                || MAY_USE.getOrDefault(user, List.of()).contains(used);
    }

    @Test
    void membershipSeesOnlyTheJdk() {
        classes()
                .that()
                .resideInAPackage("io.etcdaws.membership")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage("io.etcdaws.membership", "java..", "org.jspecify.annotations")
                .check(PROGRAM);
    }

    @Test
    void membershipIsPure() {
        MEMBERSHIP_IS_PURE.check(PROGRAM);
    }

    @TestFactory
    Stream<DynamicTest> everyKindOfImpurityIsRejected() {
        JavaClasses imported = new ClassFileImporter().importClasses(ImpureSamples.class);
        String report = MEMBERSHIP_IS_PURE.evaluate(imported).getFailureReport().toString();
        JavaClass samples = imported.get(ImpureSamples.class);
        return Stream.concat(samples.getMethods().stream(), samples.getFields().stream())
                .map(sample -> dynamicTest(
                        sample.getName(),
                        () -> assertTrue(report.contains(sample.getDescription()), sample.getName() + " is allowed")));
    }

    @Test
    void onlyTheSettingsReadConfiguration() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.etcdaws.cli")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("com.typesafe.config..")
                .check(PROGRAM);
    }
}
