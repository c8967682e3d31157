package io.etcdaws;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Enforces the allowed dependencies between packages. */
@AnalyzeClasses(packages = "io.etcdaws", importOptions = DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String ROOT = "io.etcdaws.";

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

    @ArchTest
    static void packagesUseOnlyTheAllowedPackages(JavaClasses program) {
        Stream<Dependency> all = program.stream().flatMap(type -> type.getDirectDependenciesFromSelf().stream());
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

    @ArchTest
    static final ArchRule MEMBERSHIP_IS_PURE = classes()
            .that()
            .resideInAPackage("io.etcdaws.membership")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("io.etcdaws.membership", "java..", "org.jspecify.annotations")
            .andShould()
            .onlyAccessClassesThat()
            .doNotHaveFullyQualifiedName("java.time.Clock");

    @ArchTest
    static final ArchRule ONLY_THE_SETTINGS_READ_CONFIGURATION = noClasses()
            .that()
            .resideOutsideOfPackage("io.etcdaws.cli")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("com.typesafe.config..");
}
